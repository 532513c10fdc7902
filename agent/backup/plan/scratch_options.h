// The configuration of MariaDB's programs in a job's container.

#pragma once

#include <string>
#include <vector>

namespace skep::backup {

/// Returns the option file of a small server that has no network, runs no events and writes no
/// binlog. `member` has the member's options, one NAME=VALUE each. Only those are taken over that
/// affect how data is stored or what a schema change does.
std::string scratch_option_file(const std::vector<std::string>& member);

/// Returns the value of TZ that makes the time zone SYSTEM the same as on the member.
std::string scratch_time_zone(const std::vector<std::string>& member);

}  // namespace skep::backup
