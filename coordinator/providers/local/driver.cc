#include "coordinator/providers/local/driver.h"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

#include "common/check.h"
#include "common/files.h"
#include "common/random.h"
#include "common/strings.h"
#include "coordinator/providers/local/subnet.h"
#include "coordinator/providers/local/system.h"
#include "coordinator/providers/local/tool.h"
#include "coordinator/providers/ssh_keys.h"

namespace skep::coordinator::local {

std::uint32_t host_number(const DriverContext& context, const NodeId& node) {
  const auto found = context.environment.host_numbers.find(node);
  CHECK(found != context.environment.host_numbers.end(), "the node has no host number");
  return found->second;
}

Result<MachineIdentity> make_identity(const DriverContext& context, const NodeId& node) {
  const std::string host_key_path = context.paths.machine(node) + "/host_key";
  RETURN_IF_ERROR(ensure_ssh_key(host_key_path, ""));
  ASSIGN_OR_RETURN(auto key, read_required_file(host_key_path));
  ASSIGN_OR_RETURN(auto public_key, read_required_file(host_key_path + ".pub"));
  ASSIGN_OR_RETURN(auto authorized, read_required_file(context.paths.ssh_key() + ".pub"));
  const std::string& system = context.config.system;
  Result<std::string> mirror_key = std::string();
  if (!is_custom_system(system))
    mirror_key = read_required_file(mirror_key_path(context.cache, system));
  if (!mirror_key) return std::move(mirror_key).error();
  const auto subnet = parse_subnet(context.environment.subnet);
  if (!subnet) return Error(subnet.error()).within("environment.json");
  SystemRandom random;
  return MachineIdentity{
      .node = node,
      .machine_id = fmt::format("{:016x}{:016x}", random.next(), random.next()),
      .address =
          fmt::format("{}/{}", address_in(*subnet, host_number(context, node)), subnet->prefix),
      .authorized_key = trim_right(authorized),
      .host_key = Secret(std::move(key)),
      .host_key_public = trim_right(public_key),
      .system = system,
      .mirror = mirror_url(context.environment),
      .mirror_key = *std::move(mirror_key)};
}

std::string host_address_for_machines(const EnvironmentRecord& environment) {
  // QEMU maps this address to the host's loopback interface.
  if (environment.machine_kind == "vm") return "10.0.2.2";
  const auto subnet = parse_subnet(environment.subnet);
  return subnet ? address_in(*subnet, 1) : "";
}

std::string mirror_url(const EnvironmentRecord& environment) {
  return fmt::format("http://{}:{}", host_address_for_machines(environment),
                     environment.package_server_port);
}

}  // namespace skep::coordinator::local
