// Section: one map of the YAML, read key by key into a struct; what is wrong is collected, never
// thrown.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ipv4.h"
#include "common/units.h"
#include "coordinator/config/config.h"
#include "coordinator/config/tree.h"

namespace skep::coordinator::config {

/// All that was found wrong so far.
class Diagnostics {
 public:
  void add(Location location, std::string key, std::string message) {
    list_.push_back({location.line, location.column, std::move(key), std::move(message)});
  }
  /// In the order of the file.
  std::vector<Diagnostic> sorted() const;

 private:
  std::vector<Diagnostic> list_;
};

/// Each reader leaves its target as it was where the key is missing or wrong.
class Section {
 public:
  /// `tree` may be empty: then nothing is there.  Anything but a map is a fault.
  Section(Diagnostics& errors, const Tree& tree, std::string path);

  /// The value of a key; null where it is not there.  From then on the key is known.
  const Tree* find(const std::string& key);
  Section section(const std::string& key);

  void read_string(const std::string& key, std::string& out);
  void read_bool(const std::string& key, bool& out);
  void read_number(const std::string& key, std::uint64_t min, std::uint64_t max,
              const std::function<void(std::uint64_t)>& set);
  void read_bytes(const std::string& key, Bytes min, Bytes& out);
  void read_strings(const std::string& key, std::vector<std::string>& out);
  /// One of `words`; gives its number.
  void read_choice(const std::string& key, const std::vector<std::string>& choices,
              const std::function<void(std::size_t)>& set);

  /// A plain value as text; a list or a map is a fault.  `key` is its whole path.
  bool read_scalar(const Tree& value, const std::string& key, std::string& out);
  void add_error(const Tree& value, const std::string& key, std::string message) {
    errors_.add(value.location, full_key(key), std::move(message));
  }
  Diagnostics& errors() { return errors_; }
  std::string full_key(const std::string& key) const;

  /// What was not asked for is unknown: call it last.
  void report_unknown_keys();

 private:
  Diagnostics& errors_;
  const Tree& tree_;
  std::string path_;
  std::vector<std::string> known_keys_;
};

}  // namespace skep::coordinator::config
