// The options of the binary log, whether the operator or `backup` turns it on.

#pragma once

#include <vector>

#include "common/units.h"
#include "protocol/options/option.h"

namespace skep::options {

/// Adds to `server` the options that the binlog archive needs, and replaces those that conflict.
/// A conflict is an error in skep.yaml, and a warning in an option file. `limit` is the total size
/// of a member's logs.
void require_archivable_log(Bytes limit, std::vector<Option>& server,
                            std::vector<Finding>& findings);

/// If `server` has log_bin, gives the log a stable name, all members' writes and an expiry.
void complete_binary_log(std::vector<Option>& server);

}  // namespace skep::options
