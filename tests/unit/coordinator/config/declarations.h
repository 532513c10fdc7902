// The declarations of all keys of skep.yaml, for the tests that generate files from them.

#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <nlohmann/json.hpp>
#include <string>

#include "common/json.h"
#include "coordinator/config/settings/tables.h"
#include "coordinator/config/tree.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator::declarations {

/// The settings of every provider and all others, bound to their defaults.
class Declarations {
 public:
  Declarations() {
    settings_ =
        config::all_settings(samples_.emplace_back(sample_config(*provider_types().front())));
    for (const ProviderType* provider : provider_types())
      config::append(settings_,
                     provider->settings(samples_.emplace_back(sample_config(*provider))));

    config::Setting& choice = *std::ranges::find_if(
        settings_, [](const config::Setting& each) { return each.key == std::string("provider"); });
    provider_description_ = choice.description;
    for (const ProviderType* provider : provider_types()) {
      provider_names_.push_back(provider->name());
      choice.choices.at(provider_names_.size() - 1) = provider_names_.back().c_str();
      provider_description_ += " `" + provider->name() + "`: " + provider->summary() + ".";
    }
    choice.type = config::Type::Choice;
    choice.description = provider_description_.c_str();
  }
  Declarations(const Declarations&) = delete;

  const config::Settings& all() const { return settings_; }

  /// Returns the settings directly inside the map `key`, which is "" for the whole file.
  config::Settings inside(const std::string& key) const {
    config::Settings found = settings_;
    std::erase_if(found, [&](const auto& each) { return config::parent_key(each.key) != key; });
    return found;
  }

 private:
  // The settings point into these.
  std::deque<Config> samples_;
  std::deque<std::string> provider_names_;
  std::string provider_description_;

  config::Settings settings_;
};

/// Gives numbers and booleans their type, as an editor does for unquoted values.
inline Json typed(const config::Tree& tree) {
  using Kind = config::Tree::Kind;
  if (tree.empty()) return nullptr;
  if (tree.kind == Kind::Scalar) return parse_json(tree.text).value_or(Json(tree.text));
  Json json = tree.kind == Kind::List ? Json::array() : Json::object();
  for (const config::Tree& item : tree.items) json.push_back(typed(item));
  for (const config::Entry& entry : tree.entries) json[entry.key] = typed(entry.value);
  return json;
}

inline Json read_yaml(const std::string& text) {
  const config::ParsedTree parsed = config::parse_tree(text);
  EXPECT_TRUE(parsed.errors.empty()) << text;
  return typed(parsed.tree);
}

/// Converts a default or an example. Unlike read_yaml(), it keeps "10.10" a string.
inline Json read_value(const std::string& text) {
  return text.starts_with('"') ? Json::parse(text) : read_yaml(text);
}

}  // namespace skep::coordinator::declarations
