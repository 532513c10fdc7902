// Keeps a current copy of the state on every node, where a standby fetches it (standby_copy.h).

#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <map>
#include <optional>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Does nothing without `watch.standby`. A failed delivery is logged, and repeated.
class StateCopier {
 public:
  using Delivery = std::function<Result<void>(const std::atomic<bool>& cancel)>;
  /// Returns the work that stores `copy` on `node`, which then runs on another thread.
  using Prepare = std::function<Result<Delivery>(const NodeId& node, const std::string& copy)>;

  /// `directory` is the state directory. The references must outlive the copier.
  StateCopier(const Config& config, std::string directory, const Ledger& ledger, Prepare prepare);
  StateCopier(const StateCopier&) = delete;
  StateCopier& operator=(const StateCopier&) = delete;
  ~StateCopier() { cancel_ = true; }

  /// Call this with each view of a run. It does not wait.
  void observe(const View& view, Now now);
  /// Call this with the last view. It waits a few seconds at most for the final state's delivery.
  void finish(const View& view, Now now);

 private:
  struct Recipient {
    std::string digest;  // Of the copy that it has, or is being sent.
    Tick retry_at;
    std::future<Result<void>> delivery;
  };
  Result<void> seal_if_changed(const std::string& cluster, Now now);
  void deliver(const View& view, Tick now);
  void collect_results(Duration timeout, Tick now);

  const Config& config_;
  std::string directory_;
  const Ledger& ledger_;
  Prepare prepare_;
  std::optional<Tick> checked_at_;
  protocol::LedgerVersion checked_version_;
  std::string digest_;
  std::string copy_;
  std::atomic<bool> cancel_ = false;
  std::map<NodeId, Recipient> recipients_;  // Last, so that its threads are joined first.
};

}  // namespace skep::coordinator
