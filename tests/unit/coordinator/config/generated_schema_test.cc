// Generates packaging/schema/skep.yaml.json. Set SKEP_WRITE_GOLDEN=1 to update the file.

#include <gtest/gtest.h>

#include "protocol/spec/daemon_keys.h"
#include "tests/support/golden.h"
#include "tests/unit/coordinator/config/declarations.h"

namespace skep::coordinator::generated_schema_test {

using config::Setting;
using config::Type;
using declarations::Declarations;
using declarations::read_value;

constexpr const char* kFrame = R"json({
  "$schema": "http://json-schema.org/draft-07/schema#",
  "$comment": "Generated from coordinator/config/settings. Do not edit.",
  "title": "skep.yaml",
  "description": "One MariaDB Galera cluster. See skep.yaml(5) for details.",
  "type": "object",
  "required": ["cluster"],
  "anyOf": [{"required": ["nodes"]}, {"required": ["hosts_from"]}],
  "definitions": {
    "size": {
      "type": "string", "pattern": "^[0-9]+ *([KMGT]i?)?B$",
      "patternErrorMessage": "Expected a whole number with a unit, such as 512MiB or 10GB."},
    "period": {
      "type": "string", "pattern": "^[0-9]+[mhd]$",
      "patternErrorMessage": "Expected minutes, hours or days, such as 12h."},
    "timeout": {
      "type": "string", "pattern": "^[0-9]+[sm]$",
      "patternErrorMessage": "Expected seconds or minutes, such as 30s."},
    "address": {
      "type": "string", "pattern": "^[0-9]+(\\.[0-9]+){3}$",
      "patternErrorMessage": "Expected an IPv4 address."},
    "subnet": {
      "type": "string", "pattern": "^[0-9]+(\\.[0-9]+){3}/[0-9]+$",
      "patternErrorMessage": "Expected a subnet such as 10.0.8.0/24."},
    "listener": {
      "type": "string", "pattern": "^(off|[0-9]+(\\.[0-9]+){3}:[0-9]+)$",
      "patternErrorMessage": "Expected an IPv4 address with a port, or off."},
    "password": {
      "type": "object", "minProperties": 1, "maxProperties": 1, "additionalProperties": false,
      "properties": {
        "file": {"description": "A file whose first line is the password.", "type": "string"},
        "command": {
          "description": "A command that prints the password.",
          "type": "array", "items": {"type": ["string", "number", "boolean"]},
          "examples": [["pass", "show", "db/app"]]}}}
  }
})json";

Json reference(const std::string& name) {
  return {{"$ref", "#/definitions/" + name}};
}

Json rules_of_type(const Setting& setting) {
  switch (setting.type) {
    case Type::Section:
    case Type::Map:
      return Json::parse(R"({"type": ["object", "null"]})");
    case Type::Flag:
      return {{"type", "boolean"}};
    case Type::Number: {
      Json rules{{"type", "integer"}, {"minimum", setting.range.min}};
      if (setting.range.max != config::Range{}.max) rules["maximum"] = setting.range.max;
      return rules;
    }
    case Type::Choice:
      return {{"enum", config::to_strings(setting.choices)}};
    case Type::Text:
    case Type::Image:
      return {{"type", "string"}};
    case Type::List:
      return Json::parse(R"({"type": "array", "items": {"type": "string"}})");
    case Type::Command:
      return Json::parse(
          R"({"type": "array", "items": {"type": ["string", "number", "boolean"]}})");
    case Type::Size:
      return reference("size");
    case Type::Period:
      return reference("period");
    case Type::Timeout:
      return reference("timeout");
    case Type::Address:
      return reference("address");
    case Type::Subnet:
      return reference("subnet");
    case Type::Listener:
      return reference("listener");
    case Type::Password:
      return reference("password");
  }
  return {};
}

Json daemon_type(const protocol::DaemonKey& key) {
  using enum protocol::DaemonKey::Type;
  if (key.type == Flag) return "boolean";
  if (key.type == Number) return "integer";
  if (key.type == TextList || key.type == MapList) return "array";
  if (key.type != Text) return "object";
  const bool may_look_numeric =
      key.name == "default-shm-size" || key.name == "group" || key.name == "min-api-version";
  return may_look_numeric ? Json::array({"string", "number"}) : Json("string");
}

Json rules_of(const Declarations& declared, const Setting& setting);

/// Allows exactly `settings` as the keys of `map`.
void add_keys(const Declarations& declared, const config::Settings& settings, Json& map) {
  for (const Setting& setting : settings)
    map["properties"][config::last_key(setting.key)] = rules_of(declared, setting);
  map["additionalProperties"] = false;
}

Json rules_of(const Declarations& declared, const Setting& setting) {
  const std::string key = setting.key;
  Json rules = rules_of_type(setting);
  rules["description"] = setting.description;
  if (setting.computed_default != nullptr)
    rules["description"] =
        std::string(setting.description) + " Default: " + setting.computed_default + ".";
  if (const std::string value = default_value(setting); !value.empty())
    rules["default"] = read_value(value);
  for (const std::string& example : config::to_strings(setting.examples))
    rules["examples"].push_back(read_value(example));

  config::Settings of_entry = declared.inside(key + ".*");
  if (key == "nodes") {
    std::ranges::copy_if(declared.all(), std::back_inserter(of_entry), &Setting::per_node);
    rules["items"]["description"] = "A host name, or a map with the settings of one node.";
    add_keys(declared, of_entry, rules["items"]);
  } else if (key == "engine.settings") {
    for (const auto& each : protocol::daemon_keys())
      rules["properties"][std::string(each.name)]["type"] = daemon_type(each);
    rules["additionalProperties"] = false;
  } else if (!of_entry.empty()) {
    rules["additionalProperties"] = rules_of_type(setting);
    add_keys(declared, of_entry, rules["additionalProperties"]);
  } else if (setting.type == Type::Section) {
    add_keys(declared, declared.inside(key), rules);
  }
  if (setting.schema != nullptr) rules.merge_patch(Json::parse(setting.schema));
  return rules;
}

TEST(GeneratedFilesTest, SchemaIsCurrent) {
  const Declarations declared;
  Json schema = Json::parse(kFrame);
  add_keys(declared, declared.inside(""), schema);
  golden::expect_file("packaging/schema/skep.yaml.json", schema.dump(2) + "\n");
}

}  // namespace skep::coordinator::generated_schema_test
