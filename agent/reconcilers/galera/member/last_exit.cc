#include "agent/reconcilers/galera/member/last_exit.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "agent/datadir/corruption.h"
#include "agent/datadir/start_exit.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

// A crash after this much uptime is not part of a crash loop.
constexpr std::int64_t kStableUptimeSeconds = 600;
constexpr std::int64_t kMaxBackoffSeconds = 30;
constexpr std::uint32_t kMaxBackoffDoublings = 5;
// One more than it takes the agent to try a start without the gcache.
constexpr std::uint32_t kFailuresToSuspectData = 4;

/// Returns the restart delay after this many consecutive crashes.
std::int64_t backoff_seconds(std::uint32_t consecutive) {
  if (consecutive <= 1) return 0;
  return std::min(kMaxBackoffSeconds,
                  std::int64_t{1} << std::min(consecutive - 2, kMaxBackoffDoublings));
}

}  // namespace

bool start_was_refused(const Facts& facts) {
  if (!facts.member || facts.member->status != "exited") return false;
  return datadir::is_refusal(facts.member->exit_code);
}

std::string last_error(const Facts& facts) {
  if (facts.log.empty()) return "no log output";
  const auto mentions = [](std::string_view text) {
    return [text](const std::string& line) { return line.find(text) != std::string::npos; };
  };
  if (start_was_refused(facts)) return facts.log.back();
  // A stack trace and the server's limits follow this line.
  for (const std::string_view crash : {"Assertion failure", "got signal"}) {
    const auto line = std::find_if(facts.log.rbegin(), facts.log.rend(), mentions(crash));
    if (line != facts.log.rend()) return *line;
  }
  const auto end = std::find_if(facts.log.rbegin(), facts.log.rend(), mentions("[ERROR] Aborting"));
  if (end == facts.log.rend()) return facts.log.back();
  const auto cause = std::find_if(std::next(end), facts.log.rend(), mentions("[ERROR] "));
  return cause == facts.log.rend() ? facts.log.back() : *cause;
}

std::string describe_exit(const docker::Container& member) {
  constexpr int kSignalBase = 128;
  constexpr int kSigkill = 9;
  constexpr int kMaxSignal = 64;
  if (!member.failed()) return "MariaDB is stopped";
  const int number = member.exit_code - kSignalBase;
  if (number <= 0 || number > kMaxSignal) {
    return fmt::format("MariaDB exited with code {}", member.exit_code);
  }
  return fmt::format("MariaDB {} (signal {})", number == kSigkill ? "was killed" : "crashed",
                     number);
}

std::string find_damage(const Facts& facts) {
  const bool keeps_failing = facts.member && facts.member->failed() && facts.crashes &&
                             facts.crashes->consecutive >= kFailuresToSuspectData;
  // An error in an SST is about the donor's files.
  if (!keeps_failing || !facts.data.has_database || facts.data.sst_in_progress) return {};
  const bool may_have_had_clients =
      facts.log.size() >= kLogLines || std::ranges::any_of(facts.log, [](const std::string& line) {
        return contains(line, "ready for connections");
      });
  return may_have_had_clients ? "" : datadir::find_corruption(facts.log);
}

std::optional<Decision> back_off_after_crash(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (!member.failed()) return std::nullopt;
  // A new configuration may be the fix, so it is tried at once.
  if (member.config() != database::config_fingerprint(desired.spec, desired.host))
    return std::nullopt;
  const Crashes before = facts.crashes.value_or(Crashes{});
  if (before.finished_at != member.finished_at) {
    const auto uptime = docker::seconds_between(member.started_at, member.finished_at);
    const bool was_stable = uptime && *uptime >= kStableUptimeSeconds;
    const Crashes now{.consecutive = was_stable ? 1 : before.consecutive + 1,
                      .finished_at = member.finished_at};
    return Change{.description = "record that " + describe_exit(member),
                  .effect = ReplaceFile{.path = std::string(kCrashesPath), .text = serialize(now)}};
  }
  const bool urgent = is_bootstrap_due(facts, desired) &&
                      member.exit_code != exit_code(datadir::StartExit::WrongSeries);
  const std::int64_t backoff = urgent ? 0 : backoff_seconds(before.consecutive);
  const auto elapsed = docker::seconds_between(member.finished_at, facts.info.system_time);
  if (!elapsed || *elapsed < 0 || *elapsed >= backoff) return std::nullopt;
  const auto corruption = datadir::explain_corruption(desired.spec, facts.log);
  return Wait{.reason = Reason::MemberCrashLoop,
              .message = fmt::format(
                  "{} and has failed {} times in a row; restarting in {} s. {}",
                  describe_exit(member), before.consecutive, backoff - *elapsed,
                  corruption ? "Its data is corrupt" : "Its log says: " + last_error(facts)),
              .explanation = corruption.value_or(
                  Explanation{.fix = {"skep logs " + desired.spec.node.value + " --container db"}}),
              .recheck_after = std::chrono::seconds(std::min<std::int64_t>(backoff - *elapsed, 5))};
}

}  // namespace skep::agent::galera
