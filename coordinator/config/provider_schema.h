// The part of skep.yaml that a provider defines. providers/registry.h supplies the implementations.

#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/config/readers.h"
#include "coordinator/config/section.h"
#include "coordinator/options/my_cnf.h"

namespace skep::coordinator::config {

/// A provider's share of what `skep init` writes and prints.
struct Starter {
  std::string text;         // The keys `provider` and `nodes`, commented as starter.cc describes.
  std::string edit_hint{};  // What the operator must fill in first, as a sentence, if anything.
  /// Values for keys outside the provider's section, by key. See Setting::initial.
  std::map<std::string, std::string> initial{};
};

class ProviderSchema {
 public:
  virtual ~ProviderSchema() = default;

  /// Returns the value of `provider` that selects this provider.
  virtual std::string name() const = 0;
  virtual ProviderCapabilities capabilities() const = 0;
  virtual Starter starter() const = 0;

  /// Returns the declarations of the provider's section, bound to `config`.
  virtual Settings settings(Config& /*config*/) const { return {}; }

  /// Reads the provider's section from `top`, the file's root, into Config::provider_settings.
  virtual void read_section(Section& /*top*/, Config& /*config*/, Subnets& /*subnets*/) const {}
  /// Reads the provider's keys in one entry of `nodes`. `entry` is empty if that is only a name.
  virtual void read_node(Section& /*entry*/, const Config& /*config*/, NodeConfig& /*node*/) const {
  }
  /// Returns the name of a configured operating system that lacks btrfs, or "" if none is known to.
  virtual std::string os_without_btrfs(const Config& /*config*/) const { return ""; }
  /// Reports missing and conflicting settings, and fills in defaults. Runs after all readers.
  virtual void finish(Diagnostics& /*errors*/, Config& /*config*/,
                      const Subnets& /*subnets*/) const {}

  /// Returns the members of Config::provider_settings that are file paths, to make them absolute.
  virtual std::vector<std::string*> paths(Config& /*config*/) const { return {}; }
};

/// Parses and validates `text`, collecting all errors. `path` is stored in the result but not read.
/// The first of `providers` is the default. galera.config_file is read from `files`, if set.
ParsedConfig parse(const std::string& path, const std::string& text,
                   std::span<const ProviderSchema* const> providers,
                   const options::FileSource& files);

/// Returns a Config with the default of every setting, and one entry named "app" in each map of
/// entries. The starter and the documentation bind the declarations to it.
Config sample_config(const ProviderSchema& provider);

/// Returns the commented skep.yaml that `skep init` writes.
std::string starter_config(const ProviderSchema& provider, const std::string& cluster);

}  // namespace skep::coordinator::config
