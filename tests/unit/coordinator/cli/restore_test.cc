#include <gtest/gtest.h>

#include "common/reasons/backup.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "coordinator/cli/commands/restore/params.h"
#include "coordinator/cli/commands/restore/space.h"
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

TEST(RestoreCommandTest, WarnsIfTheLatestPointIsOnAnAbandonedTimeline) {
  const protocol::ResolvedTarget point{.timeline = "before"};
  EXPECT_TRUE(contains(other_timeline_warning({}, point, "after"), "another timeline"));
  EXPECT_EQ(other_timeline_warning({}, point, "before"), "");
  EXPECT_EQ(other_timeline_warning({}, point, ""), "") << "a new cluster has no data yet";
  EXPECT_EQ(other_timeline_warning({.backup = "9c01d3be"}, point, "after"), "");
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

/// Each node has a volume of 100 GiB, of which its data takes `used`.
View view_with_used_space(const std::vector<Bytes>& used) {
  View view;
  for (const Bytes bytes : used) {
    NodeView& node = view.nodes.emplace_back();
    node.name = NodeId{"sw" + std::to_string(view.nodes.size())};
    node.health.emplace().volumes["mysql"] = {gib(100), bytes};
    node.health->galera.transfer.bytes = bytes;
  }
  return view;
}

TEST(RestoreDryRun, RefusesIfAnyDataNodeLacksSpace) {
  const protocol::ResolvedTarget point{.data_size = gib(40)};
  View view = view_with_used_space({gib(40), gib(40), gib(45)});
  const auto checked = check_space(view, point, {}, {});
  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().reason, Reason::NoSpaceToSetAside);
  EXPECT_TRUE(checked.error().message.starts_with("sw3"));
  EXPECT_TRUE(check_space(view, point, {.discard_old_data = true}, {}));
  view.nodes[2].arbitrator = true;
  EXPECT_TRUE(contains(check_space(view, point, {}, {}).value(), "It fits on sw1, sw2."));
}

TEST(RestoreDryRun, DoesNotCountWhatTheFileSystemReserves) {
  // Of a btrfs volume of 8 GiB, 517 MiB are neither used nor available.
  const auto fits = [](std::uint64_t used) {
    View view = view_with_used_space({mib(used)});
    view.nodes[0].health->volumes["mysql"] = {gib(8), mib(used), mib(517)};
    return check_space(view, {.data_size = mib(56)}, {}, {}).has_value();
  };
  EXPECT_TRUE(fits(6200));   // 1475 MiB are available, and 1445 MiB needed.
  EXPECT_FALSE(fits(6410));  // 1265 MiB are available.
}

TEST(RestoreDryRun, NeedsOnlyTheJobsNodeForOneDatabase) {
  const protocol::ResolvedTarget point{.data_size = gib(40)};
  const View view = view_with_used_space({gib(40), gib(50)});
  EXPECT_TRUE(check_space(view, point, {.database = "shop"}, NodeId{"sw1"}));
  const auto checked = check_space(view, point, {.database = "shop"}, NodeId{"sw2"});
  ASSERT_FALSE(checked);
  EXPECT_FALSE(contains(join(checked.error().explanation.fix, "\n"), "--discard-old-data"));
}

TEST(RestoreDryRun, SaysWhatItCannotKnow) {
  const protocol::ResolvedTarget point{.data_size = gib(30), .binlog_size = gib(20)};
  View view = view_with_used_space({gib(40), gib(80), gib(40)});
  view.nodes[1].health->backup.emplace().job = {.kind = protocol::BackupJobKind::Verify};
  view.nodes[2].health.reset();
  const std::string text = check_space(view, point, {}, {}).value();
  EXPECT_TRUE(contains(text, "It fits on sw1 unless the binlogs"));
  EXPECT_TRUE(contains(text, "sw2, sw3 is not known"));
  view.nodes[1].health->backup->job = {.kind = protocol::BackupJobKind::Replay};
  EXPECT_EQ(check_space(view, point, {}, {}).value(), text);
  EXPECT_TRUE(contains(check_space({}, point, {}, {}).value(), "no node yet"));
}

}  // namespace restore_test
}  // namespace skep::coordinator::restoring
