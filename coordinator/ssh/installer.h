// The interface for installing and starting the agent on a machine. Its methods block.

#pragma once

#include "common/result.h"
#include "coordinator/model/enrollment.h"
#include "coordinator/model/machine.h"

namespace skep::coordinator {

class Installer {
 public:
  virtual ~Installer() = default;

  /// Succeeds if a command can be run as root over SSH. Fails with Code::Refused for a wrong host
  /// key or a rejected login, and with Code::Unavailable if the machine does not respond.
  virtual Result<void> check_reachable(const Machine& machine) = 0;

  /// Installs /opt/skep, enrolls the agent (tells it its cluster and coordinator, and obtains its
  /// public key) and starts it. Idempotent, and fast if the same build is already running. Fails
  /// with Reason::WrongCluster if the host belongs to another cluster.
  virtual Result<EnrollmentResult> install(const Machine& machine,
                                           const AgentEnrollment& enrollment) = 0;

  /// Aborts uploads in progress. May be called from another thread.
  virtual void cancel() {}
};

}  // namespace skep::coordinator
