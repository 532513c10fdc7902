#include "coordinator/health/outcomes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/health/flow_control.h"
#include "coordinator/health/site.h"
#include "coordinator/model/nodes/episodes.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/workload.h"

namespace skep::coordinator {
namespace {

/// Recurring pauses count once they add up to this, and to a tenth of the time.
constexpr Duration kMinPausedTime{8'000};
constexpr int kMaxSpanPerPausedTime = 10;
/// Commits are slow if they take this many times as long as usual, and long enough to notice. The
/// factor matters only where they are never quick, as between distant zones or under heavy load.
constexpr int kSlowCommitFactor = 4;
constexpr Duration kMinSlowCommit{250};
/// Four of the agent's samples.
constexpr Duration kMinErrorTime{16'000};
/// In about ten seconds. Fewer can be a person who mistypes, or a forgotten cron job.
constexpr std::uint64_t kMinRefusedLogins = 5;
/// Fewer can be reports or batch jobs, which are meant to take long.
constexpr std::uint32_t kMinSlowStatements = 10;
/// ER_OPTION_PREVENTS_STATEMENT, with which a read-only member refuses a write.
constexpr std::uint32_t kOptionPreventsStatement = 1290;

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

/// A member that has the most work is never called slow, although it may be kept from running.
std::optional<Suspect> suspect_cpu_shortage(const NodeState& witness) {
  const std::uint32_t stalled = current_workload(witness)->cpu_stall_percent.value_or(0);
  if (stalled < kStarvedPercent) return std::nullopt;
  const std::string& machine = witness.name.value;
  return Suspect{
      fmt::format("MariaDB on {} waits for the CPU {} % of the time", machine, stalled),
      {.cause = "The machine has more work than its processors can do, or a CPU limit.",
       .fix = {"skep ssh " + machine + " -- top -b -n 1  # look for other busy processes",
               "skep queries  # see which statements cost the most"}}};
}

/// The text comes from a node, and originally from a client.
std::string excerpt(const std::string& text) {
  return one_line(truncated(text, protocol::kMaxStatementBytes));
}

/// Returns whether `name` needs no escaping within quotes, neither for SQL nor for a shell.
bool is_safe_in_command(const std::string& name) {
  return !name.empty() &&
         std::ranges::all_of(name, [](char c) { return is_letter_digit_or("_-.:", c); });
}

Explanation explain_server_error(const NodeId& node, const protocol::ServerError& error) {
  // A table, a transaction or the number of prepared statements has outgrown a limit.
  constexpr std::array kLimitErrors{1114U, 1197U, 1205U, 1206U, 1461U, 1637U};
  if (!error.message.empty() && std::ranges::count(kLimitErrors, error.number) == 0) {
    return {.cause =
                "The statements are valid, but the server cannot run them. An application "
                "can also raise any error itself, with SIGNAL.",
            .fix = {"skep restart " + configured_name(node).value +
                        "  # moves its clients to the other members first",
                    "skep logs " + node.value}};
  }
  return {.cause =
              "Valid statements have begun to fail, and would on any member. Perhaps a limit "
              "has been reached, or a table or a privilege has changed.",
          .fix = {fmt::format("skep sql {} -e 'SELECT DISTINCT MESSAGE_TEXT FROM "
                              "performance_schema.events_statements_history_long WHERE "
                              "MYSQL_ERRNO = {}'  # shows the cause",
                              node.value, error.number)}};
}

/// The errors are remembered for a while, so the site may have opened since. A member that is left
/// closed has a condition of its own.
bool is_refusal_of_closed_site(const NodeState& node, const protocol::ServerError& error) {
  if (error.number != kOptionPreventsStatement || !node.health->site) return false;
  return is_in_closed_site(node) || contains(error.message, "--read-only");
}

void check_server_errors(const NodeState& node, Conditions& conditions) {
  const protocol::Outcomes& outcomes = node.health->outcomes;
  const Series errors = current_series(outcomes.server_errors);
  if (errors.time < kMinErrorTime || !outcomes.last_error) return;

  const protocol::ServerError& error = *outcomes.last_error;
  if (is_refusal_of_closed_site(node, error)) return;
  std::string message =
      fmt::format("clients' statements have been failing for {}, lately with error {}",
                  whole_seconds(errors.span), error.number);
  if (!error.message.empty()) {
    message += ": " + excerpt(error.message);
  } else if (!error.statement.empty()) {
    message += " in " + excerpt(error.statement);
  }
  conditions.add(Reason::ClientErrors, std::move(message)).explanation =
      explain_server_error(node.name, error);
}

void check_logins(const NodeState& node, const protocol::RecentWork& recent,
                  Conditions& conditions) {
  if (recent.refused_logins < kMinRefusedLogins) return;
  Condition& condition = conditions.add(
      Reason::LoginsRefused, fmt::format("MariaDB has refused {} logins in the last {}",
                                         recent.refused_logins, whole_seconds(recent.period)));
  condition.explanation = {
      .cause =
          "A limit of connections has been reached, or a client has a wrong password or a "
          "locked account.",
      .fix = {"skep logs " + node.name.value + " --container db  # look for \"Access denied\""}};
  blame_connection_holder(node, condition);
}

void check_slow_statements(const NodeState& node, const protocol::SessionSummary& sessions,
                           Conditions& conditions) {
  if (sessions.slow_statements < kMinSlowStatements) return;
  std::string message =
      fmt::format("{} statements have each been running for over {}", sessions.slow_statements,
                  whole_seconds(protocol::kSlowStatement));
  Explanation explanation{
      .cause = "An index may be missing, or the member has more work than it can do.",
      .fix = {"skep top  # see the statements", "skep queries  # see which cost the most"}};
  const auto repeats = [&sessions](const protocol::RunningStatement& statement) {
    return std::ranges::count(sessions.statements, statement.text,
                              &protocol::RunningStatement::text);
  };
  const auto commonest = std::ranges::max_element(sessions.statements, {}, repeats);
  if (commonest != sessions.statements.end()) {
    message +=
        ", such as this one of " + excerpt(commonest->user) + ": " + excerpt(commonest->text);
    if (is_safe_in_command(commonest->user)) {
      explanation.fix.insert(explanation.fix.begin(),
                             fmt::format("skep sql {} -e \"KILL QUERY USER '{}'\"  # cancels all "
                                         "statements that this account is running",
                                         node.name.value, commonest->user));
    }
  }
  conditions.add(Reason::StatementsPilingUp, std::move(message)).explanation =
      std::move(explanation);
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
  const auto cause = suspect || interrupted ? suspect : suspect_cpu_shortage(witness);
  message += ": " + (cause ? cause->summary : "the cause is unknown");
  conditions.add(interrupted ? Reason::CommitsInterrupted : Reason::CommitsSlow, std::move(message))
      .explanation = cause ? cause->explanation : explain_unknown_cause(witness.name);
}

void check_client_outcomes(const NodeState& node, Conditions& conditions) {
  if (node.phase != Phase::Online || !node.health) return;
  check_server_errors(node, conditions);
  const protocol::Workload* workload = current_workload(node);
  if (workload == nullptr) return;
  check_logins(node, workload->recent, conditions);
  if (workload->sessions) check_slow_statements(node, *workload->sessions, conditions);
}

void blame_connection_holder(const NodeState& node, Condition& condition) {
  const auto& holder = node.health->outcomes.connection_holder;
  if (!holder) return;
  condition.message +=
      fmt::format("; {} at {} holds {} connections, of which {} are idle", excerpt(holder->user),
                  excerpt(holder->address), holder->connections, holder->idle);
  if (!is_safe_in_command(holder->user) || !is_safe_in_command(holder->address)) return;
  std::vector<std::string>& fix = condition.explanation.fix;
  fix.insert(fix.begin(), fmt::format("skep sql {} -e \"KILL USER '{}'@'{}'\"  # closes them, and "
                                      "rolls back their transactions",
                                      node.name.value, holder->user, holder->address));
}

}  // namespace skep::coordinator
