// Prevents an SST in plain text (galera.md 12.2), between release series of MariaDB (11.2), or onto
// data that is known to differ from the cluster's.
//
// The start program is also mounted in place of each SST script, where MariaDB finds it before the
// real one. A joiner adds its series to the address that it sends to the donor. A donor of another
// series then fails before the handshake, which is when the joiner would delete its data. A
// joiner that must keep its data sends a series that no donor has.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::agent::database {

/// All of MariaDB's SST methods that send data. A prefix and a method make a path.
constexpr std::string_view kSstMethods[]{"mariabackup", "rsync", "rsync_wan", "mysqldump"};
constexpr std::string_view kSstGuardPrefix = "/usr/local/sbin/wsrep_sst_";
constexpr std::string_view kSstScriptPrefix = "/usr/bin/wsrep_sst_";
/// Only a joiner's script reads the sections of the option file that have this suffix.
constexpr std::string_view kJoinerGroupSuffix = "_joiner";
/// The server's environment. It puts "/usr//bin" first unless PATH has that exact text already.
constexpr std::string_view kSstGuardEnvironment =
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr//bin:/sbin:/bin";
/// The environment variable with the release series that the container is expected to have.
constexpr std::string_view kSeriesVariable = "SKEP_SERIES";
/// The environment variable with the command of agent/cmd/db_start/sst_filter.h. The start program
/// sets it for the script.
constexpr const char* kSstFilterVariable = "SKEP_SST_FILTER";
/// Makes a joiner's script pipe what it receives through that command. The option file does not
/// name the command itself, because a container may still have a start program without it.
constexpr std::string_view kSstFilterOption = "decompressor=${SKEP_SST_FILTER:-cat}";

/// Fails unless `method` is one that Skep uses and that can be encrypted in this image.
Result<void> check_sst_method(std::string_view method, bool can_encrypt_rsync);

/// Returns the arguments for mariabackup's script, given MariaDB's and the server's own `series`.
/// Fails on a donor that is asked for an SST by a joiner of another series, or by one that was
/// called with `keeps_data`. An IST is allowed.
Result<std::vector<std::string>> guard_sst(std::vector<std::string> arguments,
                                           std::string_view series, bool keeps_data = false);

}  // namespace skep::agent::database
