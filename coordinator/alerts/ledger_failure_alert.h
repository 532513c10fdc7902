// Alerts the operator that the cluster is not monitored because `skep serve` cannot open the ledger
// (its database). Other alerts are recorded in the ledger, so this one needs a file of its own.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"
#include "coordinator/alerts/alert_dispatcher.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

class LedgerFailureAlert {
 public:
  /// `file` records a delivered alert, so that a restarted service does not repeat it. `dispatcher`
  /// must outlive this object.
  LedgerFailureAlert(std::string cluster, std::string file, AlertDispatcher& dispatcher);

  /// Sends the alert when it is due. Call repeatedly with the result of not_monitored_problem(),
  /// for as long as the ledger cannot be opened.
  void report(const Problem& problem, Now now);
  /// Returns the alert once it has fired.
  std::vector<Alert> firing() const { return alerts_.firing(); }

  /// Call once the ledger has opened. Records the alert there, so that it resolves like any other.
  Result<void> move_to_ledger(Ledger& ledger);
  /// Call if the service exits before the ledger has opened. If the alert was not delivered, it is
  /// sent again after the service restarts.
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
