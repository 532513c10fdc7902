// What Skep knows about MariaDB's options and Galera's provider options. The table is rules.def.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace skep::options {

/// What happens to an option that has none of its rule's safe values.
enum class Treatment : std::uint8_t {
  Accept,
  Warn,      // Accepted with a warning.
  Refuse,    // It would break replication or the cluster.
  Managed,   // It belongs to Skep: refused in skep.yaml, and ignored in an option file.
  Fixed,     // Accepted for a new cluster. It cannot change once data exists.
  FileName,  // The file is placed in the data directory, where it survives the container.
  Obsolete,  // Ignored with a warning, since MariaDB might not start with it.
};

enum class Scope : std::uint8_t { Server, Provider };

struct Rule {
  Scope scope = Scope::Server;
  Treatment treatment = Treatment::Accept;
  std::string name;  // A final '*' matches any ending.
  /// Except for Treatment::Warn, these are equivalent to not setting the option.
  std::vector<std::string> safe_values;
  std::string_view reason;  // A clause that explains the treatment to the operator.

  bool is_safe(std::string_view value) const;
};

const std::vector<Rule>& all_rules();

/// Returns the first rule that matches a normalized name, or null.
const Rule* find_rule(Scope scope, std::string_view name);

/// A change to an option with Treatment::Fixed. An option that is not set has its default value.
struct FixedChange {
  std::string name;
  std::string from;
  std::string to;
  std::string_view reason;
};

/// Compares two results of resolve().
std::vector<FixedChange> fixed_changes(const std::vector<std::string>& from,
                                       const std::vector<std::string>& to);

}  // namespace skep::options
