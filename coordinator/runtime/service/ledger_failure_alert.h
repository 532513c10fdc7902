// Sends the NotMonitored alert while the ledger, which normally records alerts, cannot be opened.

#pragma once

#include <string>

#include "common/result.h"
#include "common/time.h"
#include "coordinator/model/ledger.h"
#include "coordinator/runtime/service/alert_dispatcher.h"
#include "coordinator/runtime/service/alerts.h"

namespace skep::coordinator {

class LedgerFailureAlert {
 public:
  /// `file` records a delivered alert, so that a restarted service does not repeat it. `dispatcher`
  /// must outlive this object.
  LedgerFailureAlert(std::string cluster, std::string file, AlertDispatcher& dispatcher);

  /// Call repeatedly with not_monitored_problem() for as long as the failure lasts.
  void report(const Problem& problem, Now now);

  /// Call once the ledger has opened. Records the alert there, so that it resolves like any other.
  Result<void> move_to_ledger(Ledger& ledger);
  /// Call if the service exits first. The next service repeats an alert that was not delivered.
  Result<void> stop();

 private:
  void save_if_delivered();

  const std::string cluster_;
  const std::string file_;
  AlertDispatcher& dispatcher_;
  FactUpdates facts_;  // To be written to the ledger once it opens.
  bool saved_;         // `file_` has been written.
  AlertTracker alerts_;
};

}  // namespace skep::coordinator
