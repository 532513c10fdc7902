// WithoutLedger: the alert of a service whose ledger, which has what was told, does not open.

#pragma once

#include <string>

#include "common/result.h"
#include "common/time.h"
#include "coordinator/model/ledger.h"
#include "coordinator/runtime/service/alert_dispatcher.h"
#include "coordinator/runtime/service/alerts.h"

namespace skep::coordinator {

class WithoutLedger {
 public:
  /// `file`, beside the ledger, has what was heard, so that a service that starts again does not
  /// repeat it.  `messenger` outlives this.
  WithoutLedger(std::string cluster, std::string file, Messenger& messenger);

  /// To be called often for as long as it lasts, with nobody_watches().
  void tell(const Concern& concern, Now now);

  /// It opened: what was told is on record there, and its end is told as any other.
  Result<void> hand_over(Ledger& ledger);
  /// The service ends before that: the next one tells what nobody was reached for.
  Result<void> stop();

 private:
  void keep_told();

  const std::string cluster_;
  const std::string file_;
  Messenger& messenger_;
  FactUpdates told_;  // To be written to the ledger once it opens.
  bool kept_;         // `file_` has been written.
  Alerts alerts_;
};

}  // namespace skep::coordinator
