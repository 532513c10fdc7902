// Runs the bundled agent in a chroot. The test acts as its coordinator and as systemd.

#pragma once

#include <poll.h>
#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "agent/runtime/enroll.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/ids.h"
#include "common/time.h"
#include "protocol/encoding/codec.h"
#include "protocol/transport/transport.h"
#include "tests/support/temp_directory.h"

namespace skep::test {

class ChrootAgent {
 public:
  /// Returns "" if the agent can run, which requires root and a built bundle.
  static std::string skip_reason();

  explicit ChrootAgent(NodeId node);
  ChrootAgent(const ChrootAgent&) = delete;
  ChrootAgent& operator=(const ChrootAgent&) = delete;
  ~ChrootAgent();

  void start();
  /// Sends `signal` to the agent and returns its waitpid() status.
  int stop_with(int signal);
  /// Sends `spec` as generation 1 of `term`, after filling in the cluster, node and peers.
  void assign(Term term, protocol::NodeSpec spec = {});

  /// Waits up to 20 s for a message of type T, skipping all others.
  template <typename T>
  std::optional<T> receive() {
    const SystemClock clock;
    const Tick deadline = clock.now().tick + Duration(20'000);
    while (clock.now().tick < deadline) {
      pollfd fd{router_->descriptor(), POLLIN, 0};
      ::poll(&fd, 1, 50);
      while (auto received = router_->receive()) {
        auto envelope = protocol::decode(received->bytes);
        if (!envelope) return std::nullopt;
        if (auto* message = std::get_if<T>(&envelope->message)) return *message;
      }
    }
    return std::nullopt;
  }
  /// Returns the agent's systemd notifications, up to the first that contains the given text.
  std::string notifications_until(const std::string& expected);

  const std::string& root() const { return directory_.path(); }
  const agent::Paths& paths() const { return paths_; }
  const ClusterId& cluster() const { return cluster_; }
  pid_t process() const { return process_; }

 private:
  TempDirectory directory_;
  agent::Paths paths_{directory_.path()};
  NodeId node_;
  ClusterId cluster_{"00c0ffee00c0ffee"};
  protocol::CurveKeys keys_ = protocol::generate_curve_keys();
  std::unique_ptr<protocol::Router> router_;
  Descriptor notify_socket_;
  pid_t process_ = -1;
};

}  // namespace skep::test
