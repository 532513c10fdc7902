// Keeps the schema for editors in step with the parser. The parser's errors list the keys, choices
// and ranges that it expects, so the comparison works in both directions.

#include "tests/unit/coordinator/config/editor_schema.h"

#include <gmock/gmock.h>

#include <cstdint>
#include <set>
#include <tuple>

#include "coordinator/config/host_list.h"
#include "coordinator/providers/local/config.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/config.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::coordinator::editor_schema {

using Names = std::set<std::string>;

/// So unlike any key or choice that the parser lists them all instead of suggesting one.
const std::string kNonsense(20, '?');

/// Returns a valid file in which `key` can be set. JSON is a subset of YAML.
Json file_for(const Key& key) {
  Json file = Json::parse(R"({"cluster": "vega", "nodes": [{"name": "sw1"}],
    "users": {"localhost": null},
    "registries": {"localhost": {"user": "me", "password": {"file": "secret"}}}})");
  if (key.name.starts_with("hosts_from")) {
    file.merge_patch(Json::parse(R"({"provider": "hosts", "network": {"private": "10.0.8.0/24"},
      "nodes": null, "hosts_from": {"file": "a"}})"));
  } else if (contains(json_string(key.rules, "description"), "For an existing host") ||
             key.name == "auto_replace.spares") {
    file.update(Json::parse(R"({"provider": "hosts", "network": {"private": "10.0.8.0/24"},
      "nodes": [{"name": "sw1", "address": "10.0.8.11"}]})"));
  } else if (key.name.starts_with("ssh")) {
    file.update(Json::parse(R"({"provider": "hosts", "network": {"private": "10.0.8.0/24"},
      "nodes": [{"name": "sw1", "address": "10.0.8.11"}],
      "ssh": {"jump_host": {"address": "a"}}})"));
  } else if (key.name.starts_with("softlayer") || key.name.starts_with("nodes")) {
    file.update(Json::parse(R"({"provider": "softlayer", "softlayer":
      {"credentials": {"file": "secret"}, "domain": "example.com", "datacenter": "tor01"}})"));
  }
  if (key.name == "auto_replace.per_day") file["auto_replace"]["after"] = "1h";
  if (key.name == "replica_of.delay") file["replica_of"]["pairing_file"] = "a";
  if (key.name.ends_with("environment_file")) file["backup"]["repository"] = "rest:https://a/b";
  if (key.name.ends_with("public_vlan")) file["softlayer"]["private_vlan"] = 1;
  return file;
}

Json file_with(const Key& key, const Json& value) {
  Json file = file_for(key);
  const Json::json_pointer pointer(key.pointer);
  if (contains(key.name, ".password.")) file[pointer.parent_pointer()] = nullptr;  // One source.
  file[pointer] = value;
  return file;
}

ParsedConfig parse_file(const Json& file) {
  const std::string hosts = R"({"nodes": [{"name": "sw1", "address": "10.0.8.11"}]})";
  return parse_config("skep.yaml", config::join_config_text({file.dump(1), hosts}));
}

/// Returns the parser's errors about the key `name`, one on each line.
std::string errors_about(const std::string& name, const Json& file) {
  std::string text;
  for (const Diagnostic& error : parse_file(file).errors) {
    if (error.key == name) text += error.message + "\n";
  }
  return text;
}

/// Returns the list "a, b or c" that follows `prefix` in `errors`.
Names listed_after(const std::string& prefix, const std::string& errors) {
  Names names;
  for (const std::string& word : split_fields(text_between(errors, prefix, "\n"))) {
    if (word != "or") names.insert(trim(word, ","));
  }
  return names;
}

/// Returns the values that an editor offers for `key`.
std::vector<Json> suggestions(const Key& key) {
  std::vector<Json> values;
  for (const char* list : {"enum", "examples"}) {
    for (const Json& value : json_array(key.rules, list)) values.push_back(value);
  }
  if (key.rules.contains("default")) values.push_back(key.rules.at("default"));
  return values;
}

/// Compares the settings that have a default in the schema.
bool same_settings(const Config& first, const Config& second) {
  const auto settings = [](const Config& c) {
    const auto& local = settings_as<LocalConfig>(c.provider_settings);
    const auto& cloud = softlayer_config(c);
    const NodeConfig& node = c.nodes.at(0);
    return std::tie(c.provider, c.recover, c.swarm, c.report_drift, c.firewall, c.probe_image,
                    c.disk, c.packages, c.engine, c.consul, c.max_servers, c.client, c.galera,
                    c.accounts.spec, c.security, c.watch, c.console.listen, c.backup.append_only,
                    c.backup.schedule, c.backup.keep, c.backup.binlog.enabled,
                    c.backup.binlog.max_local_size, node.role, node.user, node.port, local.machines,
                    local.system, local.memory, local.cores, local.disk, cloud.endpoint,
                    cloud.ssh_over_public, cloud.trust_first_use);
  };
  return settings(first) == settings(second) &&
         guest_shape(first.nodes[0]).same_as(guest_shape(second.nodes[0]));
}

class EditorSchemaTest : public testing::Test {
 protected:
  EditorSchema schema;
};

TEST_F(EditorSchemaTest, HasExactlyTheParsersKeys) {
  for (const Key& key : schema.keys()) {
    const Json file = file_with(key, {{kNonsense, 1}});
    const std::string errors = errors_about(trim(key.name + "." + kNonsense, "."), file);
    Names known = listed_after("unknown key; expected ", errors);
    if (key.name == "engine.settings") {
      for (const auto& daemon_key : protocol::daemon_keys()) known.emplace(daemon_key.name);
    } else if (key.name == "softlayer.credentials") {  // The parser knows these to reject them.
      for (const char* name : {"user", "username", "api_key", "key", "password"}) known.erase(name);
    }
    Names declared;
    for (const auto& item : json_object(key.rules, "properties").items())
      declared.insert(item.key());
    EXPECT_EQ(declared, known) << key.name;
    EXPECT_EQ(json_at(key.rules, "additionalProperties") == false, !known.empty()) << key.name;
  }
}

TEST_F(EditorSchemaTest, HasTheParsersTypesChoicesAndRanges) {
  for (const Key& key : schema.keys()) {
    const std::string errors = errors_about(key.name, file_with(key, kNonsense));
    SCOPED_TRACE(key.name + ": " + errors);
    const std::string type = json_string(key.rules, "type");
    const bool may_be_map = contains(errors, "`NAME: {settings}`");
    EXPECT_EQ(type == "array", contains(errors, "expected a list") && !may_be_map);

    const std::string range = std::to_string(json_int(key.rules, "minimum")) + " and " +
                              std::to_string(key.rules.value("maximum", INT64_MAX));
    EXPECT_EQ(type == "integer" ? range : "", text_between(errors, "whole number between ", "\n"));

    Names choices = type == "boolean" ? Names{"true", "false"} : Names{};
    for (const Json& choice : json_array(key.rules, "enum")) {
      if (choice.is_string()) choices.insert(json_string(choice));
    }
    const bool describes_a_format = contains(errors, "use a ") || contains(errors, "use an ");
    EXPECT_EQ(choices, describes_a_format ? Names{} : listed_after("not valid; use ", errors));
  }
}

TEST_F(EditorSchemaTest, HasTheParsersDefaults) {
  for (const Key& key : schema.keys()) {
    if (!key.rules.contains("default")) continue;
    const ParsedConfig parsed = parse_file(file_with(key, key.rules.at("default")));
    EXPECT_TRUE(parsed.errors.empty()) << key.name;
    EXPECT_TRUE(same_settings(parsed.config, parse_file(file_for(key)).config)) << key.name;
  }
}

TEST_F(EditorSchemaTest, SuggestsOnlyValidValues) {
  for (const Key& key : schema.keys()) {
    for (const Json& value : suggestions(key)) {
      Json file = file_with(key, value);
      file["softlayer"]["trust_first_use"] = true;  // For `ssh_over: public`.
      if (key.name == "disks.tang") file["disks"]["encryption"] = "tang";
      if (value == "tang") file["disks"]["tang"]["http://a"] = std::string(43, 'a');
      EXPECT_EQ(errors_about(key.name, file) + schema.violations(file), "") << key.name;
    }
  }
}

TEST_F(EditorSchemaTest, PatternsRejectOnlyWhatTheParserRejects) {
  for (const Key& key : schema.keys()) {
    if (!key.rules.contains("pattern")) continue;
    EXPECT_NE(schema.violations(file_with(key, kNonsense)), "") << key.name;
    for (const char* text :
         {"?", "off", "1-a", "4 GiB", "1TB", "1.5GiB", "90s", "5m", "2h", "1w", "/srv", "10.0.8.9",
          "10.0.0.0/16", "[::1]:80", "http://a", "file:///a", "rest:https://a/b"}) {
      const Json file = file_with(key, text);
      if (!parse_file(file).errors.empty()) continue;
      EXPECT_EQ(schema.violations(file), "") << text;
    }
  }
}

TEST_F(EditorSchemaTest, DescribesEveryKey) {
  for (const Key& key : schema.keys())
    EXPECT_TRUE(key.rules.contains("description") || key.name.ends_with(".localhost")) << key.name;
}

}  // namespace skep::coordinator::editor_schema
