#include "agent/routing/proxy_driver.h"

#include <algorithm>
#include <utility>

namespace skep::agent::routing {
namespace {

constexpr Duration kProxyPollInterval{2'000};
constexpr Duration kClosingPollInterval{100};
constexpr Duration kProxyRetryDelay{25};
/// How long a member's agent gets to roll back the last transactions. If the proxy has to close
/// their connections instead, a statement can run on and commit.
constexpr Duration kForcedClosingTime{3'000};
/// Added to the transaction timeout. It allows for a node that learns late of the new writer.
constexpr Duration kHoldMargin = kForcedClosingTime + 5s;
/// A busy proxy may miss a call or two before it counts as down.
constexpr std::uint32_t kMaxProxyFailures = 3;

/// A restarted agent that cannot read the writer record changes no other routes than these.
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

bool leads_elsewhere(const haproxy::Port& port, const NodeId& writer) {
  return std::ranges::any_of(port.servers, [&](const haproxy::Server& server) {
    return server.node != writer && !is_hold(server) &&
           (server.state == haproxy::ServerState::Ready || server.connections > 0);
  });
}

bool have_all_proxies_followed(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  if (!snapshot.tables || !snapshot.tables->handovers) return false;
  const auto& handovers = *snapshot.tables->handovers;
  // A node without a row has not run a proxy yet.
  return std::ranges::none_of(spec.peers, [&](const protocol::Peer& peer) {
    return !peer.excluded && handovers.contains(peer.node) &&
           handovers.at(peer.node).version != snapshot.record.version;
  });
}

}  // namespace

std::optional<CallProxy> ProxyDriver::next(const protocol::NodeSpec& spec,
                                           const std::optional<Snapshot>& snapshot, Tick now) {
  if (in_flight_) return std::nullopt;
  std::optional<CallProxy> change;
  const bool was_closing = closing_;
  if (observed_ && failures_ == 0 && snapshot) {
    haproxy::State desired = desired_state(spec, *snapshot, now);
    // Only the repetition of a change has to wait.
    if (!changing_ || desired != desired_ || now >= due_)
      change = haproxy::change_state(*observed_, desired);
    desired_ = std::move(desired);
  }
  if (!change && now < due_ && closing_ == was_closing) return std::nullopt;
  in_flight_ = true;
  changing_ = change.has_value();
  if (change) return change;
  return closing_ ? haproxy::show_clients() : haproxy::show_state();
}

haproxy::State ProxyDriver::desired_state(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                          Tick now) {
  handover_ = {};
  closing_ = false;
  if (snapshot.record.version == 0) {
    return {.writer = without_down_members(observed_->writer, snapshot),
            .reader = without_down_members(observed_->reader, snapshot)};
  }
  const protocol::EndpointSpec& endpoint = spec.endpoint;
  const bool will_stop =
      spec.task && spec.task->kind == protocol::TaskKind::Drain && !spec.task->keeps_proxy;
  stop_expected_since_ =
      will_stop ? std::optional(stop_expected_since_.value_or(now)) : std::nullopt;

  PortPlan writer{writer_access(snapshot),
                  endpoint.exclusive_handover ? Duration{0} : endpoint.drain_timeout};
  const bool holding = must_hold(spec, snapshot, now);
  if (holding) std::ranges::replace(writer.access, Access::Open, Access::Keep);
  haproxy::State desired{
      .writer = desired_port(spec, snapshot, writer, observed_->writer, writer_drains_, now),
      .reader = desired_port(spec, snapshot, {reader_access(snapshot), endpoint.drain_timeout},
                             observed_->reader, reader_drains_, now)};
  if (holding) desired.writer.listening = !spec.self().drained;
  // Closing that server would close the connections that are waiting for their next retry.
  if (holding || std::ranges::any_of(observed_->writer.servers, is_hold)) {
    desired.writer.servers.push_back(
        {NodeId(std::string(haproxy::kHoldServer)), spec.self().private_address + kClosedPort,
         holding ? haproxy::ServerState::Ready : haproxy::ServerState::Draining});
  }
  if (endpoint.exclusive_handover && !leads_elsewhere(observed_->writer, snapshot.record.writer))
    handover_.version = snapshot.record.version;
  return desired;
}

/// An exclusive handover lasts until every proxy has left the previous writer, or that is down. A
/// node whose agent does not respond delays it only for a limited time.
bool ProxyDriver::must_hold(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now) {
  for (const haproxy::Server& server : observed_->writer.servers) {
    if (server.state == haproxy::ServerState::Ready && server.node != snapshot.record.writer &&
        !holding_since_) {
      previous_writer_ = server.node;
      holding_since_ = now;
    }
  }
  if (!holding_since_) return false;
  const Member* previous = snapshot.find(previous_writer_);
  const bool holds = spec.endpoint.exclusive_handover && active_writer(snapshot) != nullptr &&
                     (previous == nullptr || previous->usability != Usability::Down) &&
                     !have_all_proxies_followed(spec, snapshot) &&
                     now - *holding_since_ < spec.endpoint.transaction_timeout + kHoldMargin;
  if (holds || is_holding(observed_->writer)) return holds;
  holding_since_.reset();
  previous_writer_ = {};
  return false;
}

haproxy::Port ProxyDriver::desired_port(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        const PortPlan& plan, const haproxy::Port& observed,
                                        DrainStarts& starts, Tick now) {
  haproxy::Port port;
  const DrainStarts before = std::exchange(starts, {});
  const Duration transaction_timeout = spec.endpoint.transaction_timeout;
  const Duration stop_overdue =
      stop_expected_since_ ? now - *stop_expected_since_ - spec.endpoint.drain_timeout : -1ms;
  for (std::size_t i = 0; i < plan.access.size(); ++i) {
    const protocol::Peer& peer = snapshot.members[i].peer;
    const auto server = std::ranges::find(observed.servers, peer.node, &haproxy::Server::node);
    const bool in_use =
        server != observed.servers.end() && server->state != haproxy::ServerState::Closed;
    if (in_use && stop_overdue >= 0s && stop_overdue < transaction_timeout)
      request_closing(*server, false);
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
      const bool is_empty =
          server->state == haproxy::ServerState::Draining && server->connections == 0;
      if (overdue >= (is_empty ? 0s : transaction_timeout + kForcedClosingTime)) continue;
      if (overdue >= 0s) request_closing(*server, overdue >= transaction_timeout);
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
  const bool settled = failures_ == 0 && !changing_;
  retry_delay_ =
      settled ? Duration{0} : std::clamp(2 * retry_delay_, kProxyRetryDelay, kProxyPollInterval);
  const Duration interval = closing_ ? kClosingPollInterval : kProxyPollInterval;
  due_ = now + (settled ? interval : retry_delay_);
}

std::optional<Tick> ProxyDriver::due() const {
  return in_flight_ ? std::nullopt : std::optional(due_);
}

void ProxyDriver::recheck() {
  observed_.reset();
  retry_delay_ = Duration{0};
  due_ = Tick{};
}

void ProxyDriver::report(protocol::RoutingStatus& status) const {
  status.proxy_up = observed_.has_value();
  if (!observed_) return;
  status.proxy_holding = is_holding(observed_->writer);
  status.proxy_listening = observed_->writer.listening || observed_->reader.listening;
  for (const haproxy::Server& server : observed_->writer.servers) {
    if (server.state == haproxy::ServerState::Ready && !is_hold(server))
      status.proxy_writer = server.node;
  }
  for (const haproxy::Server& server : observed_->reader.servers) {
    if (server.state == haproxy::ServerState::Ready) status.proxy_readers.push_back(server.node);
  }
}

}  // namespace skep::agent::routing
