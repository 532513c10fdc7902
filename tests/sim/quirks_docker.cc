// What a host's engine brings along, and what somebody does in it, or to what runs there.

#include <algorithm>
#include <array>
#include <string>

#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr const char* kOverlay = "mariadb";  // protocol/node_spec.h

void ask(fakes::FakeDocker& engine, const std::string& what) {
  const auto member = std::ranges::find_if(
      engine.containers, [](const auto& one) { return one.first.starts_with("db-"); });
  if (member == engine.containers.end()) return;
  (void)engine.answer({.method = "POST", .path = "/containers/" + member->first + "/" + what});
}

const std::array kOfEngines{
    Legacy{.name = "a swarm of somebody else's",
           .lay = [](const Estate& estate) { estate.engine.found_other_swarm(); },
           .reasons = {Reason::ForeignSwarm},
           .clear = [](const Estate& estate) { estate.engine.end_other_swarm(); }},
    Legacy{.name = "a network with the overlay's addresses",
           .lay = [](const Estate& estate) { estate.engine.bridges["office"] = "10.78.0.0/16"; },
           .reasons = {Reason::SubnetOverlap},
           .clear = [](const Estate& estate) { estate.engine.bridges.erase("office"); }},
    Legacy{.name = "a network of the overlay's name",
           .lay = [](const Estate& estate) { estate.engine.bridges[kOverlay] = "172.30.0.0/16"; },
           .reasons = {Reason::NetworkNameConflict},
           .clear = [](const Estate& estate) { estate.engine.bridges.erase(kOverlay); }},
};

const std::array kMishaps{
    Legacy{.name = "its swarm asks for a key",
           .lay = [](const Estate& estate) { estate.engine.lock_swarm(); },
           .reasons = {Reason::SwarmLocked},
           .clear = [](const Estate& estate) { estate.engine.unlock_swarm(); }},
    Legacy{.name = "a program takes the member's port",
           .lay = [](const Estate& estate) { estate.engine.port_is_taken = true; },
           .reasons = {Reason::PortInUse},
           .clear = [](const Estate& estate) { estate.engine.port_is_taken = false; }},
    Legacy{.name = "the member's root gets a password",
           .lay = [](const Estate& estate) { estate.host.agent_is_locked_out = true; },
           .reasons = {Reason::AgentLockedOut},
           .clear = [](const Estate& estate) { estate.host.agent_is_locked_out = false; }},
    Legacy{.name = "its member is frozen",
           .lay = [](const Estate& estate) { ask(estate.engine, "pause"); },
           .reasons = {Reason::MemberFrozen, Reason::HeldForFrozenMember},
           .clear = [](const Estate& estate) { ask(estate.engine, "unpause"); }},
};

}  // namespace

std::span<const Legacy> legacies_of_engines() {
  return kOfEngines;
}

std::span<const Legacy> mishaps() {
  return kMishaps;
}

}  // namespace skep::sim
