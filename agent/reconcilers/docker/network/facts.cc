#include "agent/reconcilers/docker/network/facts.h"

#include <algorithm>

#include "agent/effects/answers.h"

namespace skep::agent::network {
namespace {

// Beyond the second that each target is given.
constexpr Duration kAskDeadline{8'000};

/// Asks all targets at once, from inside this node's own probe: the host itself is not on the
/// overlay.  Each prints its node's name.
RunTool ask(const std::vector<Target>& targets) {
  std::string each;
  for (const Target& target : targets) {
    each += " http://" + target.address + ":" + std::to_string(kProbePort) + "/";
  }
  // wget's own limit of time ends a static busybox with a fault: `timeout` keeps it instead.
  return {.argv = {"docker", "exec", std::string(kProbe), "sh", "-c",
                   "for url in" + each + "; do timeout 1 wget -q -O - $url & done; wait"},
          .input = "",
          .environment = {},
          .deadline = kAskDeadline,
          .silence = kAskDeadline};
}

/// Of two networks of one name the engine tells nothing; the one in the way is the host's own.
Result<std::optional<docker::Network>> namesake(const std::vector<docker::Network>& all) {
  for (const docker::Network& one : all) {
    const bool twice = std::ranges::count(all, one.name, &docker::Network::name) > 1;
    if (twice && one.driver != "overlay") return std::optional(one);
  }
  return Error{Code::NotFound, "no two networks have one name"};
}

}  // namespace

std::vector<Effect> looks(const std::string& network) {
  return {docker::look_at_info(),
          docker::look_at_network(network),
          CallDocker{.method = "GET", .path = "/networks"},
          docker::look_at_container(std::string(kProbe)),
          ReadFile{.path = std::string(kAttachmentsPath)},
          LookAtUnit{.unit = "docker.service"}};
}

std::vector<Effect> further_looks(const std::vector<Target>& targets,
                                  std::span<const Answer> seen) {
  const auto probe = docker::read_container(seen[3]);
  if (!probe || !*probe || !(*probe)->running()) return {};
  if (targets.empty()) return {};
  return {ask(targets)};
}

Result<Facts> read(std::span<const Answer> seen) {
  Facts facts;
  auto info = docker::read_info(seen[0]);
  if (!info) return std::move(info).error();
  facts.info = std::move(*info);
  auto all = docker::read_networks(seen[2]);
  if (!all) return std::move(all).error();
  facts.all = std::move(*all);
  auto network = docker::read_network(seen[1]);
  if (!network) network = namesake(facts.all);
  if (!network) return docker::read_network(seen[1]).error();
  facts.network = std::move(*network);
  auto probe = docker::read_container(seen[3]);
  if (!probe) return std::move(probe).error();
  facts.probe = std::move(*probe);
  auto attachments = read_attempts(seen[4], seen[5]);
  if (!attachments) return std::move(attachments).error();
  facts.attachments = std::move(*attachments);
  if (seen.size() > 6) {
    const auto ended = as<ToolEnded>(seen[6]);
    facts.answered = ended && !ended->out.empty();
  }
  return facts;
}

}  // namespace skep::agent::network
