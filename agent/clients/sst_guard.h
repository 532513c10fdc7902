// Prevents an SST between different release series of MariaDB (galera.md 11.2).
//
// The start program is also mounted at kSstGuardPath, where MariaDB finds it before the real SST
// script. A joiner adds its series to the address that it sends to the donor. A donor of another
// series then fails before the handshake, which is when the joiner would delete its data.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::agent::database {

constexpr std::string_view kSstGuardPath = "/usr/local/sbin/wsrep_sst_mariabackup";
constexpr std::string_view kSstScriptPath = "/usr/bin/wsrep_sst_mariabackup";
/// The server's environment. It puts "/usr//bin" first unless PATH has that exact text already.
constexpr std::string_view kSstGuardEnvironment =
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr//bin:/sbin:/bin";
/// The environment variable with the release series that the container is expected to have.
constexpr std::string_view kSeriesVariable = "SKEP_SERIES";

/// Returns the arguments for the real script, given MariaDB's and the server's own `series`. Fails
/// on a donor that is asked for an SST by a joiner of another series. An IST is always allowed.
Result<std::vector<std::string>> guard_sst(std::vector<std::string> arguments,
                                           std::string_view series);

}  // namespace skep::agent::database
