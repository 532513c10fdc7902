// A period in which only `skep serve` runs and the operator is away.
//
// If the cluster was healthy at the start, the operator usually stays away until the faults have
// ended and it is healthy again, or until Skep needs a human decision. Anything else that the
// service fails to repair therefore shows up as a convergence failure.

#pragma once

#include <optional>

#include "tests/sim/coordinator_process.h"
#include "tests/sim/environment.h"

namespace skep::sim {

class UnattendedPeriod {
 public:
  UnattendedPeriod(Environment& env, CoordinatorProcess& coordinator)
      : env_(env), coordinator_(coordinator) {}

  /// Starts the service. No command may be running.
  void start();
  /// Returns whether the period continues. Call it every few seconds: it restarts a crashed
  /// service, as systemd would, and stops it at the end. `has_quirks` means that a host needs a
  /// manual fix.
  bool poll(bool has_quirks);

 private:
  bool is_over();

  Environment& env_;
  CoordinatorProcess& coordinator_;
  std::optional<Tick> until_;    ///< The earliest end. Empty outside of a period.
  bool must_self_heal_ = false;  ///< Whether the service must repair the cluster by itself.
};

}  // namespace skep::sim
