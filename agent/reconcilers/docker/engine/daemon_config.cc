#include "agent/reconcilers/docker/engine/daemon_config.h"

#include <nlohmann/json.hpp>

#include "agent/clients/thin_pool.h"
#include "agent/clients/tls_files.h"
#include "agent/reconcilers/docker/engine/drop_in.h"
#include "common/json.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::agent::engine {
namespace {

using nlohmann::json;

json object_or_empty(const std::string& text) {
  auto parsed = parse_json(text);
  return parsed && parsed->is_object() ? std::move(*parsed) : json::object();
}

/// Adds `items` to the list at `key`. An item NAME=VALUE replaces any other with that name.
void add_items(json& config, const std::string& key, const std::vector<std::string>& items) {
  const auto name = [](const std::string& item) { return item.substr(0, item.find('=')); };
  std::vector<std::string> all = json_strings(config, key);
  for (const std::string& item : items) {
    std::erase_if(all, [&](const std::string& old) { return name(old) == name(item); });
    all.push_back(item);
  }
  if (!all.empty()) config[key] = all;
}

json host_options(const Facts& facts) {
  const json original = object_or_empty(facts.undo.value_or(facts.config.value_or("")));
  json options = json::object();
  for (const auto& [key, value] : original.items()) {
    if (protocol::describe_reserved_daemon_key(key).empty()) options[key] = value;
  }
  // The options of another log driver would keep Docker from starting.
  const std::string driver = json_string(original, "log-driver");
  const bool same_driver = driver.empty() || driver == "json-file";
  options["log-opts"] = same_driver ? json_object(original, "log-opts") : json::object();
  return options;
}

void add_storage_keys(protocol::StorageDriver driver, json& config) {
  // Naming a driver keeps Docker 29 from using containerd's image store, on the system disk.
  config["storage-driver"] = protocol::to_string(driver);
  if (json_bool(config, "features.containerd-snapshotter"))
    config["features"]["containerd-snapshotter"] = false;
  // Docker rejects the options of another driver, and the nodes' drivers can differ.
  const bool thin = driver == protocol::StorageDriver::DeviceMapper;
  std::vector<std::string> options = json_strings(config, "storage-opts");
  if (std::erase_if(options, [&](const auto& each) { return each.starts_with("dm.") != thin; }) > 0)
    config["storage-opts"] = options;
  if (!thin) return;
  // XFS, the default, retries its writes forever once the pool is full.
  add_items(config, "storage-opts",
            {std::string("dm.thinpooldev=") + thin_pool::kDevice, "dm.fs=ext4",
             "dm.min_free_space=" + std::to_string(thin_pool::kMinFreePercent) + "%"});
}

void add_store_keys(const Desired& desired, json& config) {
  config["cluster-store"] = protocol::kStoreUrl;
  config["cluster-advertise"] = desired.address + ":2376";
  // In seconds. The heartbeat is also the pause after any failure, and is 20 by default. Docker
  // asks for a session of half the TTL, and Consul grants none shorter than 10 s.
  config["cluster-store-opts"] = {{"discovery.heartbeat", "2"}, {"discovery.ttl", "20"}};
}

void add_owned_keys(const Facts& facts, const Desired& desired, json& config) {
  std::vector<std::string> dns{desired.address};
  dns.insert(dns.end(), desired.resolvers.begin(), desired.resolvers.end());
  for (const std::string& server : json_strings(config, "dns")) dns.push_back(server);
  config["dns"] = dns;
  config["log-driver"] = "json-file";
  add_storage_keys(facts.storage_driver, config);
  config["data-root"] = desired.docker_path;
  config["tls"] = config["tlsverify"] = true;
  config["tlscacert"] = tls::ca_path(protocol::TrustDomain::Engine);
  config["tlscert"] = tls::certificate_path(protocol::TrustDomain::Engine);
  config["tlskey"] = tls::key_path(protocol::TrustDomain::Engine);
  if (desired.uses_store) add_store_keys(desired, config);
  if (desired.in_container) add_items(config, "exec-opts", {"native.cgroupdriver=cgroupfs"});
}

std::string start_fingerprint(const Facts& facts, const Desired& desired, const json& config) {
  std::string inputs = drop_in(facts.program, desired) + facts.tls_revision.value_or("");
  for (const auto& [key, value] : config.items()) {
    if (!protocol::is_reloadable_daemon_key(key)) inputs += key + dump_json(value);
  }
  // The key serves as a salt, so that the label gives no hint of a password or token.
  if (!desired.environment.empty())
    inputs += desired.environment.reveal() + facts.tls_key.value_or("");
  return docker::fingerprint(inputs);
}

}  // namespace

std::string desired_options(const Facts& facts, const Desired& desired) {
  const protocol::EngineSpec& engine = desired.engine;
  const protocol::EngineSpec defaults;
  json options = host_options(facts);
  json& log = options["log-opts"];
  if (!log.contains("max-size") || engine.log_max_size != defaults.log_max_size)
    log["max-size"] = engine.log_max_size;
  if (!log.contains("max-file") || engine.log_max_file != defaults.log_max_file)
    log["max-file"] = std::to_string(engine.log_max_file);
  for (const auto& [key, text] : engine.settings) {
    if (const auto value = parse_json(text)) options[key].merge_patch(*value);
  }
  add_items(options, "labels", engine.labels);
  add_items(options, "insecure-registries", engine.insecure_registries);
  return dump_json(options);
}

DaemonConfig daemon_config(const Facts& facts, const Desired& desired, const std::string& options) {
  json config = object_or_empty(options);
  add_owned_keys(facts, desired, config);
  DaemonConfig result{.start_label = std::string(docker::kConfigLabel) + "=" +
                                     start_fingerprint(facts, desired, config),
                      .reload_label = "skep.options=" + docker::fingerprint(options)};
  for (const std::string& key : removed_keys(facts.working.value_or("{}"), options)) {
    if (protocol::is_reloadable_daemon_key(key))
      config[key] = *parse_json(protocol::find_daemon_key(key)->reload_default);
  }
  for (const std::string& url : json_strings(config, "registry-mirrors"))
    result.mirrors.push_back(url.ends_with('/') ? url : url + "/");
  add_items(config, "labels", {result.start_label, result.reload_label});
  result.text = dump_json(config, 2) + "\n";
  return result;
}

std::vector<std::string> removed_keys(const std::string& before, const std::string& after) {
  if (before == after) return {};
  const json old_config = object_or_empty(before);
  const json new_config = object_or_empty(after);
  std::vector<std::string> keys;
  for (const auto& item : old_config.items()) {
    if (!new_config.contains(item.key())) keys.push_back(item.key());
  }
  return keys;
}

}  // namespace skep::agent::engine
