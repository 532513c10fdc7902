// If backup.prune is set, prunes the backup repository on schedule, and repairs it after damage.

#pragma once

#include <atomic>
#include <future>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class ScheduledPruner {
 public:
  /// Cancels a running job, which is safe at any point.
  ~ScheduledPruner() { cancel_ = true; }

  /// Starts a job on another thread if one is due and the nodes run none. Never blocks.
  void update(const ClusterContext& context, const Facts& facts, const View& view, Now now);

 private:
  Tick check_at_{};
  std::atomic<bool> cancel_ = false;
  std::future<void> job_;  // Last, because its destructor waits.
};

}  // namespace skep::coordinator
