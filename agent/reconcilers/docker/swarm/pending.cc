#include "agent/reconcilers/docker/swarm/pending.h"

#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "agent/reconcilers/docker/swarm/requests.h"
#include "agent/reconcilers/shared/damaged_state.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/json.h"
#include "common/reasons/docker.h"

namespace skep::agent::swarm {
namespace {

/// Docker's longest backoff when it restarts a failed swarm component by itself.
constexpr Duration kSwarmRestartTimeout{30'000};

/// Converts the date after `marker`, such as "Mon, 21 Jun 2026 01:41:00 UTC", to the format of
/// docker::seconds_between(). Returns an empty string if there is none.
std::string timestamp_after(const std::string& text, std::string_view marker) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t at = text.find(marker);
  if (at == std::string::npos) return "";
  int day = 0;
  int year = 0;
  std::array<char, 4> name{};
  std::array<char, 9> time{};
  const int read = std::sscanf(text.c_str() + at + marker.size(), "%*3s, %2d %3s %4d %8s", &day,
                               name.data(), &year, time.data());
  const std::size_t month = kMonths.find(name.data());
  if (read != 4 || month == std::string_view::npos) return "";
  return std::to_string(year) + "-" + std::to_string(month / 3 + 1) + "-" + std::to_string(day) +
         "T" + time.data();
}

/// If swarm fails while Docker starts, for example on a full disk, Docker never retries it (moby,
/// daemon/cluster/noderunner.go). If MariaDB is running, swarm did start once and Docker does
/// retry, so a restart would only stop MariaDB.
Wait await_swarm_restart(const Facts& facts, const Desired& desired) {
  const std::string failure = "Docker's swarm component failed (" + facts.info.swarm_error + ")";
  const bool damaged = !is_host_error(facts.info.swarm_error);
  const Explanation advice =
      damaged ? reset_advice("the swarm")
              : Explanation{.fix = {"skep ssh " + desired.node + " -- df -h " + facts.info.root}};
  // Without `progress`, so that the timeout below starts only when the member has stopped.
  if (facts.member && facts.member->running()) {
    return {.reason = Reason::SwarmComponentFailed,
            .message = failure + "; Docker will retry",
            .explanation = advice};
  }
  const std::string seconds = std::to_string(kSwarmRestartTimeout / std::chrono::seconds(1));
  const Change restart =
      damaged && desired.swarm.may_reset
          ? set_docker_state_aside("set the swarm's state aside", facts.info.root + "/swarm")
          : restart_docker("restart Docker: its swarm component did not start");
  return {.reason = Reason::SwarmComponentFailed,
          .message = failure + "; Docker will be restarted after " + seconds + " s",
          .explanation = advice,
          .on_timeout = TimeoutAction{kSwarmRestartTimeout, restart},
          .progress = {facts.info.swarm_error}};
}

/// A daemon that has joined the swarm repeats that join whenever its swarm component fails, and
/// records this for its next start (moby, daemon/cluster/noderunner.go). A manager does not vote
/// until a leader has accepted the join, so if most managers fail at once, there never is one.
std::optional<Wait> await_repeated_join(const Facts& facts) {
  auto state = parse_json(facts.start_state);
  if (!state || !json_bool(*state, "JoinInProgress")) return std::nullopt;
  (*state)["JoinInProgress"] = false;
  Change change = restart_docker("restart Docker without its attempt to join the swarm again");
  change.followed_by = {std::exchange(
      change.effect,
      ReplaceFile{.path = start_state_path(facts.info), .text = dump_json(*state), .mode = 0600})};
  // If there is a leader, Docker's next attempt succeeds without stopping MariaDB.
  const bool member_runs = facts.member && facts.member->running();
  return Wait{
      .reason = Reason::SwarmComponentFailed,
      .message = "Docker cannot join its swarm again (" + facts.info.swarm_error +
                 "); it will be restarted if that lasts",
      .explanation = {.fix = {"Check that Docker's disk has free space on every node."}},
      .on_timeout = TimeoutAction{kSwarmRestartTimeout * (member_runs ? 3 : 1), std::move(change)},
      .progress = {facts.start_state}};
}

/// Handles a swarm that failed on its certificate's validity period. The clock may have been wrong
/// only briefly, at boot.
std::optional<Decision> check_certificate(const Facts& facts, const Desired& desired) {
  const std::string& error = facts.info.swarm_error;
  const auto since_begin =
      docker::seconds_between(timestamp_after(error, " not valid before "), facts.info.system_time);
  const auto since_end =
      docker::seconds_between(timestamp_after(error, " not valid after "), facts.info.system_time);
  if (since_begin && *since_begin < 0) {
    return Wait{
        .reason = Reason::SwarmCertificateNotYetValid,
        .message = "the swarm certificate is not valid yet; waiting for the clock to be corrected"};
  }
  if (since_end && *since_end >= 0) {
    return Wait{.reason = Reason::SwarmCertificateExpired,
                .message = "the swarm certificate expired while this node was offline",
                .explanation = {.fix = {"Leave the swarm, and the node will rejoin: " +
                                        leave_command(desired)}}};
  }
  if (!since_begin && !since_end) return std::nullopt;
  return restart_docker("restart Docker: it started while the clock was wrong");
}

}  // namespace

Result<Decision> handle_pending_or_error(const Facts& facts, const Desired& desired) {
  const std::string& error = facts.info.swarm_error;
  if (facts.is_member()) {
    if (auto decision = check_certificate(facts, desired)) return *std::move(decision);
    if (auto wait = await_repeated_join(facts)) return *std::move(wait);
    if (facts.info.swarm_state == "error") return await_swarm_restart(facts, desired);
    return Wait{.reason = Reason::AwaitingSwarmQuorum,
                .message = "waiting for a quorum of swarm managers" +
                           (error.empty() ? "" : " (" + error + ")")};
  }
  if (facts.info.swarm_state == "error") {
    return leave("leave the swarm after a failed join: " + error);
  }
  return Wait{
      .reason = Reason::SwarmJoinPending,
      .message = "waiting for the swarm join to complete" + (error.empty() ? "" : ": " + error)};
}

}  // namespace skep::agent::swarm
