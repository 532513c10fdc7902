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
    if (!probe->tables && last_finding_ == Usability::Usable) access_error_ = probe->tables.error();
    sample_ = *std::move(probe);
    if (last_finding_ == Usability::Down || !sample_->wsrep_on) sample_.reset();
  } else if (probe.error().reason == Reason::SqlAccessDenied ||
             probe.error().reason == Reason::CertificateUntrusted) {
    access_error_ = probe.error();
    changing_since_.reset();
    sample_.reset();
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
  if (sample.last_committed >= lag_target_ || !sample_) {
    lag_target_ = expected.newest_seqno;
    lag_since_ = now;
  }
  if (!sample.primary || sample.state_uuid != expected.state_uuid) return {Usability::Down};
  if (!sample.wsrep_on) return {Usability::NotReplicating, "wsrep_on is OFF"};

  const bool synced = sample.state == "Synced";
  const bool was_down =
      verdict_.usability == Usability::Down || verdict_.usability == Usability::Unreachable;
  // Both a joiner and a former donor are Joined while they catch up.
  const bool desynced = sample.state == "Donor/Desynced" || (sample.state == "Joined" && !was_down);
  if (!synced && !desynced) return {Usability::Down};
  // A member that may already have clients only lags, as long as another has reached the mark.
  const bool is_new = was_down || (verdict_.usability == Usability::Unknown &&
                                   expected.newest_seqno < expected.high_water_mark);
  if (is_new && sample.last_committed < expected.high_water_mark)
    return {.usability = Usability::Down, .catching_up = synced};

  if (sample.rejects_queries) return {Usability::RejectsQueries, "wsrep_reject_queries is set"};
  if (!sample.ready) return {Usability::RejectsQueries, "wsrep_ready is OFF"};
  if (now - lag_since_ >= kMaxLag && (desynced || sample.receive_queue > kMaxSyncedQueue)) {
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
    if (wait > 0s && (!repeated || now - *changing_since_ < wait)) return;
  }
  verdict_ = std::move(finding);
  changing_since_.reset();
}

}  // namespace skep::agent::routing
