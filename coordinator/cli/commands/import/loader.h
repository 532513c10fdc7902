// The two passes of `skep import`. See coordinator/dump/README.md.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/cli/nodes/sql_session.h"
#include "coordinator/dump/converter.h"
#include "coordinator/dump/dump_file.h"

namespace skep::coordinator {

using Connect = std::function<Result<std::unique_ptr<SqlSession>>()>;
using ImportProgress = std::function<void(const dump::ReadProgress&)>;

/// Asks a member for the tables, accounts, collations and limits of the cluster.
Result<dump::Target> read_import_target(const Connect& connect);

/// Reads the whole dump without connecting to the cluster. Fails like dump::read_dump().
Result<dump::Scan> scan_dump(const std::string& path, const dump::Target& target,
                             const ImportProgress& progress);

/// Runs the converted dump. Stops at the first error, which names the line of the dump.
Result<void> load_dump(const std::string& path, const dump::Target& target, const dump::Scan& scan,
                       const Connect& connect, const ImportProgress& progress);

/// Creates the dumped accounts. Returns the grants that were skipped because their table, column
/// or routine does not exist: servers keep such grants after the object is dropped.
Result<std::vector<std::string>> load_accounts(const dump::Scan& scan, const Connect& connect);

}  // namespace skep::coordinator
