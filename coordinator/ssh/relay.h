// An SSH tunnel for an agent that cannot dial the coordinator.
//
// On the node, `skep-agent relay` connects its stdin and stdout to the Unix socket that the agent
// dials. On this side, ssh's stdin and stdout are connected to the router (the ZeroMQ socket on
// which the coordinator accepts agents), so the coordinator copies no data itself.

#pragma once

#include <sys/types.h>

#include <string>

#include "common/result.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

class Relay {
 public:
  /// Connects to the router at `endpoint` ("tcp://ADDRESS:PORT" or "ipc://PATH") and starts ssh
  /// without waiting for the login. `state` is the directory with the pinned host keys.
  static Result<Relay> open(const std::string& state, const Machine& machine,
                            const std::string& endpoint);

  Relay(Relay&& other) noexcept : process_(std::exchange(other.process_, -1)) {}
  Relay& operator=(Relay&& other) noexcept {
    std::swap(process_, other.process_);
    return *this;
  }
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;
  /// Kills ssh, which also stops the relay on the node.
  ~Relay();

  /// Returns false once ssh has exited. The owner should then open a new relay, with backoff.
  bool is_running();

 private:
  explicit Relay(pid_t process) : process_(process) {}
  pid_t process_;
};

}  // namespace skep::coordinator
