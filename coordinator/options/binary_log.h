// The options of the binary log, whether the operator or `backup` turns it on.

#pragma once

#include <string>
#include <vector>

#include "common/units.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/options/option.h"

namespace skep::options {

/// Adds to `server` the options that the binlog archive needs, and replaces those that conflict.
/// A conflict is an error in skep.yaml, and a warning in an option file. `limit` is the total size
/// of a member's logs.
void require_archivable_log(Bytes limit, std::vector<Option>& server,
                            std::vector<Finding>& findings);

/// Replaces the option for the local GTID domain of site `from` with that of site `to`.
/// require_archivable_log() adds the one of site 0.
void change_local_domain(std::vector<std::string>& lines, protocol::SiteNumber from,
                         protocol::SiteNumber to);

/// If `server` has log_bin, gives the log a stable name, all members' writes and an expiry.
void complete_binary_log(std::vector<Option>& server);

}  // namespace skep::options
