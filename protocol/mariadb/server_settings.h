// What the coordinator and the agent must agree on about MariaDB's settings: which changes need a
// restart, and how release series compare.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/spec/galera.h"

namespace skep::protocol {

/// The default wsrep_mode. The first flag rejects DDL on tables that are not InnoDB. The second
/// rejects writes to them, and writes in a session that has turned wsrep_on off.
inline constexpr std::string_view kStrictWsrepMode = "STRICT_REPLICATION,DISALLOW_LOCAL_GTID";

/// With GaleraSpec::converts_tables, such tables can be created, but not written.
inline constexpr std::string_view kConvertingWsrepMode = "DISALLOW_LOCAL_GTID";

/// In GaleraSpec::settings this option has the form A=1;B=2, and is merged with Skep's own value.
inline constexpr std::string_view kProviderOptions = "wsrep_provider_options";

/// Returns the value in the last of `lines` that has the form NAME=VALUE or loose_NAME=VALUE.
std::optional<std::string> option_value(const std::vector<std::string>& lines,
                                        std::string_view name);

/// Returns the provider options among `settings` that decide when a node is dropped, as NAME=VALUE.
/// Arbitrators need them too.
std::vector<std::string> membership_timers(const std::vector<std::string>& settings);

/// Parses a number that may have one of the suffixes of option files, such as "64M".
std::optional<std::uint64_t> parse_option_size(std::string_view text);

ServerSettings server_settings(const GaleraSpec& galera);
void set_server_settings(GaleraSpec& galera, const ServerSettings& server);

/// The operands of `SET GLOBAL variable=value`.
struct Assignment {
  std::string variable;
  std::string value;  // An SQL literal.
  bool operator==(const Assignment&) const = default;
};

/// Translates a line of an option file, such as "tmp-table-size=64M". Returns nullopt unless the
/// variable is in dynamic_variables.def and the value needs no escaping in either syntax.
std::optional<Assignment> online_assignment(std::string_view option);

/// Returns whether the two differ in more than options that have an online_assignment().
bool needs_restart(ServerSettings from, ServerSettings to);

/// Returns the release series with which `version` starts: "11.8" for "11.8.3-MariaDB". Returns ""
/// if it does not start with one.
std::string series_of_version(std::string_view version);

/// Returns "10.11" for "r:5000/skep/mariadb:10.11-2", or "" if the tag names no release series.
std::string series_of_image(std::string_view image);

/// Returns the release series in the output of `mariadbd --version` or `--help`, or "".
std::string series_of_binary(std::string_view output);

/// Compares numerically: 10.6 is older than 10.11.
bool is_older_series(std::string_view series, std::string_view other);

}  // namespace skep::protocol
