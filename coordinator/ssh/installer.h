// The interface for installing the agent and the images on a machine. Its methods block.

#pragma once

#include "common/result.h"
#include "coordinator/model/nodes/check_target.h"
#include "coordinator/model/nodes/enrollment.h"
#include "coordinator/model/nodes/machine.h"
#include "protocol/report/check_result.h"
#include "protocol/spec/image_sources.h"

namespace skep::coordinator {

class Installer {
 public:
  virtual ~Installer() = default;

  /// Succeeds if a command can be run as root over SSH. Fails with Code::Refused for a wrong host
  /// key or a rejected login, and with Code::Unavailable if the machine does not respond.
  virtual Result<void> check_reachable(const Machine& machine) = 0;

  /// Runs the host checks on `targets`, which may be empty. Changes nothing.
  virtual protocol::CheckResults inspect(const std::vector<CheckTarget>& /*targets*/) { return {}; }

  /// Installs /opt/skep, enrolls the agent (tells it its cluster and coordinator, and obtains its
  /// public key) and starts it. Idempotent, and fast if the same build is already running. Fails
  /// with Reason::WrongCluster if the host belongs to another cluster.
  virtual Result<EnrollmentResult> install(const Machine& machine,
                                           const AgentEnrollment& enrollment) = 0;

  /// Copies those of `archives` that the machine lacks, and then removes its other archives.
  /// Returns the names of the copied images. Fails with Code::Refused if an archive here is
  /// unusable.
  virtual Result<std::vector<std::string>> deliver_images(
      const Machine& machine, const std::vector<protocol::ImageArchive>& archives) = 0;

  /// Aborts uploads in progress. May be called from another thread.
  virtual void cancel() {}
};

}  // namespace skep::coordinator
