#include "coordinator/health/outcomes.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/model/nodes/episodes.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/workload.h"

namespace skep::coordinator {
namespace {

/// Recurring pauses count once they add up to this, and to a tenth of the time.
constexpr Duration kMinPausedTime{8'000};
constexpr int kMaxSpanPerPausedTime = 10;
/// Commits are slow if they take this many times as long as usual, and long enough to notice.
constexpr int kSlowCommitFactor = 10;
constexpr Duration kMinSlowCommit{250};
/// Four of the agent's samples.
constexpr Duration kMinErrorTime{16'000};

Series commit_pauses(const NodeState& node) {
  return current_series(node.health->outcomes.commit_pauses);
}

bool are_interrupted(const Series& pauses) {
  return pauses.is_recurring() && pauses.time >= kMinPausedTime &&
         pauses.span <= kMaxSpanPerPausedTime * pauses.time;
}

bool are_slow(const protocol::CommitLatency& latency) {
  return latency.usual > Duration{0} && latency.recent >= kMinSlowCommit &&
         latency.recent / kSlowCommitFactor >= latency.usual;
}

Explanation explain_unknown_cause(const NodeId& witness) {
  return {.cause =
              "Skep has found no cause. Each commit waits for the network and for all members, "
              "and for any schema change or large transaction before it.",
          .evidence = {"measured on " + witness.value},
          .fix = {"skep top  # see what the members are doing", "skep check  # test the network"}};
}

}  // namespace

const NodeState* find_commit_witness(const Fleet& fleet, Tick now) {
  const auto writer_name = current_writer(fleet, now);
  const NodeState* writer = nullptr;
  // One member can wait for a reason of its own. What all of them have waited for is general.
  const NodeState* least_affected = nullptr;
  for (const NodeState& node : fleet.nodes) {
    if (current_workload(node) == nullptr || node.health->galera.cluster_status != "Primary")
      continue;
    if (node.name == writer_name) {
      writer = &node;
    } else if (node.health->galera.state == "Synced") {
      if (least_affected == nullptr ||
          commit_pauses(node).time < commit_pauses(*least_affected).time)
        least_affected = &node;
    }
  }
  if (writer == nullptr || least_affected == nullptr) return writer ? writer : least_affected;
  // A writer whose whole machine freezes does not notice that itself.
  const bool others_saw_more =
      commit_pauses(*least_affected).time > 2 * commit_pauses(*writer).time;
  return others_saw_more ? least_affected : writer;
}

bool are_commits_disturbed(const Fleet& fleet, Tick now) {
  const NodeState* witness = find_commit_witness(fleet, now);
  return witness != nullptr && (are_interrupted(commit_pauses(*witness)) ||
                                are_slow(witness->health->outcomes.commit_latency));
}

void check_commits(const Fleet& fleet, Tick now, const std::optional<Suspect>& suspect,
                   Conditions& conditions) {
  if (!are_commits_disturbed(fleet, now)) return;
  const NodeState& witness = *find_commit_witness(fleet, now);
  const Series pauses = commit_pauses(witness);
  const protocol::CommitLatency& latency = witness.health->outcomes.commit_latency;
  const bool interrupted = are_interrupted(pauses);

  std::string message =
      interrupted ? fmt::format("commits have paused {} times, for {} of {}", pauses.count,
                                whole_seconds(pauses.time), whole_seconds(pauses.span))
                  : fmt::format("commits on {} take {} ms instead of the usual {} ms",
                                witness.name.value, latency.recent.count(), latency.usual.count());
  message += ": " + (suspect ? suspect->summary : "the cause is unknown");
  conditions.add(interrupted ? Reason::CommitsInterrupted : Reason::CommitsSlow, std::move(message))
      .explanation = suspect ? suspect->explanation : explain_unknown_cause(witness.name);
}

void check_server_errors(const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  const protocol::Outcomes& outcomes = node.health->outcomes;
  const Series errors = current_series(outcomes.server_errors);
  if (errors.time < kMinErrorTime || !outcomes.last_error) return;

  const std::string& name = node.name.value;
  const std::string message =
      fmt::format("clients' statements have been failing for {}, lately with error {}: {}",
                  whole_seconds(errors.span), outcomes.last_error->number,
                  one_line(truncated(outcomes.last_error->message, protocol::kMaxStatementBytes)));
  conditions.add(Reason::ClientErrors, message).explanation = {
      .cause =
          "The statements are valid, but the server cannot run them. An application can also "
          "raise any error itself, with SIGNAL.",
      .fix = {"skep restart " + configured_name(node.name).value +
                  "  # moves its clients to the other members first",
              "skep logs " + name}};
}

}  // namespace skep::coordinator
