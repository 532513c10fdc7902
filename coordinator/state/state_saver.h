// Saves the coordinator's state to the backup repository whenever it has changed.

#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/view.h"
#include "protocol/backup/state.h"

namespace skep::coordinator {

/// Does nothing without backups or a sealing key (sealing.h). A failure is logged, and the next
/// check or the next command tries again.
class StateSaver {
 public:
  /// Hands `state` to `node`, which uploads it. Runs on another thread until `cancel` is set.
  using Deliver = std::function<Result<void>(
      const NodeConfig& node, const protocol::SealedState& state, const std::atomic<bool>& cancel)>;

  /// `directory` is the state directory. The references must outlive the saver.
  StateSaver(const Config& config, std::string directory, const Ledger& ledger, Deliver deliver);
  StateSaver(const StateSaver&) = delete;
  StateSaver& operator=(const StateSaver&) = delete;
  ~StateSaver() { cancel_ = true; }

  /// Call this with each view of a run. It checks for changes now and then, and does not wait.
  void observe(const View& view, Now now);

  /// Call this with the last view. It waits a few seconds at most for the final state's delivery.
  void finish(const View& view, Now now);

 private:
  /// Returns false if a delivery is still running after `timeout`.
  bool await_delivery(Duration timeout);
  Result<void> deliver_if_changed(const View& view, Utc now);

  const Config& config_;
  std::string directory_;
  const Ledger& ledger_;
  Deliver deliver_;
  std::optional<Tick> checked_at_;
  std::atomic<bool> cancel_ = false;
  std::future<Result<void>> delivery_;  // Last, so that its thread is joined first.
};

}  // namespace skep::coordinator
