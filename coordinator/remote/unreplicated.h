// Streams the transactions that a former primary never replicated from a member to a local file.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/nodes/machine.h"
#include "protocol/mariadb/gtid.h"

namespace skep::coordinator {

/// Writes what the member on `machine` has after `replicated` to `path`, as the text that
/// `mariadb-binlog --verbose` prints. Returns the number of transactions.
///
/// The file has mode 0600, appears only once it is complete, and never replaces another. Fails with
/// Reason::BinlogGap if the member's binlogs do not reach back that far.
Result<std::uint64_t> fetch_unreplicated(const ClusterContext& context, const Machine& machine,
                                         const protocol::Gtid& replicated, const std::string& path);

/// Like fetch_unreplicated(), with `argv` in place of the ssh command.
Result<std::uint64_t> save_unreplicated(const std::vector<std::string>& argv,
                                        const Machine& machine, const std::string& path);

}  // namespace skep::coordinator
