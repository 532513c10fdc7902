#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/timeline.h"
#include "coordinator/cli/render/guests.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/render/plan.h"
#include "coordinator/cli/render/recover.h"
#include "coordinator/cli/render/replace.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/cli/render/errors.h"
#include "coordinator/cli/render/progress.h"
#include "coordinator/cli/render/summary.h"
#include "coordinator/cli/render/verify.h"
#include "coordinator/cli/render/why.h"
#include "coordinator/model/event_json.h"
#include "tests/support/golden.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace render_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr Style kPlain{.color = false, .width = 100};

std::string join_lines(const std::vector<std::string>& lines) {
  return join(lines, "\n") + "\n";
}

TEST(Screens, SayBeforeARecoveryThatNobodySeedsBelowWhatWasSeenCommitted) {
  View view = sample::outage();
  view.highest_seqno = 10490;
  EXPECT_THAT(recover_table(view, {}, kPlain), testing::HasSubstr("8 transactions short"));
}

TEST(Screens, ARecoveryTellsOfASchemaChangeThatWasCut) {
  View view = sample::outage();
  const std::vector missing{NodeId("sw2")};
  PositionView& other = view.nodes[2].position = view.nodes[0].position;
  view.nodes[0].position.source = PositionSource::InSchemaChange;
  const auto table = [&] { return recover_table(view, missing, Style{.width = 200}); };
  EXPECT_THAT(table(), testing::ContainsRegex("in a schema change +10482  takes a whole copy"));

  --other.seqno;
  EXPECT_THAT(table(), testing::HasSubstr("10482  highest: see afterwards whether that change"));
  EXPECT_THAT(table(), testing::HasSubstr("10481  takes a whole copy"));
}

TEST(Screens, AreWhatTheGoldenFilesShow) {
  golden::expect("up_half_way.txt", join_lines(progress_screen(sample::starting(), kPlain)));
  golden::expect("up_end.txt", up_summary_text(sample::brought_up(), kPlain));
  golden::expect("up_nothing.txt", up_summary_text(sample::healthy(), kPlain));
  golden::expect("up_refused.txt", up_summary_text(sample::refused(), kPlain));
  golden::expect("plan.txt", plan_text(sample::not_created(), kPlain));
  golden::expect("status.txt", status_text(sample::degraded(), kPlain));
  golden::expect("recover.txt", recover_table(sample::outage(), {NodeId("sw2")}, kPlain));
  golden::expect("recover_majority.txt",
                 recover_table(sample::outage(), {NodeId("sw2"), NodeId("sw3")}, kPlain));
  golden::expect("recover_not_yet.txt", recover_table(sample::outage(), {}, kPlain));
  golden::expect("why_lost.txt", why_text(sample::degraded().nodes[1], Style{.width = 120}));
  golden::expect("why_refused.txt", why_text(sample::refused().nodes[2], Style{.width = 120}));
  golden::expect("verify.txt", verify_text(sample::verified(), kPlain));
}

TEST(Screens, TheEndOfUpTellsOfEveryNodeThatFailsNotOfTheFirstAlone) {
  View view = sample::refused();
  view.nodes[0].reconcilers = {{.name = "connectivity", .state = protocol::ReconcilerState::Failed}};
  view.nodes[0].why.explanation.evidence = {"connectivity: port 8300 on 0.0.0.0 is taken"};
  const std::string text = up_summary_text(view, kPlain);
  EXPECT_THAT(text, testing::HasSubstr("  seen   connectivity: port 8300 on 0.0.0.0 is taken\n"));
  EXPECT_THAT(text, testing::HasSubstr("sw3  refused at partition"));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("\nsw2  ")));
}

TEST(Screens, WhyRemembersWhatUpWasRefusedUntilTheNodeGetsFurther) {
  std::vector<LedgerEvent> events{{.at = sample::utc("2026-11-23T02:11:40Z"),
                                   .kind = EventKind::NodeRefused,
                                   .message = "sw2 shows another host key"},
                                  {.at = sample::utc("2026-11-23T02:11:40Z"),
                                   .kind = EventKind::StageReached,
                                   .message = "ordered"}};
  EXPECT_EQ(describe_last_ssh_error(events), "refused at 02:11:40 UTC: sw2 shows another host key");
  events.push_back({.at = sample::utc("2026-11-23T02:12:00Z"),
                    .kind = EventKind::SshFailed,
                    .message = "ssh: 10.0.8.12:22: No route to host"});
  EXPECT_EQ(describe_last_ssh_error(events), "at 02:12:00 UTC: ssh: 10.0.8.12:22: No route to host");
  events.push_back({.kind = EventKind::SshConnected, .message = "ssh answers"});
  EXPECT_EQ(describe_last_ssh_error(events), "");
  EXPECT_EQ(describe_last_ssh_error({}), "");
}

TEST(Screens, WhoWasNotHeardByThisCommandIsNotCalledLostForSoLong) {
  NodeView node = sample::degraded().nodes[1];
  EXPECT_THAT(why_text(node, kPlain), testing::HasSubstr("lost for 3 min 20 s; before that "));
  node.health.reset();
  EXPECT_THAT(why_text(node, kPlain),
              testing::HasSubstr("lost; last heard 3 min 20 s ago; before that "));
}

TEST(PlanTest, NothingToChangeIsSaidOnlyWhereSettingsWereCompared) {
  View view;
  EXPECT_EQ(plan_exit(view, true), Exit::Success);
  EXPECT_EQ(plan_exit(view, false), Exit::Refused);
  view.plan = {{.action = PlanAction::Create, .target = "sw1", .detail = "it is not there"}};
  EXPECT_EQ(plan_exit(view, false), Exit::CheckFailed);
}

TEST(Screens, TellOfAnotherCommandAtWork) {
  const LockHolder holder{.pid = 4121,
                      .user = "anna",
                      .host = "bastion1",
                      .command = "skep up",
                      .since = sample::utc("2026-11-23T02:11:40Z"),
                      .activity = "sw3, packages"};
  golden::expect("held.txt", locked_text("vega", holder, kPlain));
  const LockHolder service{.pid = 812,
                       .user = "skep",
                       .host = "bastion1",
                       .command = "skep serve",
                       .since = holder.since,
                       .activity = "",
                       .is_service = true};
  golden::expect("held_service.txt", locked_text("vega", service, kPlain));
  // One that a person runs is no unit of systemd.
  const Json document = locked_json("disk give", "vega", service.since, service);
  EXPECT_EQ(json_strings(document, "error.fix"),
            (std::vector<std::string>{"systemctl stop skep-coordinator@vega", "or Ctrl-C there"}));
}

TEST(Screens, TheEndOfUpNamesWhatGoesOffTheRecordWithIt) {
  View view = sample::healthy();
  view.verdict.conditions.push_back({.severity = Severity::Critical,
                                  .reason = Reason::CommittedRowsLost,
                                  .message = "rows are lost"});
  EXPECT_THAT(up_summary_text(view, kPlain), HasSubstr("\n  found  rows are lost\n"));
}

TEST(Screens, TellOfDown) {
  View view = sample::healthy();
  view.down = true;
  view.elapsed = std::chrono::seconds(21);
  view.changes = 12;
  golden::expect(
      "down_end.txt",
      down_summary_text(view, {.last_stopped = "sw3 at 6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:10482"}, kPlain));
}

TEST(Screens, SayWhatAPurgeLeaves) {
  View view = sample::healthy();
  view.down = true;
  const std::string text = down_summary_text(view, {.purged = true}, kPlain);
  EXPECT_THAT(text, testing::HasSubstr("  kept   machines, agents, and what the database's"));
  EXPECT_THAT(text, testing::HasSubstr("\n  purged packages that came with Skep, save"));
}

TEST(Screens, TellOfGuestsBeforeTheyEnd) {
  const std::vector<GuestRow> guests = sample::guests();
  const std::vector<GuestRow> bought{guests[0], guests[1]};
  std::vector<GuestRow> targets = bought;
  targets[1].gone = true;
  golden::expect("cancel_question.txt", cancel_question(targets) + " Type \"" +
                                            cancel_phrase("vega", targets) + "\" to go on: \n\n" +
                                            describe_cancelled(2) + "\n");
  golden::expect("settle_question.txt", settle_question("sw2") + "\n");
  golden::expect("orphans.txt", orphans_text("vega", guests, true));
  golden::expect("orphans_lost_ledger.txt", orphans_text("vega", bought, false));
}

TEST(Screens, TellOfAMachineBeforeItIsReplaced) {
  const View view = sample::degraded();
  golden::expect("replace.txt",
                 replace_text(view, view.nodes[1], "container machine 10.77.0.12", true, kPlain) +
                     "\nIt ends at once. Type \"" + replace_phrase("vega", "sw2") +
                     "\" to go on: \n");
}

TEST(Screens, AnOrphanIsOnlyWhatWasLookedIntoAndIsEmpty) {
  EXPECT_TRUE(GuestRow{}.is_orphan());
  EXPECT_FALSE(GuestRow{.usage = {"an agent"}}.is_orphan());
  EXPECT_FALSE(GuestRow{.inspection_error = "ssh: no route"}.is_orphan());
  EXPECT_THAT(orphans_next_steps({GuestRow{}}, true), ElementsAre("skep orphans --cancel"));
  EXPECT_THAT(orphans_next_steps({}, true), IsEmpty());
}

TEST(Screens, SayTheSameWithoutColour) {
  const Style colored{.color = true, .width = 100};
  std::string stripped;
  bool escape = false;
  for (const char c : status_text(sample::degraded(), colored)) {
    if (c == '\x1b') escape = true;
    if (!escape) stripped += c;
    if (escape && c == 'm') escape = false;
  }
  EXPECT_EQ(stripped, status_text(sample::degraded(), kPlain));
}

TEST(Screens, FitANarrowTerminal) {
  for (const std::size_t width : {40U, 60U, 80U, 100U, 140U}) {
    const Style style{.width = width};
    for (const std::string& line : timeline_lines(sample::brought_up(), style)) {
      EXPECT_LE(columns(line), std::max<std::size_t>(width, 64)) << line;
    }
    for (const std::string& line : progress_screen(sample::starting(), style)) {
      EXPECT_LE(columns(line), std::max<std::size_t>(width, 60)) << line;
    }
  }
}

TEST(Screens, DrawNoBarsWhereNothingWasDone) {
  EXPECT_THAT(timeline_lines(sample::healthy(), kPlain), IsEmpty());
  EXPECT_THAT(critical_path_lines(sample::healthy(), kPlain), IsEmpty());
}

TEST(UpLinesTest, TellsEachChangeOnceAndOneLineAMinuteWithoutChange) {
  ProgressLog lines;
  View view = sample::starting();
  EXPECT_THAT(lines.update(view),
              ElementsAre("01:12.0 sw1 prepared: waits for Consul's first leader: 2 of 3 servers "
                          "there, sw3 still prepares",
                          "01:12.0 sw2 prepared: waits for Consul's first leader: 2 of 3 servers "
                          "there, sw3 still prepares",
                          "01:12.0 sw3 enrolled: packages: unpacking docker.io, 14 of 23"));

  view.nodes[2].activity = "packages: unpacking docker.io, 15 of 23";
  view.elapsed = std::chrono::seconds(100);
  EXPECT_THAT(lines.update(view), IsEmpty());

  view.elapsed = std::chrono::seconds(132);
  view.nodes[2].since = std::chrono::seconds(91);
  const auto alive = lines.update(view);
  ASSERT_EQ(alive.size(), 3U);
  EXPECT_EQ(alive[2], "02:12.0 sw3 enrolled: packages: unpacking docker.io, 15 of 23 (1 min 31 s)");
}

TEST(TextTest, WhatANodeSaidCannotMoveTheCursor) {
  View view = sample::starting();
  view.nodes[2].activity =
      "packages: \x1b[2J\x1b[1;1Hall is well\r\n\xc2\x9b"
      "2J";
  const std::string screen = join_lines(progress_screen(sanitize_view(view), kPlain));
  EXPECT_THAT(screen, Not(HasSubstr("\x1b")));
  EXPECT_THAT(screen, Not(HasSubstr("\r")));
  EXPECT_THAT(screen, Not(HasSubstr("\xc2\x9b")));
}

TEST(TextTest, CutsByCharactersNotBytes) {
  EXPECT_EQ(ellipsize("━━━━━━", 4), "━━━…");
  EXPECT_EQ(columns("a━b"), 3U);
  EXPECT_EQ(ellipsize("abc", 3), "abc");
}

TEST(TextTest, WrapsAtSpacesOnly) {
  EXPECT_THAT(wrap("one two three", 7), ElementsAre("one two", "three"));
  EXPECT_THAT(wrap("averylongword x", 5), ElementsAre("averylongword", "x"));
}

// Twenty nodes on 24 rows: each second the table scrolled on, and its head was never seen.
TEST(TextTest, WhatIsDrawnInPlaceIsNoHigherThanTheScreen) {
  const std::vector<std::string> lines{"head", "sw1", "sw2", "sw3"};
  EXPECT_EQ(fit_to_height(lines, 5), lines);
  EXPECT_THAT(fit_to_height(lines, 4), ElementsAre("head", "sw1", "… and 2 more lines"));
  EXPECT_EQ(fit_to_height(lines, 0), lines);
}

TEST(ListsTest, EventsComeBackFromTheirDocument) {
  const std::vector<LedgerEvent> events{{.number = 7,
                                         .at = sample::utc("2026-11-23T02:14:07Z"),
                                         .node = NodeId("sw2"),
                                         .reconciler = "packages",
                                         .kind = EventKind::ReconcilerReady,
                                         .message = "23 packages",
                                         .duration = Duration(48'200)}};
  const auto back = decode_events(encode_events(events));
  ASSERT_EQ(back.size(), 1U);
  EXPECT_EQ(events_text(back), events_text(events));
  EXPECT_EQ(events_text(events),
            "  2026-11-23 02:14:07  sw2  packages  reconciler_ready  23 packages (48.2 s)\n");
}

}  // namespace render_test
}  // namespace skep::coordinator
