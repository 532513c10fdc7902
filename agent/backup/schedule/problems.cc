#include "agent/backup/schedule/problems.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/log.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

using protocol::BackupActivity;

constexpr std::size_t kMaxProblemLines = 8;
constexpr std::size_t kMaxProblemLineBytes = 350;

Duration doubled_delay(Duration first, Duration longest, std::uint32_t attempts) {
  return std::min(first * (1 << (std::clamp(attempts, 1U, 20U) - 1)), longest);
}

Duration retry_delay_of(const protocol::BackupProblem& problem) {
  using enum BackupActivity;
  const BackupActivity activity = problem.activity;
  if (activity == Create || activity == Verify || activity == Prune || activity == Merge ||
      activity == Replay || activity == Read)
    return slow_retry_delay(problem.failures);
  return doubled_delay(Duration{2'000}, Duration{30'000}, problem.failures);
}

}  // namespace

Duration slow_retry_delay(std::uint32_t attempts) {
  return doubled_delay(Duration{30'000}, std::chrono::hours(4), attempts);
}

void Problems::record(BackupActivity activity, const Result<void>& outcome, Now now) {
  if (outcome) {
    if (entries_.erase(activity) > 0)
      log::info("activity_recovered", {{"activity", to_string(activity)}});
    return;
  }
  const Error error = reportable_error(outcome.error());
  auto& [problem, retry_at] = entries_[activity];
  if (problem.reason != error.reason)
    log::warn("activity_failed", {{"activity", to_string(activity)}, {"error", one_line(error)}});
  problem = {.activity = activity,
             .since = problem.failures == 0 ? now.utc : problem.since,
             .failures = problem.failures + 1,
             .reason = error.reason,
             .message = error.message,
             .explanation = error.explanation};
  retry_at = now.tick + retry_delay_of(problem);
}

void Problems::retry_now() {
  for (auto& [activity, entry] : entries_) entry.retry_at = {};
}

bool Problems::may_try(BackupActivity activity, Tick now) const {
  const auto entry = entries_.find(activity);
  return entry == entries_.end() || now >= entry->second.retry_at;
}

const protocol::BackupProblem* Problems::find(BackupActivity activity) const {
  const auto entry = entries_.find(activity);
  return entry == entries_.end() ? nullptr : &entry->second.problem;
}

std::vector<protocol::BackupProblem> Problems::list() const {
  std::vector<protocol::BackupProblem> all;
  all.reserve(entries_.size());
  for (const auto& [activity, entry] : entries_) all.push_back(entry.problem);
  return all;
}

Error reportable_error(Error error) {
  if (error.reason == Reason::None) error.reason = Reason::BackupJobFailed;
  for (std::string* text : {&error.message, &error.explanation.cause})
    *text = truncated(*text, kMaxProblemLineBytes);
  for (auto* lines : {&error.explanation.evidence, &error.explanation.fix}) {
    lines->resize(std::min(lines->size(), kMaxProblemLines));
    for (std::string& line : *lines) line = truncated(line, kMaxProblemLineBytes);
  }
  return error;
}

}  // namespace skep::backup
