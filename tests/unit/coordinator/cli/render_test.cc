#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/health.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/render/changes/plan.h"
#include "coordinator/render/changes/progress.h"
#include "coordinator/render/changes/recover.h"
#include "coordinator/render/changes/replace.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/lists.h"
#include "coordinator/render/status/status.h"
#include "coordinator/render/status/timeline.h"
#include "coordinator/render/status/why.h"
#include "coordinator/render/text.h"
#include "coordinator/render/verify.h"
#include "tests/support/golden.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace render_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr Style kPlain{.color = false, .width = 100};

/// Returns the terminal screen after every node has been in its step for 14 seconds.
std::string progress_screen(View view, const Style& style) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/false);
  progress.update(view);
  view.elapsed += std::chrono::seconds(14);
  progress.update(view);
  return join(progress.screen(view, style), "\n") + "\n";
}

TEST(RenderTest, RecoverWarnsBelowTheHighWaterMark) {
  View view = sample::outage();
  view.highest_seqno = 10490;
  EXPECT_THAT(recover_table(view, {}, kPlain),
              testing::HasSubstr("lacks 8 committed transactions"));
}

TEST(RenderTest, RecoverShowsAnInterruptedSchemaChange) {
  View view = sample::outage();
  const std::vector missing{NodeId("sw2")};
  PositionView& other = view.nodes[2].position = view.nodes[0].position;
  view.nodes[0].position.source = PositionSource::InSchemaChange;
  const auto table = [&] { return recover_table(view, missing, Style{.width = 200}); };
  EXPECT_THAT(table(), testing::ContainsRegex("in a schema change +10482  join with a full copy"));

  --other.seqno;
  EXPECT_THAT(table(),
              testing::HasSubstr("10482  bootstrap; then check whether the schema change"));
  EXPECT_THAT(table(), testing::HasSubstr("10481  join with a full copy"));
}

TEST(RenderTest, AClusterThatCannotCommitIsStalledAndNotServing) {
  View view = sample::healthy();
  view.verdict = make_verdict({ActiveCondition{.severity = Severity::Critical,
                                               .reason = Reason::CommitsStalled,
                                               .message = "no commit for 10 s"}},
                              "", Duration{0});
  const std::string text = status_text(view, kPlain);
  EXPECT_THAT(text, HasSubstr("STALLED"));
  EXPECT_THAT(text, HasSubstr("3 of 3 members up, none can commit"));
  EXPECT_EQ(describe_cluster(view), "cannot commit");
  EXPECT_EQ(render_json(status_fields, view)["status"], "stalled");
  EXPECT_EQ(render_json(status_fields, view)["serving"], false);
}

TEST(RenderTest, StatusRoundsTheAvailabilityDownAndListsTheIncidentsOfTheLastDay) {
  using std::chrono::days, std::chrono::hours, std::chrono::seconds;
  View view = sample::healthy();
  view.availability = {.month = {.observed = days(30), .unavailable = seconds(1)}};
  view.availability.incidents = {Incident{.start = view.at - hours(2), .cause = "a recent cause"},
                                 Incident{.start = view.at - days(2), .cause = "an old cause"}};
  const std::string text = status_text(view, kPlain);
  EXPECT_THAT(text, HasSubstr("30 days 99.999 %"));
  EXPECT_THAT(text, HasSubstr("a recent cause"));
  EXPECT_THAT(text, Not(HasSubstr("an old cause")));
}

TEST(RenderTest, MatchesTheGoldenFiles) {
  golden::expect("up_progress.txt", progress_screen(sample::starting(), kPlain));
  golden::expect("up_end.txt", up_summary_text(sample::brought_up(), kPlain));
  golden::expect("up_nothing.txt", up_summary_text(sample::healthy(), kPlain));
  golden::expect("up_refused.txt", up_summary_text(sample::refused(), kPlain));
  golden::expect("plan.txt", plan_text(sample::not_created(), kPlain));
  golden::expect("status.txt", status_text(sample::degraded(), kPlain));
  golden::expect("recover.txt", recover_table(sample::outage(), {NodeId("sw2")}, kPlain));
  golden::expect("recover_majority.txt",
                 recover_table(sample::outage(), {NodeId("sw2"), NodeId("sw3")}, kPlain));
  golden::expect("recover_not_yet.txt", recover_table(sample::outage(), {}, kPlain));
  golden::expect("why_lost.txt", why_text(sample::degraded(), sample::degraded().nodes[1], kPlain));
  golden::expect("why_refused.txt",
                 why_text(sample::refused(), sample::refused().nodes[2], kPlain));
  golden::expect("verify.txt", verify_text(sample::verified(), kPlain));
}

TEST(RenderTest, FailedUpExplainsEveryFailingNode) {
  View view = sample::refused();
  view.nodes[0].reconcilers = {
      {.name = "connectivity", .state = protocol::ReconcilerState::Failed}};
  view.nodes[0].why.explanation.evidence = {"connectivity: port 8300 on 0.0.0.0 is taken"};
  const std::string text = up_summary_text(view, kPlain);
  EXPECT_THAT(text, HasSubstr("  Evidence  connectivity: port 8300 on 0.0.0.0 is taken\n"));
  EXPECT_THAT(text, HasSubstr("\nsw3 is blocked: no empty disk"));
  EXPECT_THAT(text, Not(HasSubstr("\nsw2 is ")));
}

TEST(RenderTest, WhyShowsTheLastSshErrorUntilTheNodeMakesProgress) {
  std::vector<LedgerEvent> events{{.at = sample::utc("2026-11-23T02:11:40Z"),
                                   .kind = EventKind::NodeRefused,
                                   .message = "the host key has changed"},
                                  {.at = sample::utc("2026-11-23T02:11:40Z"),
                                   .kind = EventKind::StageReached,
                                   .message = "ordered"}};
  EXPECT_EQ(describe_last_ssh_error(events), "refused at 02:11:40 UTC: the host key has changed");
  events.push_back({.at = sample::utc("2026-11-23T02:12:00Z"),
                    .kind = EventKind::SshFailed,
                    .message = "ssh: 10.0.8.12:22: No route to host"});
  EXPECT_EQ(describe_last_ssh_error(events),
            "at 02:12:00 UTC: ssh: 10.0.8.12:22: No route to host");
  events.push_back({.kind = EventKind::SshConnected, .message = "SSH is up"});
  EXPECT_EQ(describe_last_ssh_error(events), "");
  EXPECT_EQ(describe_last_ssh_error({}), "");
}

TEST(RenderTest, WhyClaimsNoOutageDurationForANodeThatThisRunNeverSaw) {
  View view = sample::degraded();
  NodeView& node = view.nodes[1];
  EXPECT_THAT(why_text(view, node, kPlain), HasSubstr("(AgentSilent, for 3m20s)"));
  node.health.reset();
  EXPECT_THAT(why_text(view, node, kPlain), HasSubstr("(AgentSilent, last seen 3m20s ago)"));
}

TEST(PlanTest, ReportsNoChangesOnlyIfSettingsWereCompared) {
  View view;
  EXPECT_EQ(plan_exit(view, true), Exit::Success);
  EXPECT_EQ(plan_exit(view, false), Exit::Refused);
  view.plan = {{.action = PlanAction::Create, .target = "sw1", .detail = "create the machine"}};
  EXPECT_EQ(plan_exit(view, false), Exit::CheckFailed);
}

TEST(RenderTest, NamesTheLockHolder) {
  const LockHolder holder{.pid = 4121,
                          .user = "anna",
                          .host = "bastion1",
                          .command = "skep up",
                          .since = sample::utc("2026-11-23T02:11:40Z"),
                          .activity = "sw3, packages"};
  golden::expect("locked.txt", error_text(locked_error("vega", holder), kPlain));
  const LockHolder service{.pid = 812,
                           .user = "skep",
                           .host = "bastion1",
                           .command = "skep serve",
                           .since = holder.since,
                           .activity = "",
                           .is_service = true};
  golden::expect("locked_service.txt", error_text(locked_error("vega", service), kPlain));
  // The service may run in a terminal instead of under systemd.
  const Json document =
      error_json("adopt", "vega", service.since, Exit::Locked, locked_error("vega", service));
  EXPECT_EQ(json_strings(document, "error.fix").at(0),
            "systemctl stop skep-coordinator@vega  # or press Ctrl-C in its terminal");
}

TEST(RenderTest, UpShowsTheLatchedConditionsThatItClears) {
  View view = sample::healthy();
  view.verdict.conditions.push_back({.severity = Severity::Critical,
                                     .reason = Reason::CommittedRowsLost,
                                     .message = "rows are lost"});
  EXPECT_THAT(up_summary_text(view, kPlain), HasSubstr("\nCRITICAL  rows are lost\n"));
}

TEST(RenderTest, UpWarnsOfADiskThatLacksItsNewKeys) {
  View view = sample::healthy();
  view.nodes[1].reconcilers.push_back({.name = protocol::reconciler::kEncryption,
                                       .state = protocol::ReconcilerState::Ready,
                                       .message = "keys are missing",
                                       .reason = Reason::DiskKeysOutdated});
  EXPECT_THAT(up_summary_text(view, kPlain), HasSubstr("WARNING  sw2: keys are missing"));
}

TEST(RenderTest, SummarizesDown) {
  View view = sample::healthy();
  view.down = true;
  view.elapsed = std::chrono::seconds(21);
  view.changes = 12;
  golden::expect(
      "down_end.txt",
      down_summary_text(view, {.last_stopped = "sw3 at 6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:10482"},
                        kPlain));
}

TEST(RenderTest, ListsWhatPurgeKeeps) {
  View view = sample::healthy();
  view.down = true;
  const std::string text = down_summary_text(view, {.purged = true}, kPlain);
  EXPECT_THAT(text, HasSubstr("  Kept      machines, agents, data\n"));
  EXPECT_THAT(text, HasSubstr("  Removed   the packages that Skep installed, except"));
}

TEST(RenderTest, ListsGuestsBeforeCancelling) {
  const std::vector<GuestRow> guests = sample::guests();
  const std::vector<GuestRow> bought{guests[0], guests[1]};
  std::vector<GuestRow> targets = bought;
  targets[1].gone = true;
  golden::expect("cancel_question.txt", cancel_question(targets) + "\nType \"" +
                                            cancel_phrase("vega", targets) +
                                            "\" to continue: \n\n" + describe_cancelled(2) + "\n");
  golden::expect("settle_question.txt", settle_question("sw2") + "\n");
  golden::expect("orphans.txt", orphans_text("vega", guests, true));
  golden::expect("orphans_lost_ledger.txt", orphans_text("vega", bought, false));
}

TEST(RenderTest, DescribesTheMachineBeforeReplacingIt) {
  View view = sample::degraded();
  view.nodes[1].position.source = PositionSource::Excluded;
  view.nodes[1].address = "10.77.0.12";
  view.nodes[2].address = "10.77.0.13";
  golden::expect("replace.txt",
                 replace_text(view, {.nodes = {NodeId("sw2"), NodeId("sw3")}}, kPlain) +
                     "\nThis cannot be undone.\nType \"" + replace_phrase("vega", "sw2 sw3") +
                     "\" to continue: \n");
}

TEST(RenderTest, OnlyAnInspectedUnusedGuestIsAnOrphan) {
  EXPECT_TRUE(GuestRow{}.is_orphan());
  EXPECT_FALSE(GuestRow{.usage = {"an agent"}}.is_orphan());
  EXPECT_FALSE(GuestRow{.inspection_error = "ssh: no route"}.is_orphan());
  EXPECT_THAT(orphans_next_steps({GuestRow{}}, true), ElementsAre("skep machine orphans --cancel"));
  EXPECT_THAT(orphans_next_steps({}, true), IsEmpty());
}

TEST(RenderTest, ColorDoesNotChangeTheText) {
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

TEST(RenderTest, FitsANarrowTerminal) {
  for (const std::size_t width : {40U, 60U, 80U, 100U, 140U}) {
    const Style style{.width = width};
    for (const std::string& line : timeline_lines(sample::brought_up(), style)) {
      EXPECT_LE(columns(line), std::max<std::size_t>(width, 64)) << line;
    }
    for (const std::string& line : split_lines(progress_screen(sample::starting(), style))) {
      EXPECT_LE(columns(line), std::max<std::size_t>(width, 60)) << line;
    }
  }
}

TEST(RenderTest, DrawsNoTimelineIfNothingWasDone) {
  EXPECT_THAT(timeline_lines(sample::healthy(), kPlain), IsEmpty());
  EXPECT_THAT(critical_path_lines(sample::healthy(), kPlain), IsEmpty());
}

TEST(ProgressTest, LogsTheStartAndEndOfAStepAndOnceAMinute) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/false);
  View view = sample::starting();
  view.nodes.erase(view.nodes.begin());
  const auto at = [&](int second) {
    view.elapsed = std::chrono::seconds(second);
    return progress.update(view);
  };
  EXPECT_THAT(at(0), IsEmpty());
  EXPECT_THAT(at(1), ElementsAre("[0:01] sw2  started  Start Consul",
                                 "[0:01] sw3  started  Set up packages, disks and Docker"));
  view.nodes[1].activity = "packages: unpacking docker.io, 15 of 23";
  EXPECT_THAT(at(60), IsEmpty());
  EXPECT_THAT(at(61),
              ElementsAre("[1:01] sw2  waiting  Start Consul (1:01): " + view.nodes[0].activity,
                          "[1:01] sw3  running  Set up packages, disks and Docker (1:01)"));
  view.nodes[1].stage = protocol::Stage::Prepared;
  EXPECT_THAT(at(70), ElementsAre("[1:10] sw3  done     Set up packages, disks and Docker (1:10)"));
  view.nodes[0].stage = protocol::Stage::Enrolled;
  EXPECT_THAT(at(70), IsEmpty()) << "falling back does not complete a step";
}

TEST(TextTest, TextFromANodeCannotMoveTheCursor) {
  View view = sample::starting();
  view.nodes[0].activity =
      "packages: \x1b[2J\x1b[1;1Hforged\r\n\xc2\x9b"
      "2J";
  const std::string screen = progress_screen(sanitize_view(view), kPlain);
  EXPECT_THAT(screen, HasSubstr("forged"));
  EXPECT_THAT(screen, Not(HasSubstr("\x1b")));
  EXPECT_THAT(screen, Not(HasSubstr("\r")));
  EXPECT_THAT(screen, Not(HasSubstr("\xc2\x9b")));
}

TEST(TextTest, TruncatesByCharactersNotBytes) {
  EXPECT_EQ(ellipsize("━━━━━━", 4), "━━━…");
  EXPECT_EQ(columns("a━b"), 3U);
  EXPECT_EQ(ellipsize("abc", 3), "abc");
}

TEST(TextTest, WrapsOnlyAtSpaces) {
  EXPECT_THAT(wrap("one two three", 7), ElementsAre("one two", "three"));
  EXPECT_THAT(wrap("averylongword x", 5), ElementsAre("averylongword", "x"));
}

// With twenty nodes on 24 rows, every redraw used to scroll the header off the screen.
TEST(TextTest, RedrawnLinesFitTheTerminalHeight) {
  const std::vector<std::string> lines{"head", "sw1", "sw2", "sw3"};
  EXPECT_EQ(fit_to_height(lines, 5), lines);
  EXPECT_THAT(fit_to_height(lines, 4), ElementsAre("head", "sw1", "… and 2 more lines"));
  EXPECT_EQ(fit_to_height(lines, 0), lines);
}

TEST(ListsTest, EventsSurviveAJsonRoundTrip) {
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
            "2026-11-23 02:14:07  sw2  packages  reconciler_ready  23 packages (48.2 s)\n");
}

TEST(ProgressTest, LogsReconcilerActivityOnceWhenVerbose) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/true);
  EXPECT_THAT(progress.update(sample::starting()),
              testing::Contains(HasSubstr("unpacking docker.io")));
  EXPECT_THAT(progress.update(sample::starting()), IsEmpty());
}

TEST(ProgressTest, ReopensStepsForARestartButNotForADonor) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/true);
  View view = sample::degraded();
  view.nodes.resize(1);
  EXPECT_THAT(progress.update(view), IsEmpty());
  view.nodes[0].stage = protocol::Stage::Networked;
  EXPECT_THAT(progress.update(view), IsEmpty());
  view.nodes[0].health->galera.container_running = false;
  EXPECT_THAT(progress.update(view), testing::Contains(HasSubstr("started  Start MariaDB")));
}

TEST(ProgressTest, LogsAProblemOnce) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/false);
  View view = sample::refused();
  progress.update(view);
  view.elapsed += std::chrono::seconds(1);
  EXPECT_THAT(progress.update(view),
              testing::Contains(testing::ContainsRegex("sw3  blocked .*no empty disk")));
  EXPECT_THAT(progress.update(view), IsEmpty());
}

TEST(ProgressTest, LogsNothingForAServingCluster) {
  ProgressTracker progress(RunKind::Up, /*verbose=*/false);
  View view = sample::healthy();
  EXPECT_THAT(progress.update(view), IsEmpty());
  view.elapsed += std::chrono::minutes(2);
  EXPECT_THAT(progress.update(view), IsEmpty());
}

TEST(ProgressTest, LogsTheStepsOfDown) {
  ProgressTracker progress(RunKind::Down, /*verbose=*/false);
  View view = sample::healthy();
  view.nodes.resize(1);
  const auto next = [&] {
    view.elapsed += std::chrono::seconds(1);
    return progress.update(view);
  };
  next();
  EXPECT_THAT(next(), ElementsAre(HasSubstr("started  Stop MariaDB")));
  view.nodes[0].health->galera.container_running = false;
  EXPECT_THAT(next(), ElementsAre(HasSubstr("done     Stop MariaDB")));
  EXPECT_THAT(next(), ElementsAre(HasSubstr("started  Stop Consul")));
  view.nodes[0].condition = NodeCondition::Stopped;
  EXPECT_THAT(next(), ElementsAre(HasSubstr("done     Stop Consul")));
}

TEST(StatusTest, ShowsWhetherAnUnreadyNodeAcceptsQueries) {
  View view = sample::healthy();
  const auto shows = [&](const std::string& pattern) {
    EXPECT_THAT(status_text(view, kPlain), testing::ContainsRegex(pattern));
  };
  shows("HEALTHY, 3 of 3");
  view.nodes[1].stage = protocol::Stage::Prepared;
  shows("DEGRADED, 3 of 3.*sw2 +degraded +Synced");
  protocol::GaleraSample& galera = view.nodes[1].health->galera;
  galera.cluster_status = "non-Primary";
  shows("DEGRADED, 2 of 3.*sw2 +down +non-Primary");
  galera = {.container_running = true, .phase = protocol::GaleraPhase::Sst};
  shows("sw2 +starting +SST");
  galera = {};
  shows("sw2 +down +stopped.*skep why sw2");
}

}  // namespace render_test
}  // namespace skep::coordinator
