// Loop: one thread that owns core, ledger and router, and carries out what the core wants.

#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/core/core.h"
#include "coordinator/pki/ca.h"
#include "coordinator/runtime/coordinator.h"
#include "coordinator/runtime/worker.h"
#include "coordinator/ssh/relay.h"
#include "protocol/transport.h"

namespace skep::coordinator {

class Loop {
 public:
  /// What is referred to outlives the loop.  `ca` may be null where nothing is signed: a reader.
  Loop(Core& core, Doors doors, const Host& host, Clock& clock, Ca* ca,
       std::optional<protocol::CurveKeys> curve);
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;
  ~Loop() { doors_.installer.end(); }

  /// Until the core finishes.  Fails only where the ledger does.
  Result<View> run();

 private:
  Result<void> hear(std::span<const Event> events);
  Result<void> hear(const Event& event) { return hear(std::span(&event, 1)); }
  Result<void> carry_out(const Act& act);
  void listen();
  void bridge(const Machine& machine);
  void send(const NodeId& node, const protocol::Message& message);
  Result<void> take_messages();
  Result<void> take_answers();
  /// True: the host has something to do (Host::wakes).
  bool wait();
  void show(bool at_once);

  Core& core_;
  Doors doors_;
  const Host& host_;
  Clock& clock_;
  Ca* ca_;
  std::optional<protocol::CurveKeys> curve_;
  std::deque<Event> own_;                   // answers to acts that are carried out here
  std::map<NodeId, std::string> admitted_;  // keys, also before the router stands
  std::unique_ptr<protocol::Router> router_;
  std::map<NodeId, Relay> relays_;  // to agents that cannot dial us
  std::optional<Listen> wants_to_listen_;
  Tick listens_since_;
  std::uint64_t sequence_ = 0;
  bool unread_ = false;  // the router was not read to its end, and gives no sign of the rest
  bool dirty_ = true;    // something happened since the last view went out
  std::optional<Tick> shown_at_;
  Worker worker_;  // last: its threads end before what they use
};

}  // namespace skep::coordinator
