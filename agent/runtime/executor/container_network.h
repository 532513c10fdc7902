// Makes connections from a container's network, because the host is not on the overlay.

#pragma once

#include <sys/types.h>

#include <functional>
#include <string>

#include "agent/runtime/executor/docker.h"
#include "common/descriptor.h"

namespace skep::agent::executor {

class ContainerNetwork {
 public:
  /// `docker` must outlive this object.
  explicit ContainerNetwork(Docker& docker) : docker_(docker) {}

  /// Calls `action` with this thread in the network namespace of `container`, or unchanged if that
  /// is empty. Fails with Code::Unavailable if the container is not running. Docker is asked only
  /// once for each start of the container, so this keeps working while Docker hangs.
  EffectResult run(const std::string& container, const std::function<EffectResult()>& action);

 private:
  Result<Descriptor> open_namespace(const std::string& container);

  Docker& docker_;
  /// The namespace that was used last. An open descriptor would keep it alive without its
  /// container.
  std::string container_;
  std::string path_;  // "/proc/PID/ns/net"
  ino_t inode_ = 0;   // Detects a reused PID.
};

}  // namespace skep::agent::executor
