// Reports state changes of systemd units, using D-Bus signals.

#pragma once

#include <poll.h>

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/core/event.h"
#include "common/backoff.h"
#include "common/random.h"

namespace skep::agent {

/// Keeps one connection to the system bus, reconnecting with backoff.
class UnitWatcher {
 public:
  /// Watches `units` and all mount units. `random` must outlive this object.
  UnitWatcher(std::set<std::string> units, Random& random);
  ~UnitWatcher();

  /// Connects if necessary once due() is reached. Blocks for up to a second if the bus hangs.
  void connect_if_due(Tick now);
  std::optional<Tick> due() const { return reconnect_at_; }
  /// The descriptor is -1 while disconnected.
  pollfd poll_fd() const;
  /// Appends the changes since the last call. After a reconnection, also appends an event with an
  /// empty state for each of `units`, because signals may have been lost.
  void take(Tick now, std::vector<Event>& events);

 private:
  class Bus;

  const std::set<std::string> units_;
  Random& random_;
  Backoff backoff_;
  std::optional<Tick> reconnect_at_ = Tick{};
  bool missed_signals_ = false;
  std::unique_ptr<Bus> bus_;
};

}  // namespace skep::agent
