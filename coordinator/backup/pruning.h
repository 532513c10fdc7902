// Deletes from the backup repository on the coordinator's computer, so that the nodes need only
// the right to append.
//
// Its files are in STATE/pruning, which only the owner of the state directory can enter. That is
// not part of an export, so nothing in it reaches the repository, a node or a standby.

#pragma once

#include <optional>

#include "coordinator/backup/program.h"
#include "coordinator/health/pruning.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

/// Returns whether the commands that delete run here. Without backup.prune, they use the nodes'
/// login, but still do not trust a node. A path need not be mounted here.
bool deletes_on_coordinator(const BackupConfig& backup);

/// Copies the login of backup.prune for the service. Removes the copy if that is not set, or if
/// this computer is a node. Fails like read_prune_inputs().
Result<void> copy_prune_login(const ClusterContext& context);

/// Returns the copy. Fails with Code::NotFound if there is none.
Result<protocol::RepositoryAccess> read_prune_login(const ClusterContext& context);

/// Returns nullopt unless there is a copy of the login.
std::optional<PruneHistory> read_prune_history(const ClusterContext& context);

/// Returns the warning about pruning, for a cluster that has backup.prune.
std::optional<ActiveCondition> find_prune_warning(const ClusterContext& context, Utc now);

/// Returns the settings of a job: `access`, and the cluster's identity and applied retention.
protocol::BackupSettings prune_settings(const ClusterContext& context, const Facts& facts,
                                        protocol::RepositoryAccess access);

/// Runs a Prune, a Merge or a Repair here, and records its outcome unless it was canceled. Of
/// `call`, only `on_document` and `cancel` are used. Fails with the job's error, with
/// Reason::PruneLoginOnNode, or with Reason::RepositoryLocked while another one is running here.
Result<protocol::BackupJobResult> run_job_here(const ClusterContext& context,
                                               protocol::BackupSettings settings,
                                               const protocol::BackupJobRequest& request,
                                               const BackupCall& call);

}  // namespace skep::coordinator
