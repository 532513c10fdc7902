#include "agent/runtime/enroll.h"

#include <array>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/strings.h"
#include "protocol/encoding/state_file.h"
#include "protocol/transport/transport.h"

namespace skep::agent {
namespace {

Result<std::string> ensure_curve_keys(const Paths& paths, bool replace) {
  ASSIGN_OR_RETURN(auto existing, read_file(paths.public_key()));
  ASSIGN_OR_RETURN(auto secret, read_file(paths.secret_key()));
  // The public key is written last, so the pair is complete if that file exists.
  if (existing && secret && !replace) return trim_right(*existing);
  const protocol::CurveKeys created = protocol::generate_curve_keys();
  auto stored = replace_file(paths.secret_key(), created.secret_key.reveal() + "\n", 0600);
  if (!stored) return std::move(stored).error();
  stored = replace_file(paths.public_key(), created.public_key + "\n", 0644);
  if (!stored) return std::move(stored).error();
  return created.public_key;
}

/// A host that was cloned from another node's disk image needs a key of its own, because the
/// coordinator identifies nodes by key. The key is also replaced together with the coordinator's.
/// agent.conf is written after the key, so an interrupted replacement is repeated.
Result<bool> needs_new_key(const Config& config, const Paths& paths) {
  ASSIGN_OR_RETURN(auto text, read_file(paths.config()));
  const auto previous = parse_config(text.value_or(""));
  return previous.has_value() &&
         (previous->node != config.node || previous->coordinator_key != config.coordinator_key);
}

Result<protocol::PersistentState> load_state(const Paths& paths) {
  ASSIGN_OR_RETURN(auto text, read_state_file(paths));
  if (!text) return protocol::PersistentState{};
  auto state = protocol::decode_state(*text);
  if (!state) return std::move(state).error().within(paths.state());
  return state;
}

Result<void> write_if_changed(const std::string& path, std::string_view text, std::uint32_t mode) {
  auto existing = read_file(path);
  if (existing && *existing && **existing == text) return {};
  return replace_file(path, text, mode);
}

nlohmann::json state_to_json(const protocol::PersistentState& state) {
  return nlohmann::json::parse(protocol::encode_state(state));
}

std::string to_json_line(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

Result<Config> parse_enroll_flags(std::span<const std::string_view> arguments) {
  Config config;
  struct Flag {
    std::string_view name;
    std::string& value;
  };
  const std::array<Flag, 4> flags{
      Flag{"--node", config.node.value}, Flag{"--cluster", config.cluster.value},
      Flag{"--endpoint", config.endpoint}, Flag{"--coordinator-key", config.coordinator_key}};
  std::string errors;
  const auto add_error = [&errors](std::string_view flag, const char* what) {
    errors += (errors.empty() ? "" : "; ") + std::string(flag) + ": " + what;
  };
  for (std::size_t i = 0; i < arguments.size(); i += 2) {
    bool known = false;
    for (const auto& flag : flags) {
      if (flag.name != arguments[i]) continue;
      known = true;
      if (i + 1 < arguments.size()) flag.value = arguments[i + 1];
    }
    if (!known) add_error(arguments[i], "unknown option");
  }
  for (const auto& flag : flags) {
    if (flag.value.empty()) add_error(flag.name, "missing");
    if (flag.value.find('\n') != std::string::npos) add_error(flag.name, "must be a single line");
  }
  if (!errors.empty()) return Error{Code::Invalid, errors};
  return config;
}

Result<std::string> enroll(const Config& config, const Paths& paths, std::string_view unit) {
  ASSIGN_OR_RETURN(auto state, load_state(paths));
  if (!state.cluster.empty() && state.cluster != config.cluster) {
    const std::string message = "this host belongs to cluster " + state.cluster.value;
    return to_json_line({{"refused", message}, {"state", state_to_json(state)}});
  }
  auto directory = make_directory(paths.root + "/etc/skep/keys", 0700);
  // MariaDB's options may contain passwords. Its container mounts the files, not the directory.
  if (directory) directory = make_directory(paths.root + "/etc/skep/galera", 0700);
  if (!directory) return std::move(directory).error();
  ASSIGN_OR_RETURN(const auto replace, needs_new_key(config, paths));
  ASSIGN_OR_RETURN(auto key, ensure_curve_keys(paths, replace));
  auto written = write_if_changed(paths.config(), format_config(config), 0644);
  if (!written) return std::move(written).error();
  written = write_if_changed(paths.unit(), unit, 0644);
  if (!written) return std::move(written).error();
  return to_json_line({{"agent_key", key}, {"state", state_to_json(state)}});
}

}  // namespace skep::agent
