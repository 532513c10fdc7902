#include "agent/routing/proxy_driver.h"

#include <algorithm>
#include <utility>

namespace skep::agent::routing {
namespace {

constexpr Duration kProxyPollInterval{2'000};
constexpr Duration kProxyRetryDelay{25};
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

}  // namespace

std::optional<CallProxy> ProxyDriver::next(const protocol::NodeSpec& spec,
                                           const std::optional<Snapshot>& snapshot, Tick now) {
  if (in_flight_) return std::nullopt;
  std::optional<CallProxy> change;
  if (observed_ && failures_ == 0 && snapshot) {
    haproxy::State desired;
    if (snapshot->record.version == 0) {
      desired = {.writer = without_down_members(observed_->writer, *snapshot),
                 .reader = without_down_members(observed_->reader, *snapshot)};
    } else {
      desired = {.writer = desired_port(spec, *snapshot, writer_access(*snapshot),
                                        observed_->writer, writer_deadlines_, now),
                 .reader = desired_port(spec, *snapshot, reader_access(*snapshot),
                                        observed_->reader, reader_deadlines_, now)};
    }
    // Only the repetition of a change has to wait.
    if (!changing_ || desired != desired_ || now >= due_)
      change = haproxy::change_state(*observed_, desired);
    desired_ = std::move(desired);
  }
  if (!change && now < due_) return std::nullopt;
  in_flight_ = true;
  changing_ = change.has_value();
  return change ? *std::move(change) : haproxy::show_state();
}

haproxy::Port ProxyDriver::desired_port(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        const std::vector<Access>& access,
                                        const haproxy::Port& observed, DrainDeadlines& deadlines,
                                        Tick now) {
  haproxy::Port port;
  const DrainDeadlines before = std::exchange(deadlines, {});
  for (std::size_t i = 0; i < access.size(); ++i) {
    const protocol::Peer& peer = snapshot.members[i].peer;
    if (access[i] == Access::Open) {
      port.servers.push_back(
          {peer.node, peer.private_address + ":" + std::to_string(peer.client_port)});
      port.listening = !spec.self().drained;
      continue;
    }
    const auto server = std::ranges::find(observed.servers, peer.node, &haproxy::Server::node);
    const bool in_use =
        server != observed.servers.end() && server->state != haproxy::ServerState::Closed;
    if (!in_use || access[i] == Access::Close) continue;
    if (access[i] == Access::Drain) {
      const Tick deadline = deadlines[peer.node] =
          before.contains(peer.node) ? before.at(peer.node) : now + spec.endpoint.drain_timeout;
      if (now >= deadline) continue;
      due_ = std::min(due_, deadline);
    }
    port.servers.push_back({peer.node, server->address, haproxy::ServerState::Draining});
  }
  return port;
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
  due_ = now + (settled ? kProxyPollInterval : retry_delay_);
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
  status.proxy_listening = observed_->writer.listening || observed_->reader.listening;
  for (const haproxy::Server& server : observed_->writer.servers) {
    if (server.state == haproxy::ServerState::Ready) status.proxy_writer = server.node;
  }
  for (const haproxy::Server& server : observed_->reader.servers) {
    if (server.state == haproxy::ServerState::Ready) status.proxy_readers.push_back(server.node);
  }
}

}  // namespace skep::agent::routing
