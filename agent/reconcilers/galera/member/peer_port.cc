#include "agent/reconcilers/galera/member/peer_port.h"

#include <algorithm>

#include "agent/clients/client_path.h"
#include "agent/clients/probe_container.h"
#include "agent/effects/results.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kPublishedDialTimeout{500};
constexpr Duration kOverlayDialTimeout{250};

}  // namespace

std::vector<Effect> peer_port_probes(const protocol::NodeSpec& spec, const protocol::Peer& peer) {
  if (spec.is_published())
    return {Dial{peer.private_address, spec.galera.client_port, kPublishedDialTimeout}};
  // On the overlay, a stopped container is as silent as a dead host. The peer's probe container
  // tells them apart. The member is tried before and after it, in case a packet is lost or the
  // network changes in between.
  const ClientPath path = overlay_path(spec, peer);
  const Dial member{path.address, path.port, kOverlayDialTimeout, path.from_container};
  const Dial probe{network::probe_address(path.address), network::kProbePort, kOverlayDialTimeout,
                   path.from_container};
  return {member, probe, member};
}

DialOutcome read_peer_port(std::span<const EffectResult> results) {
  std::vector<DialOutcome> outcomes;
  for (const EffectResult& result : results) {
    const auto dialed = as<DialResult>(result);
    if (!dialed) return DialOutcome::NoResponse;
    outcomes.push_back(dialed->outcome);
  }
  if (outcomes.front() == DialOutcome::Connected || outcomes.back() == DialOutcome::Connected)
    return DialOutcome::Connected;
  const bool silent = std::ranges::count(outcomes, DialOutcome::NoResponse) == std::ssize(outcomes);
  return silent ? DialOutcome::NoResponse : DialOutcome::Refused;
}

}  // namespace skep::agent::galera
