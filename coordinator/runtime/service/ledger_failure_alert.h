// WithoutLedger: the alert of a service whose ledger, which has what was told, does not open.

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
  /// `file`, beside the ledger, has what was heard, so that a service that starts again does not
  /// repeat it.  `messenger` outlives this.
  LedgerFailureAlert(std::string cluster, std::string file, AlertDispatcher& dispatcher);

  /// To be called often for as long as it lasts, with nobody_watches().
  void report(const Problem& problem, Now now);

  /// It opened: what was told is on record there, and its end is told as any other.
  Result<void> move_to_ledger(Ledger& ledger);
  /// The service ends before that: the next one tells what nobody was reached for.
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
