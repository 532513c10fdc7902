// When may this member stop waiting for a peer sooner than usual?
//
// Galera blocks all writes until it has dropped a crashed member, which takes 6 s. When the
// coordinator relays that a peer's process has exited (exit_detector.h), this member shortens its
// timeouts, so that Galera gets there in 1 s. Galera still decides who is dropped and who has
// quorum, so no report, true or false, can lose a commit.
//
// The risk is to availability: the short timeouts also apply between the survivors, and a stall of
// half a second can then split them. So the timeouts are short only while the reported process is
// in the view, and are restored after kViewTimeout at the latest. The original values are written
// to the *undo file* before they are changed, so that a restarted agent can restore them.
//
//   Idle -> CheckView -> ReadTimeouts -> WriteUndo -> Shorten -> AwaitView -> Restore -> RemoveUndo

#include "agent/failover/timeout_override.h"

#include "agent/effects/results.h"
#include "agent/failover/membership.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::failover {
namespace {

constexpr Duration kViewPollInterval{100};
constexpr Duration kUndoRetryDelay{1'000};

}  // namespace

void TimeoutOverride::on_report(const protocol::MemberExited& report,
                                const protocol::NodeSpec& spec, Tick now) {
  // A second override would read the short timeouts as the originals, and make them permanent.
  if (step_ != Step::Idle) return;
  if (!spec.galera.fast_failover || spec.paused) return;
  // Survivors without a majority cannot go on writing, however soon they drop the process.
  if (!report.leaves_majority()) return;
  report_ = report;
  deadline_ = now + kViewTimeout;
  step_ = Step::CheckView;
  due_ = now;
}

std::optional<Effect> TimeoutOverride::next(const protocol::NodeSpec& spec, Tick now) {
  if (!due_ || now < *due_) return std::nullopt;
  due_.reset();
  switch (step_) {
    case Step::ReadUndo:
      return ReadFile{.path = kUndoPath};
    case Step::CheckView:
    case Step::AwaitView:
      return read_membership(spec);
    case Step::ReadTimeouts:
      return query_timeouts(socket_);
    case Step::WriteUndo:
      return ReplaceFile{.path = kUndoPath, .text = format_timeouts(original_)};
    case Step::Shorten:
      return shorten_timeouts(socket_);
    case Step::Restore:
      return restore_timeouts(socket_, original_);
    case Step::RemoveUndo:
      return RemoveFile{.path = kUndoPath};
    case Step::Idle:
      break;
  }
  return std::nullopt;
}

void TimeoutOverride::on_result(const EffectResult& result, Tick now) {
  const Step previous = step_;
  step_ = advance(result, now);
  if (step_ == Step::Idle) return;
  const Duration delay = step_ == Step::AwaitView ? kViewPollInterval : kUndoRetryDelay;
  due_ = step_ == previous ? now + delay : now;
}

TimeoutOverride::Step TimeoutOverride::advance(const EffectResult& result, Tick now) {
  switch (step_) {
    case Step::ReadUndo:
      return on_undo_file(result);
    case Step::CheckView:
      // A report can arrive after Galera has dropped the process. Acting on it is all risk.
      return is_reported_view(result) ? Step::ReadTimeouts : Step::Idle;
    case Step::ReadTimeouts:
      return on_timeouts(result);
    case Step::WriteUndo:
      // Nothing is shortened without the undo file. A failed write may have left one all the same.
      return result && now < deadline_ ? Step::Shorten : Step::Restore;
    case Step::Shorten:
      // The options are set one at a time, so some may be short even after a failure.
      if (!result) {
        log::warn("fast_failover_failed", {{"message", result.error().message}});
        return Step::Restore;
      }
      log::info("fast_failover_started",
                {{"peer", report_.node.value}, {"process", report_.process}});
      return Step::AwaitView;
    case Step::AwaitView:
      return is_reported_view(result) && now < deadline_ ? Step::AwaitView : Step::Restore;
    case Step::Restore:
      // This is repeated until it works, and the undo file stays until then. Only a server that has
      // exited needs nothing restored: the short timeouts were in its memory alone.
      if (!result && result.error().code != Code::NotFound) return Step::Restore;
      log::info("fast_failover_ended", {{"restored", format_timeouts(original_)}});
      return Step::RemoveUndo;
    case Step::RemoveUndo:
      return result ? Step::Idle : Step::RemoveUndo;
    case Step::Idle:
      break;
  }
  return Step::Idle;
}

/// An undo file means that the agent was stopped during an override. Until the file has been read,
/// the server's timeouts may be the short ones, so no report is accepted.
TimeoutOverride::Step TimeoutOverride::on_undo_file(const EffectResult& result) {
  const auto text = file_text(result);
  if (!text) return Step::ReadUndo;
  const auto saved = parse_timeouts(text->value_or(""));
  if (!saved) return Step::Idle;
  original_ = *saved;
  return Step::Restore;
}

TimeoutOverride::Step TimeoutOverride::on_timeouts(const EffectResult& result) {
  const auto current = read_timeouts(result);
  // What cannot be read could not be restored.
  if (!current) return Step::Idle;
  original_ = *current;
  return Step::WriteUndo;
}

bool TimeoutOverride::is_reported_view(const EffectResult& result) const {
  const auto membership = parse_membership(result);
  return membership && membership->view == report_.view &&
         contains(membership->others, report_.process);
}

}  // namespace skep::agent::failover
