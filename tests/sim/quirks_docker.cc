// Docker quirks: existing swarms and networks, and manual interference with a running node.

#include <algorithm>
#include <array>
#include <string>

#include "common/reasons/agent.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "common/reasons/host.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

constexpr const char* kOverlay = "mariadb";  // The default name of the overlay network.

void post_to_member(fakes::FakeDocker& engine, const std::string& verb) {
  const auto member = std::ranges::find_if(
      engine.containers, [](const auto& entry) { return entry.first.starts_with("db-"); });
  if (member == engine.containers.end()) return;
  (void)engine.handle({.method = "POST", .path = "/containers/" + member->first + "/" + verb});
}

const std::array kDockerQuirks{
    Quirk{.name = "a foreign swarm",
          .apply = [](const QuirkTarget& target) { target.engine.create_foreign_swarm(); },
          .reasons = {Reason::ForeignSwarm},
          .fix = [](const QuirkTarget& target) { target.engine.remove_foreign_swarm(); }},
    Quirk{.name = "a network with the overlay's addresses",
          .apply =
              [](const QuirkTarget& target) { target.engine.bridges["office"] = "10.78.0.0/16"; },
          .reasons = {Reason::SubnetOverlap},
          .fix = [](const QuirkTarget& target) { target.engine.bridges.erase("office"); }},
    Quirk{.name = "a network with the overlay's name",
          .apply =
              [](const QuirkTarget& target) { target.engine.bridges[kOverlay] = "172.30.0.0/16"; },
          .reasons = {Reason::NetworkNameConflict},
          .fix = [](const QuirkTarget& target) { target.engine.bridges.erase(kOverlay); }},
};

const std::array kRuntimeQuirks{
    Quirk{.name = "a locked swarm",
          .apply = [](const QuirkTarget& target) { target.engine.lock_swarm(); },
          .reasons = {Reason::SwarmLocked},
          .fix = [](const QuirkTarget& target) { target.engine.unlock_swarm(); }},
    Quirk{.name = "another program on the database port",
          .apply = [](const QuirkTarget& target) { target.engine.port_is_taken = true; },
          .reasons = {Reason::PortInUse},
          .fix = [](const QuirkTarget& target) { target.engine.port_is_taken = false; }},
    Quirk{.name = "a password on MariaDB's root account",
          .apply = [](const QuirkTarget& target) { target.host.agent_is_locked_out = true; },
          .reasons = {Reason::AgentLockedOut},
          .fix = [](const QuirkTarget& target) { target.host.agent_is_locked_out = false; }},
    Quirk{.name = "a frozen member",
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
