// How does the local HAProxy get from the state that it has to the routes (routes.h)?
//
// The driver observes the proxy, computes the desired state and sends the difference. Two things
// take time, and need the other nodes:
//
// - A *drain* moves clients off a member without breaking their transactions. The proxy cannot see
//   transactions through TLS. So it lists the clients in its row of skep.handover, and the member's
//   agent closes each one between two transactions (client_mover.h).
// - An *exclusive handover* keeps the old and the new writer from having clients at the same time,
//   because a lock from GET_LOCK exists on one member only. The writer port *holds* new connections
//   until every proxy has reported in skep.handover that it has left the old writer.
// - In *single-writer mode*, the writer port holds until the new writer has taken over
//   (succession.h). It then has no server, and HAProxy keeps the connections until it gets one.
//
// Each wait for another node has a time limit, so a dead agent can only delay the clients.

#include "agent/routing/proxy_driver.h"

#include <algorithm>
#include <utility>

#include "agent/routing/succession.h"
#include "agent/routing/time_true.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kProxyPollInterval{2'000};
constexpr Duration kClosingPollInterval{100};
constexpr Duration kHoldingPollInterval{25};
constexpr Duration kProxyRetryDelay{25};
/// In single-writer mode, the old writer's agent closes the connections without being asked. The
/// drain is only for those that are left after this time.
constexpr Duration kSingleWriterDrainTime = 4 * kLastTransactionTime;
/// A hold of this length is reported.
constexpr Duration kOverdueHoldTime{20'000};
/// How long a member's agent gets to roll back the last transactions. If the proxy has to close
/// their connections instead, a statement can run on and commit.
constexpr Duration kForcedClosingTime{3'000};
/// Added to the transaction timeout. It allows for a node that learns late of the new writer.
constexpr Duration kHoldMargin = kForcedClosingTime + 5s;
/// A busy proxy may miss a call or two before it counts as down.
constexpr std::uint32_t kMaxProxyFailures = 3;

/// A restarted agent that cannot read the writer record changes no other routes than these. The
/// proxy has kept running, and its routes are more likely right than a guess.
haproxy::Port without_down_members(haproxy::Port port, const Snapshot& snapshot) {
  std::erase_if(port.servers, [&](const haproxy::Server& server) {
    const Member* member = snapshot.find(server.node);
    return server.state == haproxy::ServerState::Closed ||
           (member != nullptr && member->usability == Usability::Down);
  });
  if (std::ranges::count(port.servers, haproxy::ServerState::Ready, &haproxy::Server::state) == 0)
    port.listening = false;
  return port;
}

/// A privileged port of the node itself, on which nothing listens.
constexpr const char* kClosedPort = ":1";

bool is_hold(const haproxy::Server& server) {
  return server.node.value == haproxy::kHoldServer;
}

bool is_holding(const haproxy::Port& port) {
  return std::ranges::any_of(port.servers, [](const haproxy::Server& server) {
    return is_hold(server) && server.state == haproxy::ServerState::Ready;
  });
}

bool is_open(const haproxy::Server& server) {
  return server.state == haproxy::ServerState::Ready && !is_hold(server);
}

/// Returns why the writer port must hold in single-writer mode, or "". A port that leads to the
/// recorded writer stays open, unless that has stepped down since, unnoticed by this node.
std::string describe_single_writer_hold(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        const haproxy::Port& port) {
  const Member* writer = active_writer(snapshot);
  if (writer == nullptr) return "";
  const bool leads_there = std::ranges::any_of(port.servers, [&](const haproxy::Server& server) {
    return is_open(server) && server.node == writer->peer.node;
  });
  if (leads_there && writer->role != MemberRole::Reader) return "";
  return describe_handover_obstacle(spec, snapshot);
}

/// Returns whether a member other than `writer` has connections through `port`, or may get some.
bool leads_elsewhere(const haproxy::Port& port, const NodeId& writer) {
  return std::ranges::any_of(port.servers, [&](const haproxy::Server& server) {
    return server.node != writer && !is_hold(server) &&
           (server.state == haproxy::ServerState::Ready || server.connections > 0);
  });
}

}  // namespace

std::optional<CallProxy> ProxyDriver::next(const protocol::NodeSpec& spec,
                                           const std::optional<Snapshot>& snapshot, Tick now) {
  if (in_flight_) return std::nullopt;
  std::optional<CallProxy> change;
  const bool was_closing = closing_;
  // A failed call may have been applied in part, so the proxy is observed before the next change.
  if (observed_ && failures_ == 0 && snapshot) {
    haproxy::State desired = desired_state(spec, *snapshot, now);
    // A new route goes out at once. Only the repetition of a change has to wait.
    const bool is_early_repetition = changing_ && desired == desired_ && now < due_;
    if (!is_early_repetition) change = haproxy::change_state(*observed_, desired);
    desired_ = std::move(desired);
  }
  // A change of `closing_` changes what has to be observed: the list of clients.
  const bool must_observe = now >= due_ || closing_ != was_closing;
  if (!change && !must_observe) return std::nullopt;
  in_flight_ = true;
  changing_ = change.has_value();
  if (change) return change;
  return closing_ ? haproxy::show_clients() : haproxy::show_state();
}

haproxy::State ProxyDriver::desired_state(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                          Tick now) {
  handover_ = {};
  closing_ = false;
  obstacle_.clear();
  if (snapshot.record.version == 0) {
    return {.writer = without_down_members(observed_->writer, snapshot),
            .reader = without_down_members(observed_->reader, snapshot)};
  }
  const protocol::EndpointSpec& endpoint = spec.endpoint;
  // Stopping the proxy would cut all its connections, whichever member they lead to.
  const bool will_stop =
      spec.task && spec.task->kind == protocol::TaskKind::Drain && !spec.task->keeps_proxy;
  stop_expected_since_ =
      will_stop ? std::optional(stop_expected_since_.value_or(now)) : std::nullopt;

  const PortPlan reader{reader_access(snapshot), endpoint.drain_timeout,
                        endpoint.transaction_timeout};
  PortPlan writer{writer_access(snapshot), endpoint.drain_timeout, endpoint.transaction_timeout};
  bool uses_hold_server = false;
  if (endpoint.single_writer) {
    // Without a successor, as when the only member restarts, nobody is waiting for the drain.
    if (active_writer(snapshot) != nullptr) {
      writer.drain_timeout = kSingleWriterDrainTime;
      writer.transaction_timeout = Duration{0};
    }
    obstacle_ = describe_single_writer_hold(spec, snapshot, observed_->writer);
  } else {
    // New clients wait for the old ones, so those get no time to linger.
    if (endpoint.exclusive_handover) writer.drain_timeout = Duration{0};
    uses_hold_server = must_hold(spec, snapshot, now);
  }
  is_hold_overdue_ = time_true(awaits_writer(), awaiting_since_, now) >= kOverdueHoldTime;
  const bool holding = uses_hold_server || awaits_writer();
  if (holding) std::ranges::replace(writer.access, Access::Open, Access::Keep);
  haproxy::State desired{
      .writer = desired_port(spec, snapshot, writer, observed_->writer, writer_drains_, now),
      .reader = desired_port(spec, snapshot, reader, observed_->reader, reader_drains_, now)};
  if (holding) desired.writer.listening = !spec.self().drained;
  // After a hold, the hold server is only drained. Closing it would close the connections that are
  // waiting for their next retry.
  if (uses_hold_server || std::ranges::any_of(observed_->writer.servers, is_hold)) {
    desired.writer.servers.push_back(
        {NodeId(std::string(haproxy::kHoldServer)), spec.self().private_address + kClosedPort,
         uses_hold_server ? haproxy::ServerState::Ready : haproxy::ServerState::Draining});
  }
  // The other proxies open the new writer on this report. So it rests on the observed state, not on
  // the desired one, which the proxy may not have reached yet.
  const bool reports = endpoint.exclusive_handover || endpoint.single_writer;
  if (reports && !leads_elsewhere(observed_->writer, snapshot.record.writer))
    handover_.version = snapshot.record.version;
  return desired;
}

/// Returns whether new connections to the writer port must wait for an exclusive handover.
bool ProxyDriver::must_hold(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now) {
  // A handover begins when the port leads to anything but the recorded writer. That includes the
  // hold server, so an agent that restarts during a handover continues it.
  for (const haproxy::Server& server : observed_->writer.servers) {
    const bool is_former_route =
        server.state == haproxy::ServerState::Ready && server.node != snapshot.record.writer;
    if (is_former_route && !holding_since_) {
      previous_writer_ = server.node;
      holding_since_ = now;
    }
  }
  if (!holding_since_) return false;

  // The locks of a member that is down are gone, so a failover does not wait.
  const Member* previous = snapshot.find(previous_writer_);
  const bool previous_may_have_locks =
      previous == nullptr || previous->usability != Usability::Down;
  // By then, every agent that works has closed its proxy's connections to the previous writer. One
  // that is down never reports. The handover goes on without it, and is then not exclusive.
  const bool has_timed_out =
      now - *holding_since_ >= spec.endpoint.transaction_timeout + kHoldMargin;
  const bool holds = spec.endpoint.exclusive_handover && active_writer(snapshot) != nullptr &&
                     previous_may_have_locks && !have_all_proxies_followed(spec, snapshot) &&
                     !has_timed_out;
  // The start is kept until the proxy has stopped holding. The loop above would otherwise take the
  // hold server for a new handover, and the time limit would start again.
  if (holds || is_holding(observed_->writer)) return holds;
  holding_since_.reset();
  previous_writer_ = {};
  return false;
}

/// Returns the servers that one port should have. The proxy closes the connections of any other.
///
/// A drain escalates, so that each step breaks only what the one before could not move:
/// 1. For the drain timeout, the clients may leave by themselves.
/// 2. For the transaction timeout, the member closes those that are between transactions.
/// 3. For kForcedClosingTime, the member closes the rest, and rolls their transactions back.
/// 4. The proxy closes what is left, in case the member's agent is down.
haproxy::Port ProxyDriver::desired_port(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        const PortPlan& plan, const haproxy::Port& observed,
                                        DrainStarts& starts, Tick now) {
  haproxy::Port port;
  const DrainStarts before = std::exchange(starts, {});
  const Duration stop_overdue =
      stop_expected_since_ ? now - *stop_expected_since_ - spec.endpoint.drain_timeout : -1ms;
  // A proxy that is about to stop takes step 2 for all its clients.
  const bool empties_proxy = stop_overdue >= 0s && stop_overdue < spec.endpoint.transaction_timeout;
  for (std::size_t i = 0; i < plan.access.size(); ++i) {
    const protocol::Peer& peer = snapshot.members[i].peer;
    const auto server = std::ranges::find(observed.servers, peer.node, &haproxy::Server::node);
    const bool in_use =
        server != observed.servers.end() && server->state != haproxy::ServerState::Closed;
    if (in_use && empties_proxy) request_closing(*server, false);
    if (plan.access[i] == Access::Open) {
      port.servers.push_back(
          {peer.node, peer.private_address + ":" + std::to_string(peer.client_port)});
      port.listening = !spec.self().drained;
      continue;
    }
    if (!in_use || plan.access[i] == Access::Close) continue;
    if (plan.access[i] == Access::Drain) {
      starts[peer.node] = before.contains(peer.node) ? before.at(peer.node) : now;
      const Duration overdue = now - starts[peer.node] - plan.drain_timeout;
      // A server that is still Ready may have got a connection since it was observed.
      const bool is_empty =
          server->state == haproxy::ServerState::Draining && server->connections == 0;
      const bool is_drain_over =
          overdue >= (is_empty ? 0s : plan.transaction_timeout + kForcedClosingTime);
      if (is_drain_over) continue;
      if (overdue >= 0s) request_closing(*server, overdue >= plan.transaction_timeout);
      if (overdue < 0s) due_ = std::min(due_, now - overdue);
    }
    port.servers.push_back({peer.node, server->address, haproxy::ServerState::Draining});
  }
  return port;
}

/// Only a member knows whether a connection is in a transaction, so the members close them.
void ProxyDriver::request_closing(const haproxy::Server& server, bool forced) {
  if (server.connections == 0) return;
  closing_ = true;
  // The row has one flag for all its clients. A forced list therefore displaces the others, whose
  // transactions must not be rolled back yet.
  if (forced && !std::exchange(handover_.forced, true)) handover_.clients.clear();
  if (forced != handover_.forced) return;
  for (const std::string& client : server.clients) {
    if (handover_.clients.size() < kMaxHandoverClients) handover_.clients.insert(client);
  }
}

void ProxyDriver::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  auto state = haproxy::read_state(result);
  failures_ = state ? 0 : failures_ + 1;
  if (state) observed_ = *std::move(state);
  if (failures_ >= kMaxProxyFailures) observed_.reset();
  if (!observed_) obstacle_.clear();
  const bool settled = failures_ == 0 && !changing_;
  retry_delay_ =
      settled ? Duration{0} : std::clamp(2 * retry_delay_, kProxyRetryDelay, kProxyPollInterval);
  const bool awaits_closing = awaits_writer() && handover_.version == 0;
  const Duration interval = awaits_closing ? kHoldingPollInterval
                            : closing_     ? kClosingPollInterval
                                           : kProxyPollInterval;
  due_ = now + (settled ? interval : retry_delay_);
}

std::optional<Tick> ProxyDriver::due() const {
  return in_flight_ ? std::nullopt : std::optional(due_);
}

void ProxyDriver::recheck() {
  observed_.reset();
  obstacle_.clear();
  retry_delay_ = Duration{0};
  due_ = Tick{};
}

void ProxyDriver::report(protocol::RoutingStatus& status) const {
  status.proxy_up = observed_.has_value();
  if (!observed_) return;
  status.proxy_holding = is_holding(observed_->writer) || awaits_writer();
  if (is_hold_overdue_) status.handover_obstacle = obstacle_;
  status.proxy_listening = observed_->writer.listening || observed_->reader.listening;
  for (const haproxy::Server& server : observed_->writer.servers) {
    if (is_open(server)) status.proxy_writer = server.node;
  }
  for (const haproxy::Server& server : observed_->reader.servers) {
    if (server.state == haproxy::ServerState::Ready) status.proxy_readers.push_back(server.node);
  }
}

}  // namespace skep::agent::routing
