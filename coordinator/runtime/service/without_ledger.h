// WithoutLedger: the alert of a service whose ledger, which has what was told, does not open.

#pragma once

#include <map>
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
  std::map<std::string, std::string> told_;  // facts of the ledger to be
  bool kept_;                                // in the file
  Alerts alerts_;
};

}  // namespace skep::coordinator
