#include "coordinator/health/replicas.h"

#include <algorithm>
#include <utility>

#include "common/reasons/health.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

using protocol::FollowState;
using protocol::ReplicaProgress;

/// These two limit the lag beyond a replica's delay.
constexpr Duration kWarningReplicaLag{60'000};
constexpr Duration kCriticalReplicaLag = std::chrono::minutes(10);
/// A replica reports to its source every few seconds.
constexpr Duration kMaxReplicaSilence{60'000};

/// The lag keeps growing while a replica does not follow. So it also shows how long that has
/// lasted, even to a command that has only just started.
Grade grade_replica_lag(const ReplicaProgress& progress) {
  const Duration lag = std::max(progress.lag.value_or(Duration{0}), Duration{0});
  const Duration excess = lag - std::max(progress.delay, Duration{0});
  if (excess > kCriticalReplicaLag) return Grade::Severe;
  return mild_if(excess <= kWarningReplicaLag);
}

/// Returns "3700 s behind, with a delay of 3600 s".
std::string describe_replica_lag(const ReplicaProgress& progress) {
  const std::string text = whole_seconds(progress.lag.value_or(Duration{0})) + " behind";
  if (progress.delay == Duration{0}) return text;
  return text + ", with a delay of " + whole_seconds(progress.delay);
}

/// MariaDB cannot replicate to an older series, so the agents do not try.
bool is_blocked_by_series(const ReplicaProgress& progress, const std::string& replica_series,
                          const std::string& source_series) {
  return progress.state == FollowState::Blocked && !replica_series.empty() &&
         !source_series.empty() && protocol::is_older_series(replica_series, source_series);
}

/// Returns why a replica in this state must be seeded again, or "" if it need not be.
std::string why_seed_is_needed(FollowState state) {
  switch (state) {
    case FollowState::PositionUnknown:
      return "Its data is not the seed's, or no member can tell which transaction is next.";
    case FollowState::BinlogsMissing:
      return "No member of its source has the next transaction any more.";
    case FollowState::HistoryChanged:
      return "Its source was restored, or has given up transactions in a recovery.";
    default:
      return "";
  }
}

void report_older_replica(const SiteView& site, const std::string& series, Conditions& conditions) {
  const std::string& newer = site.status.source_series;
  conditions
      .add(Reason::ReplicaSeriesOlder, "the cluster has MariaDB " + series +
                                           ", so it does not follow " + site.source +
                                           ", which has " + newer)
      .explanation = {
      .cause =
          "MariaDB cannot replicate to an older series. After a switch to a newer one, the "
          "former primary keeps the data that it had at the switch.",
      .evidence = site_evidence(site),
      .fix = {"skep up  # after you have set galera.version to " + newer + " in skep.yaml",
              "Or end the pairing on " + site.source + ", if this cluster is no longer needed."}};
}

void check_paired_replica(const PairedReplicaView& replica, const std::string& series,
                          Conditions& conditions) {
  const protocol::ReplicaReport& report = replica.report;
  const ReplicaProgress& progress = report.progress;
  const auto add = [&](ReasonCode reason, const std::string& predicate, std::string cause,
                       Grade grade = Grade::Usual) {
    Condition& condition =
        conditions.add(reason, "the replica " + replica.name + " " + predicate, grade);
    condition.subject = replica.name;
    condition.explanation = {
        .cause = std::move(cause),
        .fix = {"skep why  # in the directory of " + replica.name,
                "skep replica remove " + replica.name + "  # if it is no longer needed"}};
  };
  if (!report.age) {
    add(Reason::PairedReplicaSilent, "has not reported yet", "It is probably being seeded.",
        Grade::Mild);
  } else if (*report.age > kMaxReplicaSilence) {
    add(Reason::PairedReplicaSilent, "has not reported for " + whole_seconds(*report.age),
        "It is down, or cannot reach this cluster, which keeps binlogs for it while it has space.");
  } else if (const std::string why = why_seed_is_needed(progress.state); !why.empty()) {
    add(Reason::PairedReplicaBroken, "must be seeded again", why);
  } else if (progress.state == FollowState::CannotApply) {
    add(Reason::PairedReplicaBroken, "cannot apply a transaction",
        "It does not follow until it is resumed.");
  } else if (progress.differs) {
    add(Reason::PairedReplicaBroken, "has other data than this cluster",
        "A comparison on the replica has found tables that differ. It cannot take over in a "
        "switch.");
  } else if (is_blocked_by_series(progress, report.series, series)) {
    add(Reason::PairedReplicaBroken, "has MariaDB " + report.series + ", so it does not follow",
        "This cluster has " + series + ", and MariaDB cannot replicate to an older series.");
  } else if (progress.state != FollowState::Stopped && grade_replica_lag(progress) != Grade::Mild) {
    add(Reason::PairedReplicaLagging, "is " + describe_replica_lag(progress),
        "It applies the transactions too slowly, or does not follow at the moment.");
  }
}

/// Appends them to `steps`.
std::vector<std::string> steps_to_seed(const SiteView& site, std::vector<std::string> steps = {}) {
  if (site.status.leadership.epoch > 1) {
    steps.push_back("If this cluster has been the primary, run `skep replica add` for it on " +
                    site.source + ", and name the new file as replica_of.pairing_file.");
  }
  steps.emplace_back("skep replica seed  # sets this cluster's data aside");
  return steps;
}

}  // namespace

std::vector<std::string> site_evidence(const SiteView& site) {
  std::vector<std::string> evidence;
  if (!site.status.error.empty()) evidence.push_back(site.status.error);
  const ReplicaProgress* progress = site.progress();
  if (progress != nullptr && !progress->position.empty())
    evidence.push_back("it has applied " + progress->position);
  return evidence;
}

void check_own_replication(const SiteView& site, const std::string& series,
                           Conditions& conditions) {
  const ReplicaProgress progress = site.status.progress.value_or(ReplicaProgress{});
  if (is_blocked_by_series(progress, series, site.status.source_series))
    return report_older_replica(site, series, conditions);

  const Grade grade = grade_replica_lag(progress);
  const auto explained = [&](std::string cause, std::vector<std::string> fix) {
    return Explanation{std::move(cause), site_evidence(site), std::move(fix)};
  };
  switch (progress.state) {
    case FollowState::Following:
      if (grade == Grade::Mild) return;
      conditions
          .add(Reason::ReplicaLagging,
               "the replica of " + site.source + " is " + describe_replica_lag(progress), grade)
          .explanation =
          explained("One thread applies the transactions. It is catching up, or cannot keep up.",
                    {"skep top  # shows whether a member holds back writes"});
      return;
    case FollowState::Waiting:
    case FollowState::Blocked:
      conditions.add(Reason::ReplicaNotFollowing, "no member follows " + site.source, grade)
          .explanation =
          explained(progress.state == FollowState::Blocked
                        ? "The statements with which an agent starts to follow have failed."
                        : "No member has taken over yet. One that is serving does so by itself.",
                    {"skep status  # repair any member that is not serving", "skep verify"});
      return;
    case FollowState::SourceUnreachable:
      conditions
          .add(Reason::ReplicaSourceUnreachable, "the replica cannot reach " + site.source, grade)
          .explanation = explained(
          "Its source or the link to it is down, or the pairing was ended or replaced.",
          {"Restore the source or the link. The replica then continues by itself.",
           "If the login is refused, run `skep replica seed` with a current pairing file.",
           "If the primary is lost for good, see ReplicaSourceUnreachable in the runbook."});
      return;
    case FollowState::Stopped:
      conditions
          .add(Reason::ReplicaStopped, "the replica was told to stop following " + site.source)
          .explanation = explained(
          "It has reached the transaction that `skep replica stop` named. Its source keeps "
          "binlogs for it only while it has space.",
          {"skep replica resume  # applies that transaction too"});
      return;
    case FollowState::CannotApply:
      conditions.add(Reason::ReplicaCannotApply, "a transaction of " + site.source + " has failed")
          .explanation = explained(
          "The replica's data or settings differ from its source's. It does not follow "
          "until it is resumed.",
          steps_to_seed(site, {"skep replica resume  # after you have removed the cause"}));
      return;
    case FollowState::PositionUnknown:
    case FollowState::BinlogsMissing:
    case FollowState::HistoryChanged:
      conditions
          .add(Reason::ReplicaSeedRequired,
               "the replica cannot follow " + site.source + " until it is seeded again")
          .explanation = explained(why_seed_is_needed(progress.state), steps_to_seed(site));
      return;
  }
}

void check_paired_replicas(const SiteView& site, const std::string& series,
                           Conditions& conditions) {
  for (const PairedReplicaView& replica : site.replicas)
    check_paired_replica(replica, series, conditions);
}

}  // namespace skep::coordinator
