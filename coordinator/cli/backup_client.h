// Reads the backup repository and runs backup jobs for a command. It needs no coordinator and no
// lock, but it does need the SSH keys in the state directory.

#pragma once

#include <vector>

#include "coordinator/backup/program.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/model/view/view.h"
#include "protocol/backup/job.h"
#include "protocol/backup/status.h"

namespace skep::coordinator {

class BackupClient {
 public:
  /// Finds the nodes that run the backup service. There may be none. The arguments must outlive the
  /// client. Fails with Reason::NoBackups or RootRequired.
  static Result<BackupClient> connect(const Invocation& invocation, const ClusterContext& context);

  bool has_nodes() const { return !nodes_.empty(); }
  /// Returns the node that does the work. Requires has_nodes().
  const NodeId& node() const { return nodes_.front().machine.node; }

  /// Uses the node `name`. Fails with Reason::NoBackupNode if it does not run the service.
  Result<void> select(const std::string& name);

  /// Uses another node than the writer, if one can take a backup and the writer is not taking one.
  /// The writer is the backup node for a minute after a statement that only it has logged.
  void avoid_writer();

  /// Has a serving member archive all commits so far. Only prints a warning if that fails.
  void flush() const;

  /// Runs a call that only reads. It runs here if no node can run it.
  Result<Json> query(const BackupCall& call) const;

  /// Runs a job with progress on stderr, and assigns its ID. If an earlier command left the same
  /// job running, follows that one. Ctrl-C cancels the job. Fails with the job's error.
  /// Another thread keeps calling `may_continue`, whose error also cancels the job.
  Result<protocol::BackupJobResult> run(
      protocol::BackupJobRequest request,
      const std::function<Result<void>()>& may_continue = {}) const;

  /// Like run(), for a Prune, a Merge or a Repair. It runs on this computer if
  /// deletes_on_coordinator(), and a Repair also does if no node can run it.
  Result<protocol::BackupJobResult> run_deleting(const protocol::BackupJobRequest& request) const;

  /// Returns the kinds of job that the nodes are running.
  std::vector<protocol::BackupJobKind> running_jobs() const;

 private:
  struct Node {
    Machine machine;
    protocol::BackupStatus status;
    bool serving = false;
    bool writer = false;
    bool data_differs = false;
    bool is_undisturbed =
        false;  // It has no condition, such as a pause, and no operation needs it.
  };

  BackupClient(const Invocation& invocation, const ClusterContext& context)
      : invocation_(&invocation), context_(&context) {}

  void add_nodes(const View& view, const std::vector<Machine>& machines);
  Result<protocol::BackupJobStatus> submit(const protocol::BackupJobRequest& request) const;
  /// Starts the job unless the same one is still running, and sets `request.id`.
  Result<void> start_or_join(protocol::BackupJobRequest& request) const;
  Result<protocol::BackupJobResult> follow(const std::string& id, BackupCall call) const;

  const Invocation* invocation_;
  const ClusterContext* context_;
  std::vector<Node> nodes_;  // The most suitable one first.
};

}  // namespace skep::coordinator
