#include <gtest/gtest.h>

#include "common/reasons/backup.h"
#include "coordinator/cli/commands/restore/params.h"
#include "coordinator/cli/commands/restore/target.h"

namespace skep::coordinator::restoring {
namespace restore_test {

TEST(RestoreCommandTest, RejectsAmbiguousTargets) {
  EXPECT_FALSE(parse_target({.to_gtid = "5120"}, Utc{}));
  EXPECT_FALSE(parse_target({.to_time = "2026-11-23 14:05"}, Utc{}));
  EXPECT_TRUE(parse_target({.to_time = "2026-11-23T14:05:00Z"}, Utc{})->to_time);
}

TEST(RestoreCommandTest, ExplainsHowToRestoreTheLatestPoint) {
  const auto target = parse_target({.backup = "latest"}, Utc{});
  ASSERT_FALSE(target);
  EXPECT_TRUE(target.error().explanation.fix.at(0).starts_with("skep restore  #"));
}

TEST(RestoreCommandTest, NeedsTheBackupsSeriesAndAppliesNoOtherEdit) {
  const protocol::ResolvedTarget point{.series = "10.11"};
  Config config;
  config.galera.series = "11.8";
  config.galera.settings = {"max_connections=7"};
  View view;
  view.server_settings = protocol::ServerSettings{.series = "11.8"};
  EXPECT_EQ(make_params(config, view, point, {}).error().reason, Reason::RestoreNeedsOtherSeries);
  config.galera.series = "10.11";
  EXPECT_EQ(make_params(config, view, point, {})->server.series, "10.11");
  view.server_settings->series = "10.11";
  EXPECT_EQ(make_params(config, view, point, {})->server, view.server_settings);
}

TEST(RestoreCommandTest, ResumesOnlyForTheSameTarget) {
  const protocol::RestoreTarget unfinished{.backup = "b1", .to_gtid = "700-7000-9"};
  EXPECT_TRUE(repeats_target({}, unfinished));
  EXPECT_TRUE(repeats_target({.to_gtid = "700-7000-9"}, unfinished));
  EXPECT_FALSE(repeats_target({.to_gtid = "700-7000-8"}, unfinished));
  EXPECT_FALSE(repeats_target({.backup = "b1"}, unfinished));
}

}  // namespace restore_test
}  // namespace skep::coordinator::restoring
