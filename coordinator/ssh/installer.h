// Installer: brings /opt/skep onto a reachable machine over the system's ssh and starts the agent.

#pragma once

#include "common/result.h"
#include "coordinator/model/enrollment.h"
#include "coordinator/model/machine.h"

namespace skep::coordinator {

class Installer {
 public:
  virtual ~Installer() = default;

  /// True once an SSH handshake with the pinned host key succeeds.  Code::Refused: wrong host key.
  virtual Result<void> check_reachable(const Machine& machine) = 0;

  /// Idempotent, and quick where the same build already runs.  Code::Refused:
  /// the host belongs to another ledger.  At most 120 s a command.
  virtual Result<EnrollmentResult> install(const Machine& machine, const AgentEnrollment& enrollment) = 0;

  /// Nobody waits any more: an upload under way is given up.
  virtual void cancel() {}
};

}  // namespace skep::coordinator
