#include <gmock/gmock.h>

#include "coordinator/cli/render/backup_events.h"
#include "coordinator/cli/render/backup_job.h"
#include "coordinator/cli/render/backup_list.h"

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

}  // namespace backup_output_test
}  // namespace skep::coordinator
