// UnitSignals: says when a unit became active or ceased to be: systemd's signals, over D-Bus.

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

/// Keeps one connection to the system bus; opens it again when it breaks, or where there was none.
class UnitWatcher {
 public:
  /// These, and every mount unit.  `random` outlives us.
  UnitWatcher(std::set<std::string> units, Random& random);
  ~UnitWatcher();

  /// Opens the connection when it is time: a second at most, where the bus hangs.
  void connect_if_due(Tick now);
  std::optional<Tick> due() const { return reconnect_at_; }
  /// Of no descriptor where there is no connection.
  pollfd poll_fd() const;
  /// Adds what was said since.  After a break, in which a word may have been lost, an event for
  /// each unit.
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
