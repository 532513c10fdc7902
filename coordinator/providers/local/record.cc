#include "coordinator/providers/local/record.h"

#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/providers.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator::local {

template <protocol::Is<EnvironmentRecord> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("state_directory", m.state_directory);
  f("machine_kind", m.machine_kind);
  f("subnet", m.subnet);
  f("package_server_port", m.package_server_port);
  f("backup_server_port", m.backup_server_port);
  f("multicast_port", m.multicast_port);
  f("host_numbers", m.host_numbers);
}

template <protocol::Is<MachineRecord> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("base_image", m.base_image);
  f("host_key", m.host_key);
  f("loop_device", m.loop_device);
  f("ssh_port", m.ssh_port);
}

namespace {

/// Skep 0.1 wrote records without a version, and used another file name for the environment.
constexpr int kRecordFormatVersion = 2;
constexpr const char* kVersion1EnvironmentFile = "/ground.json";

Error unsupported_format(const std::string& creator) {
  return refusal(Reason::LocalFormatUnsupported,
                 "these local machines were created by " + creator +
                     ", whose records this version cannot read",
                 {.fix = {"Keep using that version, or delete the machines and their data with its "
                          "`skep local destroy`."}});
}

template <typename T>
std::string encode_record(const T& record) {
  Json json = encode_json(record);
  json["format_version"] = kRecordFormatVersion;
  return dump_json(json, 2) + "\n";
}

/// Unlike decode_json(), this requires every key.
template <typename T>
Result<T> decode_record(std::string_view text) {
  const auto json = parse_json(text);
  if (!json || json_object(*json).empty()) return Error{Code::Corrupt, "not a JSON record"};
  if (!json->contains("format_version")) return unsupported_format("Skep 0.1");
  if (json_int(*json, "format_version") != kRecordFormatVersion) {
    return unsupported_format("another version of Skep");
  }
  auto record = decode_json<T>(*json);
  if (!record) return Error{Code::Corrupt, record.error().message};
  std::string missing;
  fields(*record, [&](const char* key, const auto& /*member*/) {
    if (!json->contains(key)) missing = key;
  });
  if (!missing.empty()) return Error{Code::Corrupt, "the key " + missing + " is missing"};
  return record;
}

}  // namespace

std::string encode_environment(const EnvironmentRecord& environment) {
  return encode_record(environment);
}

std::string encode_machine(const MachineRecord& machine) {
  return encode_record(machine);
}

Result<EnvironmentRecord> decode_environment(std::string_view text) {
  ASSIGN_OR_RETURN(auto environment, decode_record<EnvironmentRecord>(text));
  for (const auto& [node, host] : environment.host_numbers) {
    if (host > UINT16_MAX) return Error{Code::Corrupt, "invalid host number for " + node.value};
  }
  return environment;
}

Result<MachineRecord> decode_machine(std::string_view text) {
  return decode_record<MachineRecord>(text);
}

Result<std::optional<EnvironmentRecord>> load_environment(const StatePaths& paths) {
  ASSIGN_OR_RETURN(auto text, read_file(paths.environment()));
  if (!text) {
    ASSIGN_OR_RETURN(auto old, read_file(paths.local() + kVersion1EnvironmentFile));
    if (old) return unsupported_format("Skep 0.1").within(paths.state);
    return std::optional<EnvironmentRecord>{};
  }
  auto environment = decode_environment(*text);
  if (!environment) return std::move(environment).error().within(paths.environment());
  if (environment->state_directory != paths.state) {
    return refusal(Reason::StateDirectoryCopied,
                   paths.state + " is a copy of " + environment->state_directory +
                       "; run skep in the original location or, if you moved the directory, update "
                       "state_directory in " +
                       paths.environment());
  }
  return std::optional(std::move(*environment));
}

Result<std::optional<MachineRecord>> load_machine(const StatePaths& paths, const NodeId& node) {
  ASSIGN_OR_RETURN(auto text, read_file(paths.record(node)));
  if (!text) return std::optional<MachineRecord>{};
  auto machine = decode_machine(*text);
  if (!machine) return std::move(machine).error().within(paths.record(node));
  return std::optional(std::move(*machine));
}

Result<void> save_environment(const StatePaths& paths, const EnvironmentRecord& environment) {
  return replace_file(paths.environment(), encode_environment(environment));
}

Result<void> save_machine(const StatePaths& paths, const MachineRecord& machine) {
  return replace_file(paths.record(machine.node), encode_machine(machine));
}

}  // namespace skep::coordinator::local
