// Night: the service watches, and nobody runs a command.
//
// Where the cluster stood in the evening, its operator comes back only once the faults have healed
// and all is called well again, or for what only a person may do.  So whatever else the service
// does not mend by itself is a history that does not converge.

#pragma once

#include <optional>

#include "tests/sim/coordinator_process.h"
#include "tests/sim/environment.h"

namespace skep::sim {

class UnattendedPeriod {
 public:
  UnattendedPeriod(Environment& env, CoordinatorProcess& coordinator)
      : env_(env), coordinator_(coordinator) {}

  /// After a command, however that ended.
  void start();
  /// Asked every few seconds: starts the service again where it died, as systemd does, and stops it
  /// in the morning.  `burdened`: somebody has done to a host what only a person can undo.
  bool poll(bool has_quirks);

 private:
  bool is_over();

  Environment& env_;
  CoordinatorProcess& coordinator_;
  std::optional<Tick> until_;  // at least; nothing: it is day
  bool must_self_heal_ = false;         // the service alone has to bring all back
};

}  // namespace skep::sim
