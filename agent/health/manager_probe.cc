#include "agent/health/manager_probe.h"

#include <algorithm>
#include <map>
#include <utility>

#include "agent/clients/json.h"
#include "common/strings.h"
#include "protocol/spec/manager.h"

namespace skep::agent {
namespace {

using protocol::EngineHealth;
using protocol::ManagedEngine;
using protocol::ManagerRole;

constexpr Duration kManagerProbeInterval{3'000};
constexpr std::size_t kMaxManagerErrorBytes = 200;

protocol::ManagerStatus silent_manager(const std::string& error) {
  return {.role = ManagerRole::Down, .error = truncated(error, kMaxManagerErrorBytes)};
}

EngineHealth parse_engine_health(const std::string& text) {
  if (text == "Healthy") return EngineHealth::Healthy;
  return text == "Pending" ? EngineHealth::Pending : EngineHealth::Unhealthy;
}

}  // namespace

// SystemStatus is a list of pairs. An engine begins with [" NAME", "ADDRESS:2376"], and the keys of
// its details begin with "  └ ".
protocol::ManagerStatus read_manager_status(const EffectResult& result,
                                            const std::vector<protocol::Peer>& peers) {
  if (const auto body = http_body(result); !body) return silent_manager(body.error().message);
  const JsonDocument document = parse_json_body(result);
  protocol::ManagerStatus status;
  std::map<std::string, ManagedEngine> engines;
  std::string address;
  for (const JsonView& row : document.root()["SystemStatus"].elements()) {
    const auto pair = row.elements();
    if (pair.size() != 2) continue;
    const std::string key = pair[0].text();
    const std::string value = pair[1].text();
    if (key == "Role") {
      status.role = value == "primary" ? ManagerRole::Primary : ManagerRole::Replica;
    } else if (key == "  └ Status") {
      engines[address].health = parse_engine_health(value);
    } else if (key == "  └ Error") {
      engines[address].error = truncated(value, kMaxManagerErrorBytes);
    } else if (!key.starts_with("  ")) {
      address = value;
    }
  }
  if (status.role == ManagerRole::None) return silent_manager("the response names no role");
  for (const protocol::Peer& peer : peers) {
    status.engines.push_back(
        engines[peer.private_address + ":" + std::to_string(protocol::kEnginePort)]);
    status.engines.back().node = peer.node;
  }
  return status;
}

bool ManagerProbe::enabled(const HealthState& state) const {
  return state.context.spec.manager.enabled && !state.context.spec.down;
}

Effect ManagerProbe::request(const HealthState& state) const {
  return InspectManager{.address = state.context.spec.self().private_address};
}

Duration ManagerProbe::on_result(const EffectResult& result, HealthState& state, Tick now) const {
  protocol::ManagerStatus status = read_manager_status(result, state.context.spec.peers);
  const bool same = status.role == state.manager.role &&
                    std::ranges::equal(status.engines, state.manager.engines, {},
                                       &ManagedEngine::health, &ManagedEngine::health);
  // The time that a node takes to come up does not count against its manager.
  if (!same || state.stage < protocol::Stage::Serving) state.manager_changed_at = now;
  status.unchanged_for = now - state.manager_changed_at;
  state.manager = std::move(status);
  return kManagerProbeInterval;
}

}  // namespace skep::agent
