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
#include "coordinator/runtime/worker_pool.h"
#include "coordinator/ssh/relay.h"
#include "protocol/transport.h"

namespace skep::coordinator {

class EventLoop {
 public:
  /// What is referred to outlives the loop.  `ca` may be null where nothing is signed: a reader.
  EventLoop(Core& core, Dependencies dependencies, const RunHooks& hooks, Clock& clock, CertificateAuthority* ca,
       std::optional<protocol::CurveKeys> curve);
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;
  ~EventLoop() { dependencies_.installer.cancel(); }

  /// Until the core finishes.  Fails only where the ledger does.
  Result<View> run();

 private:
  Result<void> dispatch(std::span<const Event> events);
  Result<void> dispatch(const Event& event) { return dispatch(std::span(&event, 1)); }
  Result<void> execute(const Action& action);
  void listen();
  void open_relay(const Machine& machine);
  void send(const NodeId& node, const protocol::Message& message);
  Result<void> receive_messages();
  Result<void> collect_results();
  /// True: the host has something to do (Host::wakes).
  bool wait();
  void publish_view(bool force);

  Core& core_;
  Dependencies dependencies_;
  const RunHooks& hooks_;
  Clock& clock_;
  CertificateAuthority* ca_;
  std::optional<protocol::CurveKeys> curve_;
  std::deque<Event> local_events_;                   // answers to acts that are carried out here
  std::map<NodeId, std::string> agent_keys_;  // keys, also before the router stands
  std::unique_ptr<protocol::Router> router_;
  std::map<NodeId, Relay> relays_;  // to agents that cannot dial us
  std::optional<Listen> pending_listen_;
  Tick listen_requested_at_;
  std::uint64_t sequence_ = 0;
  bool unread_ = false;  // the router was not read to its end, and gives no sign of the rest
  bool dirty_ = true;    // something happened since the last view went out
  std::optional<Tick> published_at_;
  WorkerPool workers_;  // last: its threads end before what they use
};

}  // namespace skep::coordinator
