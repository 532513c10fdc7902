#include "coordinator/providers/local/machines.h"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

#include "common/check.h"
#include "common/files.h"
#include "common/random.h"
#include "common/strings.h"
#include "coordinator/providers/local/subnet.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

Result<std::string> must_read(const std::string& path) {
  auto text = read_file(path);
  if (!text) return std::move(text).error();
  if (!*text) return Error{Code::NotFound, path + ": no such file"};
  return std::move(**text);
}

}  // namespace

std::uint32_t host_of(const Yard& yard, const NodeId& node) {
  const auto found = yard.ground.hosts.find(node);
  CHECK(found != yard.ground.hosts.end(), "a node without an address");
  return found->second;
}

Result<void> make_key(const std::string& path, const std::string& comment) {
  // The public half is written last: where it is, the pair is whole.
  if (::access((path + ".pub").c_str(), F_OK) == 0) return {};
  // ssh-keygen syncs nothing: a pair of its own was empty after a power cut.
  const std::string draft = path + ".new";
  for (const std::string& half : {draft, draft + ".pub"}) {
    if (auto cleared = remove_file(half); !cleared) return cleared;
  }
  auto made = tool({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", draft});
  if (!made) return std::move(made).error();
  for (const auto& [half, mode] : {std::pair{"", 0600U}, std::pair{".pub", 0644U}}) {
    auto text = must_read(draft + half);
    if (!text) return std::move(text).error();
    auto kept = replace_file(path + half, *text, mode);
    if (!kept) return kept;
    if (auto cleared = remove_file(draft + half); !cleared) return cleared;
  }
  return {};
}

Result<Birth> birth_of(const Yard& yard, const NodeId& node) {
  const std::string own_key = yard.folder.machine(node) + "/host_key";
  if (auto made = make_key(own_key, ""); !made) return std::move(made).error();
  auto key = must_read(own_key);
  if (!key) return std::move(key).error();
  auto public_key = must_read(own_key + ".pub");
  if (!public_key) return std::move(public_key).error();
  auto authorized = must_read(yard.folder.ssh_key() + ".pub");
  if (!authorized) return std::move(authorized).error();
  auto depot_key = must_read(yard.cache + "/repo/skep.gpg");
  if (!depot_key) return std::move(depot_key).error();
  const auto subnet = parse_subnet(yard.ground.subnet);
  if (!subnet) return Error(subnet.error()).within("ground");
  SystemRandom random;
  return Birth{
      .node = node,
      .machine_id = fmt::format("{:016x}{:016x}", random.next(), random.next()),
      .address = fmt::format("{}/{}", address_in(*subnet, host_of(yard, node)), subnet->prefix),
      .authorized_key = trim_right(*authorized),
      .host_key = Secret(*std::move(key)),
      .host_key_public = trim_right(*public_key),
      .apt_line = apt_line(yard.ground),
      .depot_key = *std::move(depot_key)};
}

std::string depot_as_seen(const GroundRecord& ground) {
  // QEMU's own name for the host's loopback.
  if (ground.kind == "vm") return "10.0.2.2";
  const auto subnet = parse_subnet(ground.subnet);
  return subnet ? address_in(*subnet, 1) : "";
}

std::string apt_line(const GroundRecord& ground) {
  return fmt::format("deb [signed-by=/etc/apt/keyrings/skep.gpg] http://{}:{} ./",
                     depot_as_seen(ground), ground.depot_port);
}

}  // namespace skep::coordinator::local
