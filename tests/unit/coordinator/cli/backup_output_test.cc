#include <gmock/gmock.h>

#include "common/reasons/backup.h"
#include "coordinator/render/backup/events.h"
#include "coordinator/render/backup/job.h"
#include "coordinator/render/backup/list.h"
#include "coordinator/render/backup/status.h"
#include "coordinator/render/changes/operation_result.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace backup_output_test {

using testing::HasSubstr;

TEST(BackupOutputTest, ListShowsAFailedVerificationWithoutControlCharacters) {
  const protocol::BackupList list{
      .backups = {{.id = "4f2a91c7",
                   .verification = protocol::ListedVerification{.message = "bad\x1bpage"}}}};
  EXPECT_THAT(backup_list_text(list, "vega", Utc{}, Style{}),
              HasSubstr("4f2a91c7 failed: bad page"));
}

TEST(BackupOutputTest, EventsOfferThePointBeforeTheStatement) {
  protocol::ArchivedEvents found{.events = {{.gtid = "700-7000-9"}}, .archived_until = Utc{}};
  EXPECT_THAT(backup_events_text(found, "skep restore", Style{}), HasSubstr("No backup reaches"));
  found.events[0].before = protocol::RestoreTarget{.backup = "4f2a91c7", .to_gtid = "700-7000-8"};
  EXPECT_THAT(backup_events_text(found, "skep restore", Style{}),
              HasSubstr("skep restore 4f2a91c7 --to-gtid 700-7000-8\n"));
}

TEST(BackupOutputTest, ADryRunSaysWhatItWouldRemove) {
  EXPECT_THAT(
      prune_text({.dry_run = true, .backups = {{.id = "a"}, {.id = "b", .kept_as = {"last"}}}}),
      HasSubstr("Would remove 1 backup and 0 binlog segments."));
}

TEST(BackupOutputTest, StatusWaitsForTheBackupNodeOnlyWhileAMemberServes) {
  View view{.serving = true, .backups = {.configured = true}};
  EXPECT_THAT(backup_headline(view), testing::ElementsAre("waiting for the backup status"));
  view.serving = false;
  EXPECT_THAT(backup_headline(view), testing::IsEmpty());
}

TEST(BackupOutputTest, UpShowsAWarningWithItsFix) {
  EXPECT_EQ(backup_warnings_text({.configured = true}), "");
  const ActiveCondition warning{.reason = Reason::RepositoryAwaitsRestore,
                                .message = "the repository belongs to an earlier cluster",
                                .explanation = {.fix = {"skep restore"}}};
  EXPECT_EQ(backup_warnings_text({.warnings = {warning}}),
            "Warning: the repository belongs to an earlier cluster\n  Fix       skep restore\n");
}

TEST(BackupOutputTest, RestoreWarnsUnlessTheArchiveReachesThePresentData) {
  const auto warns = [](void (*change)(BackupView&)) {
    View view{.backups = {.archive_lag = Duration(4'000)}, .writer = NodeId("sw1")};
    view.backups.repository.emplace().range.emplace();
    change(view.backups);
    return !unarchived_data_warning(view).empty();
  };
  EXPECT_FALSE(warns([](BackupView&) {}));
  EXPECT_TRUE(warns([](BackupView& view) { view.repository.reset(); }));
  EXPECT_TRUE(warns([](BackupView& view) { view.repository->range.reset(); }));
  EXPECT_TRUE(warns([](BackupView& view) { view.archive_lag.reset(); }));
  EXPECT_TRUE(warns([](BackupView& view) { view.archive_lag = std::chrono::minutes(1); }));
  EXPECT_TRUE(warns([](BackupView& view) { view.repository->last_gap.emplace(); }));
  EXPECT_FALSE(warns([](BackupView& view) { view.repository->last_gap.emplace().to = Utc{}; }));
  EXPECT_EQ(unarchived_data_warning(View{}), "") << "a backup cannot be made without a writer";
}

TEST(BackupOutputTest, RestoreWarnsIfItCouldNotArchiveTheLastTransactions) {
  const auto result = [](StepState state) {
    View view = sample::restarting();
    view.operations[0].params = RestoreParams{};
    view.operations[0].state = OperationState::Succeeded;
    view.operations[0].steps = {{StepKind::FlushArchive, NodeId("sw1"), state}};
    return operation_result_text({}, view, /*via_service=*/false, Style{});
  };
  EXPECT_THAT(result(StepState::Failed), HasSubstr("could not be archived"));
  EXPECT_THAT(result(StepState::Done), testing::Not(HasSubstr("Warning")));
}

}  // namespace backup_output_test
}  // namespace skep::coordinator
