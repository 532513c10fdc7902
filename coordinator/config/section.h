// Typed access to one YAML map, with errors collected instead of thrown.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ipv4.h"
#include "common/units.h"
#include "coordinator/config/config.h"
#include "coordinator/config/settings/setting.h"
#include "coordinator/config/tree.h"

namespace skep::coordinator::config {

/// Collects errors or warnings.
class Diagnostics {
 public:
  void add(Location location, std::string key, std::string message) {
    list_.push_back({location.line, location.column, std::move(key), std::move(message)});
  }
  void add(Diagnostic diagnostic) { list_.push_back(std::move(diagnostic)); }
  /// Returns the diagnostics in file order.
  std::vector<Diagnostic> sorted() const;

 private:
  std::vector<Diagnostic> list_;
};

/// One YAML map. Each read_* method leaves its output unchanged if the key is missing, and also
/// reports an error if the value is invalid.
class Section {
 public:
  /// `path` is the dotted key of this map, or "" for the root. Reports an error unless `tree` is a
  /// map or null. `errors` and `tree` must outlive the section.
  Section(Diagnostics& errors, const Tree& tree, std::string path);

  /// Returns the value of `key`, or null if it is missing or empty. Marks the key as known.
  const Tree* find(const std::string& key);
  Section section(const std::string& key);

  /// Reads those of `settings` that are directly in this map and have a member. `parent` is the
  /// map's key in the declarations, if that is not its path: "users.*" for "users.app".
  void read_declared(const Settings& settings, const std::string& parent = "");
  /// Reads a Choice that `settings` declare without a member. Returns the value or the default.
  std::string read_choice(const Settings& settings, const std::string& key);

  void read_string(const std::string& key, std::string& out);
  void read_bool(const std::string& key, bool& out);
  void read_strings(const std::string& key, std::vector<std::string>& out);
  /// Calls `set` with the index of the value in `choices`.
  void read_choice(const std::string& key, const std::vector<std::string>& choices,
                   const std::function<void(std::size_t)>& set);

  /// Copies a single-line scalar to `out`. For any other value, reports an error under `key`, which
  /// must be a full_key(), and returns false.
  bool read_scalar(const Tree& value, const std::string& key, std::string& out);
  void add_error(const Tree& value, const std::string& key, std::string message) {
    errors_.add(value.location, full_key(key), std::move(message));
  }
  Diagnostics& errors() { return errors_; }
  /// Returns `key` prefixed with the section's path, such as "galera.image".
  std::string full_key(const std::string& key) const;

  /// Reports every key that was never looked up. Call this last.
  void report_unknown_keys();

 private:
  void read_member(const Setting& setting);
  void read_number(const std::string& key, Range range, IntegerPointer out);
  void read_bytes(const std::string& key, Bytes min, Bytes& out);
  void read_duration(const Setting& setting, Duration& out);
  void read_image(const std::string& key, std::string& out);

  Diagnostics& errors_;
  const Tree& tree_;
  std::string path_;
  std::vector<std::string> known_keys_;
};

}  // namespace skep::coordinator::config
