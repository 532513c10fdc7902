// The configuration of MariaDB's programs in a job's container.

#pragma once

#include <string>
#include <vector>

#include "common/units.h"

namespace skep::backup {

/// What a job's programs may use. The defaults suffice for clients and for taking a backup.
struct ScratchSizes {
  Bytes buffer_pool = mib(128);
  Bytes redo_log = mib(64);
  unsigned threads = 1;
  bool operator==(const ScratchSizes&) const = default;
};

/// Returns the sizes for restoring `data` and replaying `binlogs` on it. The member beside the job
/// keeps half of the `available` memory.
ScratchSizes restore_sizes(Bytes data, Bytes binlogs, Bytes available, unsigned cores);

/// Returns the option file of a server that has no network, runs no events and writes no
/// binlog. `member` has the member's options, one NAME=VALUE each. Only those are taken over that
/// affect how data is stored or what a schema change does.
std::string scratch_option_file(const std::vector<std::string>& member,
                                const ScratchSizes& sizes = {});

/// Returns the value of TZ that makes the time zone SYSTEM the same as on the member.
std::string scratch_time_zone(const std::vector<std::string>& member);

}  // namespace skep::backup
