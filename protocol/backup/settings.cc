#include "protocol/backup/settings.h"

#include "common/json_codec.h"
#include "protocol/encoding/fields.h"

namespace skep::protocol {

void fields(Is<BackupPaths> auto& m, auto&& f) {
  f("bundle", m.bundle);
  f("cache", m.cache);
  f("spool", m.spool);
  f("run", m.run);
  f("volume", m.volume);
  f("socket", m.socket);
}

void fields(Is<BackupSettings> auto& m, auto&& f) {
  f("backup", m.backup);
  f("cluster_name", m.cluster_name);
  f("cluster", m.cluster);
  f("node", m.node);
  f("state_uuid", m.state_uuid);
  f("server", m.server);
  f("standby", m.standby);
  f("members", m.members);
  f("on_coordinator", m.on_coordinator);
  f("proxy_environment", m.proxy_environment);
  f("user", m.user);
  f("paths", m.paths);
  f("site", m.site);
  f("paired_sites", m.paired_sites);
}

namespace {

// common/json_codec.h rejects secrets on purpose, so the structs that contain any are handled here.
template <typename T>
concept HasSecrets = Is<T, BackupSettings> || Is<T, BackupSpec> || Is<T, RepositoryAccess>;

using SecretVariables = std::map<std::string, Secret>;

template <typename T>
Json encode_with_secrets(const T& value) {
  Json json = Json::object();
  if constexpr (Is<T, Secret>) {
    json = value.reveal();
  } else if constexpr (Is<T, SecretVariables>) {
    for (const auto& [name, secret] : value) json[name] = secret.reveal();
  } else if constexpr (Is<T, std::optional<RepositoryAccess>>) {
    json = value ? encode_with_secrets(*value) : Json();
  } else if constexpr (HasSecrets<T>) {
    fields(value,
           [&](const char* key, const auto& field) { json[key] = encode_with_secrets(field); });
  } else {
    json = encode_json(value);
  }
  return json;
}

template <typename T>
bool decode_with_secrets(const Json& json, T& value) {
  bool valid = json.is_object();
  if constexpr (Is<T, Secret>) {
    value = Secret(json_string(json));
    valid = json.is_string();
  } else if constexpr (Is<T, SecretVariables>) {
    for (const auto& [name, item] : json_object(json).items())
      valid = valid && decode_with_secrets(item, value[name]);
  } else if constexpr (Is<T, std::optional<RepositoryAccess>>) {
    valid = json.is_null() || decode_with_secrets(json, value.emplace());
  } else if constexpr (HasSecrets<T>) {
    fields(value, [&](const char* key, auto& field) {
      if (valid && json.contains(key)) valid = decode_with_secrets(json_at(json, key), field);
    });
  } else {
    std::string path;
    valid = json_codec::read(json, value, path);
  }
  return valid;
}

}  // namespace

Secret encode_backup_settings(const BackupSettings& settings) {
  return Secret(dump_json(encode_with_secrets(settings)) + "\n");
}

Result<BackupSettings> decode_backup_settings(std::string_view text) {
  BackupSettings settings;
  const auto json = parse_json(text);
  if (!json || !decode_with_secrets(*json, settings))
    return Error{Code::Invalid, "the backup settings are malformed"};
  return settings;
}

}  // namespace skep::protocol
