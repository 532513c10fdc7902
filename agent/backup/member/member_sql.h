// Runs SQL on the node's own member.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "common/sql.h"
#include "common/time.h"

namespace skep::backup {

/// Runs `statements` as root in a new session, and returns the rows of the last one: at most 4,096,
/// with NULL as "". `timeout` applies to each. Fails with Code::NotFound if no server listens on
/// `socket`. The message of an SQL error contains its number. Thread-safe.
Result<std::vector<SqlRow>> run_sql(const std::string& socket, std::vector<std::string> statements,
                                    Duration timeout = Duration{10'000});

}  // namespace skep::backup
