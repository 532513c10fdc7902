// Can clients use this member?
//
// Each probe gives a *finding*. The *verdict*, on which routing acts, changes only after the
// findings have contradicted it for some time, because a change can move the writer and close
// connections. Down is the exception: a member that cannot commit loses its clients at once.
//
// The rule that protects data: a member that has been away gets no clients until it is in the
// Primary component of this cluster, and has reached the *high-water mark*. That is the highest
// seqno that this node or the coordinator has seen committed.

#include "agent/routing/member_tracker.h"

#include <cstddef>
#include <utility>

#include "common/reasons/certificates.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

/// A member is stale if it lacks what another had committed this long ago.
constexpr Duration kMaxLag{10'000};
/// Flow control keeps a Synced member's queue below this, even behind a long ALTER TABLE.
constexpr std::uint32_t kMaxSyncedQueue = 500;
/// Longer than it takes to repair the monitor account, or to load another CA's certificate.
constexpr Duration kMaxDeniedTime{15'000};
constexpr std::size_t kMaxEvidenceBytes = 160;

/// Returns how long all probes must contradict the verdict `from` before it becomes `to`.
Duration confirmation_time(Usability from, Usability to) {
  switch (to) {
    case Usability::Down:
      // A restarted agent may find a working member just behind the high-water mark.
      return from == Usability::Unknown ? 1s : 0s;
    case Usability::Usable:
      return from == Usability::Unknown || from == Usability::Down ? 0s : 1s;
    case Usability::Unreachable:
      return 5s;  // Three probes in a row, if each times out.
    case Usability::Desynced:
      // Sending an IST and the lock at the end of a backup take less.
      return from == Usability::Usable || from == Usability::Unknown ? 10s : 1s;
    case Usability::TooManyConnections:
      return 10s;  // Moving a short burst would only fill the next member.
    default:
      return 1s;
  }
}

bool is_login_refused(const Error& error) {
  return error.reason == Reason::SqlAccessDenied || error.reason == Reason::CertificateUntrusted;
}

/// A failed probe alone never means Down, because the fault may be in the network or in this node.
/// That takes evidence from elsewhere: Galera's view, or the exit of the node's own server.
Finding judge_failure(const Error& error, const Expectation& expected) {
  if (expected.absent) return {Usability::Down};
  std::string evidence = truncated(error.message, kMaxEvidenceBytes);
  if (error.reason == Reason::SqlTooManyConnections)
    return {Usability::TooManyConnections, std::move(evidence)};
  const bool rejected = error.reason == Reason::SqlServerError;
  return {rejected ? Usability::RejectsQueries : Usability::Unreachable, std::move(evidence)};
}

}  // namespace

void MemberTracker::add(Result<Sample> probe, const Expectation& expected, Tick now) {
  access_error_.reset();
  const Tick denied_since = std::exchange(denied_since_, std::nullopt).value_or(now);
  if (probe) {
    update_verdict(judge(*probe, expected, now), now);
    // Only a usable member must be able to read the tables. One that rejects queries cannot.
    if (!probe->tables && last_finding_ == Usability::Usable) access_error_ = probe->tables.error();
    sample_ = *std::move(probe);
    // The observer takes the view and the writer record from the samples. It must not get them from
    // a member of another component or cluster, or from one whose writes are not replicated.
    if (last_finding_ == Usability::Down || !sample_->wsrep_on) sample_.reset();
  } else if (is_login_refused(probe.error())) {
    access_error_ = probe.error();
    changing_since_.reset();
    sample_.reset();
    // The monitor account is replicated. If it is dropped, all members refuse the probes while the
    // clients' own accounts still work, and the routes must stay as they are. So a refusal counts
    // against a member only while another accepts the same login. It never improves on Down.
    const bool others_accept = expected.newest_seqno >= 0;
    if (!others_accept || verdict_.usability == Usability::Down) return;
    denied_since_ = denied_since;
    if (now - denied_since >= kMaxDeniedTime)
      verdict_ = {Usability::RejectsQueries, truncated(probe.error().message, kMaxEvidenceBytes)};
  } else {
    update_verdict(judge_failure(probe.error(), expected), now);
    if (!is_changing()) sample_.reset();
  }
}

Finding MemberTracker::judge(const Sample& sample, const Expectation& expected, Tick now) {
  // Lag is measured in time, because a difference of seqnos depends on the rate of writes. The
  // member gets the newest seqno as a target, and another one whenever it has reached that.
  if (sample.last_committed >= lag_target_ || !sample_) {
    lag_target_ = expected.newest_seqno;
    lag_since_ = now;
  }

  // A server that was bootstrapped on other data is Primary too, but under another UUID.
  if (!sample.primary || sample.state_uuid != expected.state_uuid) return {Usability::Down};
  if (!sample.wsrep_on) return {Usability::NotReplicating, "wsrep_on is OFF"};

  const bool synced = sample.state == "Synced";
  const bool was_down =
      verdict_.usability == Usability::Down || verdict_.usability == Usability::Unreachable;
  // Both a joiner and a former donor are Joined while they catch up. The donor may keep its
  // clients, but the joiner gets none until it is Synced. The previous verdict tells which it is.
  const bool desynced = sample.state == "Donor/Desynced" || (sample.state == "Joined" && !was_down);
  if (!synced && !desynced) return {Usability::Down};

  // A member that starts below the high-water mark lacks committed rows, for example because it was
  // bootstrapped from old data. Its clients would miss those rows, and write on top of the gap.
  //
  // A member that already serves is often a little behind the mark, so the rule is only for new
  // ones. A restarted agent does not know which are new. But if any member has reached the mark,
  // the cluster has the rows, and this member only lags.
  const bool cluster_may_lack_rows = expected.newest_seqno < expected.high_water_mark;
  const bool is_new =
      was_down || (verdict_.usability == Usability::Unknown && cluster_may_lack_rows);
  if (is_new && sample.last_committed < expected.high_water_mark)
    return {.usability = Usability::Down, .catching_up = synced};

  if (sample.rejects_queries) return {Usability::RejectsQueries, "wsrep_reject_queries is set"};
  if (!sample.ready) return {Usability::RejectsQueries, "wsrep_ready is OFF"};
  // While flow control holds, the whole cluster waits for a member that lags, as it does during a
  // long ALTER TABLE. Moving the clients would then gain nothing.
  const bool escapes_flow_control = desynced || sample.receive_queue > kMaxSyncedQueue;
  if (now - lag_since_ >= kMaxLag && escapes_flow_control) {
    return {Usability::Stale,
            "it is " + sample.state + " and has not applied seqno " + std::to_string(lag_target_)};
  }
  if (sample.read_only) return {Usability::ReadOnly, "read_only or tx_read_only is ON"};
  return {synced ? Usability::Usable : Usability::Desynced};
}

void MemberTracker::update_verdict(Finding finding, Tick now) {
  const bool repeated = std::exchange(last_finding_, finding.usability) == finding.usability;
  if (finding.usability != verdict_.usability) {
    if (!changing_since_) changing_since_ = now;
    const Duration wait = confirmation_time(verdict_.usability, finding.usability);
    // The time counts from the first contradiction of any kind, so a member that alternates between
    // faults does not restart it. The new verdict itself needs two findings in a row.
    const bool is_confirmed = repeated && now - *changing_since_ >= wait;
    if (wait > 0s && !is_confirmed) return;
  }
  verdict_ = std::move(finding);
  changing_since_.reset();
}

}  // namespace skep::agent::routing
