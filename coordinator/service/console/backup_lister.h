// Keeps the console's list of backups current. A status has only a summary of the repository.

#pragma once

#include <atomic>
#include <future>
#include <optional>

#include "coordinator/api/console/feed.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "protocol/backup/list.h"

namespace skep::coordinator {

class BackupLister {
 public:
  ~BackupLister() { cancel_ = true; }

  /// Publishes `backups` if a call has finished. Calls the backup node over SSH if the console is
  /// in use and the backups have changed. Never blocks.
  void update(const ClusterContext& context, const View& view, ConsoleFeed& feed, Tick now);

 private:
  std::optional<protocol::RepositorySummary> listed_;  // As of the last call, unless that failed.
  Tick retry_at_{};
  std::atomic<bool> cancel_ = false;
  std::future<Result<protocol::BackupList>> call_;  // Last, because its destructor waits.
};

}  // namespace skep::coordinator
