// Access to packaging/schema/skep.yaml.json, for the tests that compare it with the parser.

#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validator.hpp>
#include <vector>

#include "common/json.h"
#include "common/strings.h"
#include "tests/support/golden.h"

namespace skep::coordinator::editor_schema {

/// A place in skep.yaml.
struct Key {
  std::string name;     // As in the parser's errors: "nodes[0].role", or "" for the whole file.
  std::string pointer;  // As a JSON pointer: "/nodes/0/role".
  Json rules;           // Its schema, with references resolved.
};

class EditorSchema {
 public:
  EditorSchema() {
    const Json root = Json::parse(golden::read(SOURCE_ROOT "/packaging/schema/skep.yaml.json"));
    valijson::SchemaParser().populateSchema(Adapter(root), schema_);
    add_keys(root, {"", "", root});
  }

  /// Returns all keys except those inside engine.settings. The first is the whole file.
  const std::vector<Key>& keys() const { return keys_; }

  /// Returns one line for each violation, or "" if `document` is valid.
  std::string violations(const Json& document) {
    valijson::ValidationResults results;
    validator_.validate(schema_, Adapter(document), &results);
    std::string text;
    for (const auto& error : results)
      text += join(error.context, "") + ": " + error.description + "\n";
    return text;
  }

 private:
  using Adapter = valijson::adapters::NlohmannJsonAdapter;

  void add_keys(const Json& root, Key key) {
    while (key.rules.contains("$ref")) {
      const Json::json_pointer target(json_string(key.rules, "$ref").substr(1));
      key.rules.erase("$ref");
      key.rules.update(root.at(target));
    }
    keys_.push_back(key);
    if (key.name == "engine.settings") return;
    const auto add_child = [&](const std::string& name, const Json& rules) {
      add_keys(root, {trim(key.name + "." + name, "."), key.pointer + "/" + name, rules});
    };
    for (const auto& item : json_object(key.rules, "properties").items())
      add_child(item.key(), item.value());
    // This name is valid for a user, a database and a registry.
    const Json& entry = json_at(key.rules, "additionalProperties");
    if (entry.contains("properties")) add_child("localhost", entry);
    if (key.name == "nodes") add_keys(root, {"nodes[0]", "/nodes/0", key.rules.at("items")});
  }

  valijson::Schema schema_;
  valijson::Validator validator_{valijson::Validator::kStrongTypes};
  std::vector<Key> keys_;
};

}  // namespace skep::coordinator::editor_schema
