// The state directory (.skep, next to skep.yaml) and the ledger inside it, the SQLite database in
// which the coordinator records what it knows about the cluster.

#pragma once

#include <memory>
#include <string>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

struct StateFile;

/// Returns the absolute path of the copy of skep.yaml that the last `up` or `recover` saved.
std::string applied_config_path(const ClusterContext& context);

/// Returns where `skep serve --install` copies the SSH key of `node` inside the state directory
/// `directory`. The service runs as its own user and cannot read the original.
std::string copied_key_path(const std::string& directory, const NodeId& node);

/// `skep serve --install` moves the state directory and leaves a link in its place. Returns true if
/// that command was interrupted after it renamed the directory and before it created the link.
bool is_half_moved(const ClusterContext& context);

/// Creates the directory with mode 0700 unless it exists. Fails with Reason::InstallInterrupted if
/// it is half moved, because an empty directory would start a second cluster.
Result<void> create_state_directory(const ClusterContext& context);

/// Fails with Reason::RootRequired if this user cannot read the directory, usually because the
/// service owns it. Members of the group skep may only use the control socket.
Result<void> check_state_access(const ClusterContext& context);

/// Returns true unless the ledger file is known not to exist.
bool has_ledger(const ClusterContext& context);

/// Fails with Reason::ClusterMismatch if `ledger` belongs to a cluster that is not called `name`.
Result<void> check_cluster_name(const Ledger& ledger, const std::string& name);

/// Fails with Reason::ClusterMismatch if skep.yaml describes another cluster than `state`.
Result<void> check_same_cluster(const ClusterContext& context, const StateFile& state);

/// Opens the ledger, and creates it for a new cluster. Fails with Reason::LedgerLost if a ledger
/// once existed but is now missing, with Reason::NotPromoted on a standby that has none, and with
/// the errors of the checks above.
Result<std::unique_ptr<Ledger>> open_ledger(const ClusterContext& context);

/// Like open_ledger(), but returns an empty in-memory ledger instead of creating a file.
Result<std::unique_ptr<Ledger>> open_ledger_or_empty(const ClusterContext& context);

/// Like open_ledger_or_empty(), for commands, which only read.
Result<std::unique_ptr<const Ledger>> read_ledger(const ClusterContext& context);

/// Returns whether this is a standby's directory, even if that has taken over, until its promotion.
bool is_standby(const ClusterContext& context);

/// Returns whether the service has replaced the machine `name`, and keeps it for the operator.
bool is_kept_machine(const ClusterContext& context, const std::string& name);

/// Creates the ledger if necessary. Machines are labeled with the cluster ID, and `skep local
/// start` may create one before the first `up`.
Result<ClusterId> ensure_cluster_id(const ClusterContext& context);

}  // namespace skep::coordinator
