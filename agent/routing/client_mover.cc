// The member's half of a drain. A proxy knows which connections should go, but only the member
// knows which are in a transaction. So each proxy lists its clients' addresses in skep.handover
// (proxy_driver.cc), and each agent closes those that it finds on its own member. It spares open
// transactions, unless the proxy has marked its list as *forced* because their time is up.

#include "agent/routing/client_mover.h"

#include <algorithm>

#include "agent/clients/connections.h"
#include "common/log.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kMoverRetryDelay{2'000};

/// Returns the listed clients as SQL strings.
std::vector<std::string> listed_clients(const Snapshot& snapshot, bool forced) {
  std::vector<std::string> clients;
  if (!snapshot.tables || !snapshot.tables->handovers) return clients;
  for (const auto& [node, handover] : *snapshot.tables->handovers) {
    if (handover.forced == forced)
      std::ranges::transform(handover.clients, std::back_inserter(clients), quote_string);
  }
  return clients;
}

std::optional<RunSql> next_move(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  const Member* own = snapshot.find(spec.node);
  if (own == nullptr || own->usability == Usability::Down) return std::nullopt;
  // Forced lists come first, because their proxies are about to cut the connections themselves.
  for (const bool forced : {true, false}) {
    const std::vector<std::string> clients = listed_clients(snapshot, forced);
    // The lists are untrusted, and must match only clients. Sessions on the Unix socket and the
    // server's own threads have no port.
    const std::string condition = "HOST LIKE '%:%' AND HOST IN (" + join(clients, ", ") + ")";
    if (!clients.empty())
      return forced ? close_connections(condition) : close_idle_connections(condition);
  }
  return std::nullopt;
}

}  // namespace

bool has_clients_to_close(const Snapshot& snapshot) {
  return snapshot.tables && snapshot.tables->handovers &&
         std::ranges::any_of(*snapshot.tables->handovers,
                             [](const auto& row) { return !row.second.clients.empty(); });
}

std::optional<RunSql> ClientMover::next(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                        Tick now) {
  if (in_flight_ || now < not_before_) return std::nullopt;
  auto sql = next_move(spec, snapshot);
  in_flight_ = sql.has_value();
  return sql;
}

void ClientMover::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  not_before_ = now + (result ? kCloseInterval : kMoverRetryDelay);
  if (!result) log::warn("moving_clients_failed", {{"error", result.error().message}});
}

}  // namespace skep::agent::routing
