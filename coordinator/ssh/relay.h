// An SSH tunnel for an agent that cannot dial the coordinator.
//
// On the node, `skep-agent relay` connects its stdin and stdout to the Unix socket that the agent
// dials. On this side, ssh's stdin and stdout are connected to the router (the ZeroMQ socket on
// which the coordinator accepts agents), so the coordinator copies no data itself.

#pragma once

#include <sys/types.h>

#include <string>

#include "common/descriptor.h"
#include "common/result.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

class Relay {
 public:
  /// Connects to the router at `endpoint` ("tcp://ADDRESS:PORT" or "ipc://PATH") and starts ssh
  /// without waiting for the login. `state` is the directory with the pinned host keys. On the
  /// node, the relay of the highest `term` displaces the others.
  static Result<Relay> open(const std::string& state, const Machine& machine,
                            const std::string& endpoint, Term term);

  Relay(Relay&& other) noexcept { *this = std::move(other); }
  Relay& operator=(Relay&& other) noexcept {
    std::swap(process_, other.process_);
    std::swap(errors_, other.errors_);
    std::swap(machine_, other.machine_);
    return *this;
  }
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;
  /// Kills ssh, which also stops the relay on the node.
  ~Relay();

  /// Returns false once ssh has exited. The owner should then open a new relay, with backoff.
  bool is_running();
  /// Returns what ssh has said about the connection before it exited, or "".
  std::string failure() const;

 private:
  Relay() = default;
  pid_t process_ = -1;
  Descriptor errors_;  // ssh's stderr.
  Machine machine_;
};

}  // namespace skep::coordinator
