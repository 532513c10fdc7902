// Feeds events to Core, which makes decisions without I/O, and executes the effects (Action values)
// that it returns. The loop runs on a single thread.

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
#include "coordinator/runtime/coordinator.h"
#include "coordinator/runtime/worker_pool.h"
#include "coordinator/ssh/relay.h"
#include "protocol/transport/transport.h"

namespace skep::coordinator {

class EventLoop {
 public:
  /// All references must outlive the loop.
  EventLoop(Core& core, Dependencies dependencies, const RunHooks& hooks, Clock& clock,
            bool read_only);
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;
  ~EventLoop() { dependencies_.installer.cancel(); }

  /// Runs until the core finishes, and returns the final status. Fails only if saving state fails.
  Result<View> run();

 private:
  Result<void> dispatch(std::span<const Event> events);
  Result<void> dispatch(const Event& event) { return dispatch(std::span(&event, 1)); }
  Result<void> execute(const Action& action);
  Result<void> sign(const SignCertificates& effect);
  Result<void> report_material(CredentialVersion id, Result<Material> material);
  void listen();
  void open_relay(const Machine& machine);
  void send(const NodeId& node, const protocol::Message& message);
  Result<void> receive_messages();
  Result<void> collect_results();
  /// Passes on the reports of commands if they have changed. `force` bypasses the rate limit.
  Result<void> observe_commands(bool force);
  /// Waits for input, for at most kLoopInterval. Returns true if RunHooks::wake_fd is readable.
  bool wait();
  /// Passes a status snapshot to RunHooks::on_view. `force` bypasses the rate limit.
  void publish_view(bool force);

  Core& core_;
  Dependencies dependencies_;
  const RunHooks& hooks_;
  Clock& clock_;
  bool read_only_;
  /// The results of effects that ran on this thread, waiting to be passed to the core.
  std::deque<Event> local_events_;
  /// The public key of each authorized agent. Keys can be authorized before `router_` exists.
  std::map<NodeId, std::string> agent_keys_;
  std::unique_ptr<protocol::Router> router_;
  std::map<NodeId, Relay> relays_;
  std::map<NodeId, std::uint32_t> agent_protocols_;  // The version of each one's last message.
  std::optional<Listen> pending_listen_;  // A request to bind the socket that is not done yet.
  Tick listen_requested_at_;
  std::uint64_t sequence_ = 0;  // Numbers the messages that are sent to agents.
  bool unread_ = false;         // The router may have more messages, which poll() would not signal.
  bool dirty_ = true;           // An event has arrived since the last published view.
  std::optional<Tick> published_at_;
  CommandReports commands_;
  Tick commands_read_at_;
  WorkerPool workers_;  // Last, so that its threads are joined first.
};

}  // namespace skep::coordinator
