// The agent's event loop. It passes events to the pure core and performs the resulting actions. Its
// thread owns all state; blocking work goes to the workers.

#pragma once

#include <poll.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "agent/core/core.h"
#include "agent/runtime/watchers/docker_events.h"
#include "agent/runtime/watchers/file_watcher.h"
#include "agent/runtime/watchers/log_follower.h"
#include "agent/runtime/watchers/streams.h"
#include "agent/runtime/watchers/unit_watcher.h"
#include "agent/runtime/watchers/view_watcher.h"
#include "agent/runtime/worker.h"
#include "common/systemd_notifier.h"
#include "common/time.h"
#include "protocol/transport/transport.h"

namespace skep::agent {

/// The loop's event sources and outputs. All of them must outlive the loop.
struct EventLoopDependencies {
  const Clock& clock;
  protocol::Dealer& dealer;
  Workers& workers;
  DockerStreams& streams;
  DockerEventWatcher& docker_events;
  LogFollower& log_follower;
  FileWatcher& file_watcher;
  UnitWatcher& unit_watcher;
  ViewWatcher& view_watcher;
  SystemdNotifier& systemd;
};

class EventLoop {
 public:
  EventLoop(Core& core, EventLoopDependencies dependencies) : core_(core), deps_(dependencies) {}

  /// Passes `started` to the core, then runs until the descriptor `stop` becomes readable.
  void run(Started started, int stop);

 private:
  void run_once(int stop);
  int poll_timeout_ms() const;
  void read_coordinator();
  void read_workers();
  void read_watchers(const std::vector<pollfd>& polled);
  void handle_message(std::string_view bytes);
  void dispatch(Event event);
  void perform(Action action);
  void send(protocol::Message message);

  Core& core_;
  EventLoopDependencies deps_;
  bool stopped_ = false;
  bool connected_ = false;
  std::uint64_t sequence_ = 0;
  Tick last_watchdog_ping_{};
};

}  // namespace skep::agent
