#include "agent/runtime/enroll.h"

#include <array>
#include <nlohmann/json.hpp>

#include "agent/runtime/executor/keys.h"
#include "common/files.h"
#include "common/strings.h"
#include "protocol/state_file.h"
#include "protocol/transport.h"

namespace skep::agent {
namespace {

Result<std::string> public_key(const Paths& paths) {
  auto kept = read_file(paths.public_key());
  if (!kept) return std::move(kept).error();
  auto secret = read_file(paths.secret_key());
  if (!secret) return std::move(secret).error();
  // The public one is written last: where it is, the pair is whole.
  if (*kept && *secret) return trim_right(**kept);
  const protocol::CurveKeys fresh = protocol::make_curve_keys();
  auto stored = replace_file(paths.secret_key(), fresh.secret_key.reveal() + "\n", 0600);
  if (!stored) return std::move(stored).error();
  stored = replace_file(paths.public_key(), fresh.public_key + "\n", 0644);
  if (!stored) return std::move(stored).error();
  return fresh.public_key;
}

/// The disk image of another node brings that one's key along: with the same one the coordinator
/// would take each for the other.
Result<void> drop_key_of_another(const Config& config, const Paths& paths) {
  auto text = read_file(paths.config());
  if (!text) return std::move(text).error();
  const auto before = read_config(text->value_or(""));
  if (!before || before->node == config.node) return {};
  return remove_file(paths.public_key());
}

Result<std::string> request(const Config& config, const Paths& paths) {
  auto folder = make_folder(paths.root + "/etc/skep/tls", 0700);
  if (!folder) return std::move(folder).error();
  auto made = executor::make_key(
      {paths.tls_key(),
       paths.tls_request(),
       config.node.value,
       {"DNS:" + config.node.value, "IP:" + config.private_address, "IP:127.0.0.1"}});
  if (!made) return std::move(made).error();
  auto text = read_file(paths.tls_request());
  if (!text) return std::move(text).error();
  return text->value_or("");
}

Result<protocol::Kept> load_state(const Paths& paths) {
  auto text = read_state_file(paths);
  if (!text) return std::move(text).error();
  if (!*text) return protocol::Kept{};
  auto kept = protocol::decode_state(**text);
  if (!kept) return std::move(kept).error().within(paths.kept());
  return kept;
}

/// Replaced only where it differs: a second run changes nothing.
Result<void> write(const std::string& path, std::string_view text, std::uint32_t mode) {
  auto there = read_file(path);
  if (there && *there && **there == text) return {};
  return replace_file(path, text, mode);
}

nlohmann::json json_of(const protocol::Kept& kept) {
  return nlohmann::json::parse(protocol::encode_state(kept));
}

std::string line_of(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

Result<Config> enroll_flags(std::span<const std::string_view> arguments) {
  Config config;
  struct Flag {
    std::string_view name;
    std::string& value;
  };
  const std::array<Flag, 5> flags{
      Flag{"--node", config.node.value}, Flag{"--cluster", config.cluster.value},
      Flag{"--endpoint", config.endpoint}, Flag{"--coordinator-key", config.coordinator_key},
      Flag{"--private-address", config.private_address}};
  std::string faults;
  const auto fault = [&faults](std::string_view flag, const char* what) {
    faults += (faults.empty() ? "" : "; ") + std::string(flag) + ": " + what;
  };
  for (std::size_t i = 0; i < arguments.size(); i += 2) {
    bool known = false;
    for (const auto& flag : flags) {
      if (flag.name != arguments[i]) continue;
      known = true;
      if (i + 1 < arguments.size()) flag.value = arguments[i + 1];
    }
    if (!known) fault(arguments[i], "no such flag");
  }
  for (const auto& flag : flags) {
    if (flag.value.empty()) fault(flag.name, "missing");
    if (flag.value.find('\n') != std::string::npos) fault(flag.name, "more than one line");
  }
  if (!faults.empty()) return Error{Code::Invalid, faults};
  return config;
}

Result<std::string> enroll(const Config& config, const Paths& paths, std::string_view unit) {
  auto kept = load_state(paths);
  if (!kept) return std::move(kept).error();
  if (!kept->cluster.empty() && kept->cluster != config.cluster) {
    const std::string words = "this host belongs to cluster " + kept->cluster.value;
    return line_of({{"refused", words}, {"state", json_of(*kept)}});
  }
  auto folder = make_folder(paths.root + "/etc/skep/keys", 0700);
  if (!folder) return std::move(folder).error();
  if (auto dropped = drop_key_of_another(config, paths); !dropped) {
    return std::move(dropped).error();
  }
  auto key = public_key(paths);
  if (!key) return std::move(key).error();
  auto asked = request(config, paths);
  if (!asked) return std::move(asked).error();
  auto written = write(paths.config(), write_config(config), 0644);
  if (!written) return std::move(written).error();
  written = write(paths.unit(), unit, 0644);
  if (!written) return std::move(written).error();
  return line_of({{"agent_key", *key}, {"request", *asked}, {"state", json_of(*kept)}});
}

}  // namespace skep::agent
