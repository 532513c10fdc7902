#include "coordinator/providers/local/record.h"

#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/reason.h"
#include "protocol/fields.h"

namespace skep::coordinator::local {

template <protocol::Is<GroundRecord> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("state_directory", m.home);
  f("machine_kind", m.kind);
  f("subnet", m.subnet);
  f("package_server_port", m.depot_port);
  f("registry_port", m.registry_port);
  f("multicast_port", m.group_port);
  f("host_numbers", m.hosts);
}

template <protocol::Is<MachineRecord> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("base_image", m.base);
  f("host_key", m.host_key);
  f("loop_device", m.loop);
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

std::string write_ground(const GroundRecord& ground) {
  return encode_record(ground);
}

std::string write_machine(const MachineRecord& machine) {
  return encode_record(machine);
}

Result<GroundRecord> read_ground(std::string_view text) {
  auto ground = decode_record<GroundRecord>(text);
  if (!ground) return ground;
  for (const auto& [node, host] : ground->hosts) {
    if (host > UINT16_MAX) return Error{Code::Corrupt, "invalid host number for " + node.value};
  }
  return ground;
}

Result<MachineRecord> read_machine(std::string_view text) {
  return decode_record<MachineRecord>(text);
}

Result<std::optional<GroundRecord>> load_ground(const Folder& folder) {
  auto text = read_file(folder.ground());
  if (!text) return std::move(text).error();
  if (!*text) {
    auto old = read_file(folder.local() + kVersion1EnvironmentFile);
    if (!old) return std::move(old).error();
    if (*old) return unsupported_format("Skep 0.1").within(folder.state);
    return std::optional<GroundRecord>{};
  }
  auto ground = read_ground(**text);
  if (!ground) return std::move(ground).error().within(folder.ground());
  if (ground->home != folder.state) {
    return refusal(Reason::StateDirectoryCopied,
                   folder.state + " is a copy: its machines stand in " + ground->home +
                       "; run skep there. Where that folder was moved here for good, "
                       "say so as state_directory in " +
                       folder.ground());
  }
  return std::optional(std::move(*ground));
}

Result<std::optional<MachineRecord>> load_machine(const Folder& folder, const NodeId& node) {
  auto text = read_file(folder.record(node));
  if (!text) return std::move(text).error();
  if (!*text) return std::optional<MachineRecord>{};
  auto machine = read_machine(**text);
  if (!machine) return std::move(machine).error().within(folder.record(node));
  return std::optional(std::move(*machine));
}

Result<void> save_ground(const Folder& folder, const GroundRecord& ground) {
  return replace_file(folder.ground(), write_ground(ground));
}

Result<void> save_machine(const Folder& folder, const MachineRecord& machine) {
  return replace_file(folder.record(machine.node), write_machine(machine));
}

}  // namespace skep::coordinator::local
