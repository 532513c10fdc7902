// Changes each declared key of skep.yaml in turn, and expects `skep plan` to show the change.
//
// The new value follows from the declaration: the other choices, the ends of the range, or the
// examples. If the test finds none that is valid, give the setting an example.

#include <gmock/gmock.h>

#include <map>

#include "common/strings.h"
#include "coordinator/policy/explain/pending_changes.h"
#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/policy/security/accounts.h"
#include "tests/unit/coordinator/config/declarations.h"

namespace skep::coordinator::plan_coverage_test {

using config::Setting;
using config::Type;
using declarations::read_value;
using declarations::read_yaml;

const std::string kHostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + std::string(43, 'A');

/// The files in which a key is changed. One in which the change is valid must show it.
std::vector<Json> base_files() {
  const std::string local = "cluster: old\nnodes: [{name: app}, sw2, sw3]\n";
  const std::string hosts = R"(cluster: old
provider: hosts
nodes: [{name: app, address: 10.0.8.11}]
network: {private: 10.0.8.0/25}
)";
  const std::string listed = "cluster: old\nprovider: hosts\nnetwork: {private: 10.0.8.0/25}\n";
  const std::string cloud =
      "cluster: old\nprovider: softlayer\nnodes: [{name: app}]\n"
      "auto_replace: {after: 1h, max_price: 9/hour}\n";
  const std::string account = "domain: old.example, datacenter: mon01, trust_first_use: true";
  const std::string sftp = "repository: 'sftp:me@h:/a', ssh_key_file: a, known_hosts_file: a";
  const std::vector<std::string> files{
      local,
      local + R"(disks: {layout: lvm, file_system: btrfs}
databases: {app: null}
users: {app: null}
registries: {docker.io: {user: a, password: {file: a}}}
client: {tls: {names: [a], certificate: a, key: a, ca: a}}
console: {certificate: a, key: a}
replica_of: {pairing_file: a}
backup: {repository: 'rest:https://h/', prune: {environment_file: a}}
)",
      local + "backup: {" + sftp +
          ", prune: {repository: 'sftp:me@h:/b', ssh_key_file: b, known_hosts_file: b}}\n",
      hosts + "ssh: {jump_host: {address: a}}\nauto_replace: {after: 1h, spares: [10.0.8.31]}\n",
      listed + "hosts_from: {file: a}\n",
      listed + "hosts_from: {command: [a]}\n",
      cloud + "softlayer: {" + account + ", credentials: {file: a}, private_vlan: 2}\n",
      cloud + "softlayer: {" + account + ", credentials: {command: [a]}}\n",
      local + "softlayer: {" + account + ", credentials: {file: a}}\n",
      local + "provider: softlayer\nsoftlayer: {" + account + ", credentials: {file: a}}\n"};
  std::vector<Json> parsed;
  for (const std::string& file : files) parsed.push_back(read_yaml(file));
  return parsed;
}

/// Changes that cannot be derived from the declaration, as merge patches.
const std::map<std::string, std::string> kPatches{
    {"host_keys", "host_keys: {10.0.8.11: " + kHostKey + "}\nssh: null\nauto_replace: null"},
    {"ssh.jump_host.host_key", "ssh: {jump_host: {host_key: " + kHostKey + "}}"},
    {"disks.tang", "disks: {encryption: tang, tang: {'http://a': " + std::string(43, 'a') + "}}"},
    {"nodes.*.address", "nodes: [{name: app, address: 10.0.8.12}]"},
    {"nodes.*.zone", "nodes: [{name: app, zone: a}, {name: sw2, zone: b}, {name: sw3, zone: c}]"},
    {"network.public_subnet", "network: {public_subnet: true, subnet: 198.51.0.0/24}"},
    {"auto_replace.max_price", "auto_replace: {max_price: 1/hour}"},
    {"auto_replace.spares", "auto_replace: {spares: [10.0.8.32]}"},
    {"softlayer.credentials.environment",
     "softlayer: {credentials: {file: null, environment: true}}"}};

/// The keys whose change appears in a line with another name.
const std::map<std::string, std::string> kShownAs{
    {"nodes.*.name", "other"},
    {"ssh.jump_host.address", "ssh.jump_host"},
    {"ssh.jump_host.user", "ssh.jump_host"},
    {"ssh.jump_host.port", "ssh.jump_host"},
    {"databases.*.character_set", "databases.app"},
    {"databases.*.collation", "databases.app"},
    {"users.*.grants", "users.app"},
    {"users.*.hosts", "users.app"},
    {"users.*.require_tls", "users.app"},
    {"users.*.max_connections", "users.app"},
    {"galera.timers", "galera.settings.wsrep_provider_options"},
    {"galera.unreplicated_writes", "galera.settings.wsrep_mode"}};

std::vector<Json> candidate_values(const Setting& setting) {
  std::vector<Json> values;
  for (const config::Words& words : {setting.choices, setting.examples}) {
    for (const std::string& word : config::to_strings(words)) values.push_back(read_value(word));
  }
  if (setting.type == Type::Flag) values = {true, false};
  if (setting.type == Type::Number) values = {setting.range.min, setting.range.max};
  if (setting.type == Type::Size) values.emplace_back("50GiB");
  if (setting.type == Type::Period) values.emplace_back("3d");
  if (setting.type == Type::Timeout) values.emplace_back("7s");
  if (setting.type == Type::Text || setting.type == Type::Image) values.emplace_back("other");
  if (setting.type == Type::List || setting.type == Type::Command)
    values.push_back(Json::array({"other"}));
  return values;
}

/// Returns the parts of `key`, with the name that the base files give to an entry.
std::vector<std::string> path_of(const std::string& key) {
  std::vector<std::string> path = split(key, '.');
  std::ranges::replace(path, std::string("*"), key.starts_with("registries") ? "docker.io" : "app");
  return path;
}

std::vector<Json> changed_files(const Json& base, const std::string& key, const Setting& setting) {
  if (kPatches.contains(key)) {
    Json file = base;
    file.merge_patch(read_yaml(kPatches.at(key)));
    return std::vector<Json>(1, file);
  }
  std::vector<std::string> path = path_of(key);
  if (path.front() == "nodes") path.at(1) = "0";
  std::vector<Json> files;
  for (const Json& value : candidate_values(setting))
    files.emplace_back(base)[Json::json_pointer("/" + join(path, "/"))] = value;
  return files;
}

/// Runs the parts of `skep plan` that compare configurations.
std::vector<PlanLine> plan(const Config& applied, const Config& desired) {
  View view;
  for (const NodeConfig& node : applied.nodes) view.nodes.push_back({.name = node.name});
  add_node_changes(desired, view);
  add_setting_changes(applied, desired, view.plan, {}, /*has_data=*/true, provider_settings);

  // What the ledger records about the accounts is what a plan from nothing would add.
  std::vector<PlanLine> added;
  add_account_changes({}, applied.accounts, added);
  std::map<std::string, std::string> recorded;
  for (const PlanLine& line : added) recorded[line.target] = line.detail;
  add_account_changes(recorded, desired.accounts, view.plan);
  return view.plan;
}

ParsedConfig parse_json_file(const Json& file) {
  return parse_config("skep.yaml", file.dump(1));
}

bool is_change_shown(const std::string& key, const Setting& setting) {
  static const std::vector<Json> kBases = base_files();
  const std::string target = kShownAs.contains(key) ? kShownAs.at(key) : join(path_of(key), ".");
  const bool has_entries = setting.type == Type::Map || key == "galera.init_scripts";
  for (const Json& base : kBases) {
    for (const Json& file : changed_files(base, key, setting)) {
      const ParsedConfig desired = parse_json_file(file);
      if (!desired.errors.empty()) continue;
      for (const PlanLine& line : plan(parse_json_file(base).config, desired.config)) {
        if (line.target == target || (has_entries && line.target.starts_with(target + ".")))
          return true;
      }
    }
  }
  return false;
}

TEST(PlanCoverageTest, ShowsNothingWithoutAChange) {
  for (const Json& base : base_files()) {
    const ParsedConfig parsed = parse_json_file(base);
    for (const Diagnostic& error : parsed.errors)
      ADD_FAILURE() << error.key << ": " << error.message;
    EXPECT_TRUE(plan(parsed.config, parsed.config).empty()) << base;
  }
}

TEST(PlanCoverageTest, ShowsAChangeOfEveryKey) {
  const declarations::Declarations declared;
  for (const Setting& setting : declared.all()) {
    if (setting.type == Type::Section) continue;
    EXPECT_TRUE(is_change_shown(setting.key, setting)) << setting.key;
    if (!setting.per_node) continue;
    const std::string key = "nodes.*." + config::last_key(setting.key);
    EXPECT_TRUE(is_change_shown(key, setting)) << key;
  }
}

}  // namespace skep::coordinator::plan_coverage_test
