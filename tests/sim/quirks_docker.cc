// What a host's engine brings along, and what somebody does in it, or to what runs there.

#include <algorithm>
#include <array>
#include <string>

#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr const char* kOverlay = "mariadb";  // protocol/node_spec.h

void post_to_member(fakes::FakeDocker& engine, const std::string& verb) {
  const auto member = std::ranges::find_if(
      engine.containers, [](const auto& entry) { return entry.first.starts_with("db-"); });
  if (member == engine.containers.end()) return;
  (void)engine.handle({.method = "POST", .path = "/containers/" + member->first + "/" + verb});
}

const std::array kDockerQuirks{
    Quirk{.name = "a swarm of somebody else's",
           .apply = [](const QuirkTarget& target) { target.engine.create_foreign_swarm(); },
           .reasons = {Reason::ForeignSwarm},
           .fix = [](const QuirkTarget& target) { target.engine.remove_foreign_swarm(); }},
    Quirk{.name = "a network with the overlay's addresses",
           .apply = [](const QuirkTarget& target) { target.engine.bridges["office"] = "10.78.0.0/16"; },
           .reasons = {Reason::SubnetOverlap},
           .fix = [](const QuirkTarget& target) { target.engine.bridges.erase("office"); }},
    Quirk{.name = "a network of the overlay's name",
           .apply = [](const QuirkTarget& target) { target.engine.bridges[kOverlay] = "172.30.0.0/16"; },
           .reasons = {Reason::NetworkNameConflict},
           .fix = [](const QuirkTarget& target) { target.engine.bridges.erase(kOverlay); }},
};

const std::array kRuntimeQuirks{
    Quirk{.name = "its swarm asks for a key",
           .apply = [](const QuirkTarget& target) { target.engine.lock_swarm(); },
           .reasons = {Reason::SwarmLocked},
           .fix = [](const QuirkTarget& target) { target.engine.unlock_swarm(); }},
    Quirk{.name = "a program takes the member's port",
           .apply = [](const QuirkTarget& target) { target.engine.port_is_taken = true; },
           .reasons = {Reason::PortInUse},
           .fix = [](const QuirkTarget& target) { target.engine.port_is_taken = false; }},
    Quirk{.name = "the member's root gets a password",
           .apply = [](const QuirkTarget& target) { target.host.agent_is_locked_out = true; },
           .reasons = {Reason::AgentLockedOut},
           .fix = [](const QuirkTarget& target) { target.host.agent_is_locked_out = false; }},
    Quirk{.name = "its member is frozen",
           .apply = [](const QuirkTarget& target) { post_to_member(target.engine, "pause"); },
           .reasons = {Reason::MemberFrozen, Reason::HeldForFrozenMember},
           .fix = [](const QuirkTarget& target) { post_to_member(target.engine, "unpause"); }},
};

}  // namespace

std::span<const Quirk> docker_quirks() {
  return kDockerQuirks;
}

std::span<const Quirk> runtime_quirks() {
  return kRuntimeQuirks;
}

}  // namespace skep::sim
