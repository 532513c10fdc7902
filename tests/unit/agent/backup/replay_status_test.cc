// When a replay counts as finished or stalled, and what its failure says.

#include "agent/backup/mariadb/replay_status.h"

#include <gtest/gtest.h>

#include "agent/backup/mariadb/tool_errors.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup::replay_status_test {
namespace {

using enum ReplayStallDetector::Verdict;
using protocol::Gtid;
using std::chrono::hours;
using std::chrono::seconds;

constexpr Gtid kFirst{700, 7000, 5};
constexpr Gtid kImported{0, 1, 90};
constexpr Gtid kLast{700, 7000, 6};

RelayLog sample_relay_log() {
  return {.transactions = {{kFirst, 256}, {kImported, 400}, {kLast, 600}}, .size = 900};
}

ReplayStatus status_of(std::uint64_t offset, const std::string& gtids, const std::string& work,
                       const std::vector<std::string>& states = {}) {
  SqlRow slave(50);
  slave[7] = kRelayLogName;
  slave[8] = std::to_string(offset);
  slave[11] = "Yes";
  std::vector<SqlRow> rows{slave, {gtids, work}};
  for (const std::string& state : states) rows.push_back({state});
  return parse_replay_status(rows);
}

ReplayStatus deadlocked_workers() {
  return status_of(400, "700-7000-5", "7",
                   {"Waiting for table metadata lock", "Waiting for prior transaction to commit"});
}

TEST(ReplayStatus, IsFinishedOnlyOnceTheLastTransactionIsCommitted) {
  EXPECT_TRUE(status_of(900, "0-1-90,700-7000-6", "1").has_applied(sample_relay_log()));
  EXPECT_FALSE(status_of(900, "0-1-90,700-7000-5", "1").has_applied(sample_relay_log()));
  EXPECT_FALSE(status_of(600, "0-1-90,700-7000-6", "1").has_applied(sample_relay_log()));
  EXPECT_FALSE(parse_replay_status({}).has_applied({}));
}

TEST(RelayLog, NamesTheTransactionsAroundAnOffset) {
  const RelayLog relay = sample_relay_log();
  EXPECT_EQ(relay.gtid_before(4, 700), std::nullopt);
  EXPECT_EQ(relay.gtid_from(4), kFirst);
  EXPECT_EQ(relay.gtid_before(600, 700), kFirst);  // An imported one cannot be a target.
  EXPECT_EQ(relay.gtid_from(600), kLast);
  EXPECT_EQ(relay.gtid_before(900, 700), kLast);
  EXPECT_EQ(relay.gtid_from(900), std::nullopt);
  EXPECT_EQ(parse_relay_log_info("5\n/tmp/relay.000001\n600\nnone.000001\n823\n0\n"), 600U);
  EXPECT_EQ(parse_relay_log_info("5\n/tmp/relay.000002\n256\n"), 0U);
  EXPECT_EQ(parse_relay_log_info(""), 0U);
}

TEST(ReplayStall, OneStatementMayWorkForDays) {
  for (const bool is_parallel : {false, true}) {
    Tick now{};
    ReplayStallDetector detector(is_parallel, now);
    for (int pages = 0; now < Tick{} + hours(72); ++pages) {
      const auto status = status_of(400, "700-7000-5", std::to_string(pages), {"altering table"});
      ASSERT_EQ(detector.judge(status, now), Working);
      now += kReplayStallLimit - seconds(1);
      ASSERT_EQ(detector.judge(status, now), Waiting);
    }
  }
}

TEST(ReplayStall, WorkersThatWaitForEachOtherAreGivenUpSoon) {
  ReplayStallDetector detector(true, {});
  EXPECT_EQ(detector.judge(deadlocked_workers(), {}), Working);
  EXPECT_EQ(detector.judge(deadlocked_workers(), Tick{} + seconds(5)), Waiting);
  EXPECT_EQ(detector.judge(deadlocked_workers(), Tick{} + seconds(10)), Stalled);
}

TEST(ReplayStall, ASerialReplayGetsTheFullLimit) {
  ReplayStallDetector detector(false, {});
  EXPECT_EQ(detector.judge(deadlocked_workers(), {}), Working);
  EXPECT_EQ(detector.judge(deadlocked_workers(), Tick{} + seconds(60)), Waiting);
  EXPECT_EQ(detector.judge(deadlocked_workers(), Tick{} + kReplayStallLimit), Stalled);
}

TEST(ReplayFailure, SaysWhereAndWhyButNotTheStatement) {
  const Error error = explain_replay_failure(
      replay_rejected({.error = "Error 'denied' on query. Query: 'SET PASSWORD=PASSWORD(\"x\")'"}),
      kLast, kFirst);
  EXPECT_EQ(error.reason, Reason::ReplayFailed);
  EXPECT_TRUE(contains(error.message, "700-7000-6"));
  EXPECT_EQ(error.explanation.evidence.at(0), "Error 'denied' on query.");
  EXPECT_TRUE(error.explanation.fix.back().ends_with("--to-gtid 700-7000-5"));
}

TEST(ReplayFailure, IncludesACrashButNotALackOfResources) {
  const auto reason = [](int status, std::string_view log) {
    return explain_replay_failure(blame_backup(tool_error("mariadbd", status, log)), kLast, kFirst)
        .reason;
  };
  EXPECT_EQ(reason(139, "[ERROR] mariadbd got signal 11"), Reason::ReplayFailed);
  EXPECT_EQ(reason(137, ""), Reason::BackupToolFailed);
  EXPECT_EQ(reason(134, "No space left on device"), Reason::BackupToolFailed);
}

}  // namespace
}  // namespace skep::backup::replay_status_test
