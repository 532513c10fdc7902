#include "coordinator/model/nodes/donor.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <utility>

#include "coordinator/core/core.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace donor_test {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

const std::vector<std::string> kLog{
    "2026-11-27 1:02:03 0 [Note] WSREP: Member 1.0 (sw2) requested state transfer from '*any*'",
    "[00] FATAL ERROR: failed to connect: Access denied for user 'mysql'@'localhost'",
    "WSREP_SST: [ERROR] mariabackup finished with error: 1.",
    "2026-11-27 1:02:05 0 [Warning] WSREP: 0.0 (sw1): State transfer to 1.0 (sw2) failed: -22",
    "2026-11-27 1:02:05 0 [Note] WSREP: Shifting DONOR/DESYNCED -> JOINED",
};

protocol::Report report(const std::string& failed_at) {
  protocol::Report report{.reconciler = ReconcilerName("galera"),
                          .state = protocol::ReconcilerState::Waiting};
  if (!failed_at.empty())
    report.findings.galera.failed_transfer = {protocol::TransferKind::Sst, failed_at};
  return report;
}

TEST(DonorTest, DetectsEachFailedTransferOnce) {
  const ReconcilerStatus healthy{.report = report("")};
  const ReconcilerStatus failed{.report = report("SST 10:00")};
  EXPECT_TRUE(has_new_transfer_failure(&healthy, report("SST 10:00")));
  EXPECT_FALSE(has_new_transfer_failure(&failed, report("SST 10:00")));
  EXPECT_TRUE(has_new_transfer_failure(&failed, report("SST 10:05")));
  EXPECT_FALSE(has_new_transfer_failure(&failed, report("")));
  // A failure from before this run is not new.
  EXPECT_FALSE(has_new_transfer_failure(nullptr, report("SST 10:00")));
}

TEST(DonorTest, ChoosesTheMostRecentOnlineDonor) {
  Fleet fleet = make_fleet(three_nodes(), Tick{});
  const Tick now = Tick{} + kMaxDonorAge * 2;
  const NodeId joiner("sw3");
  for (NodeState& target : fleet.nodes) target.phase = Phase::Online;
  EXPECT_EQ(find_recent_donor(fleet, joiner, now), nullptr);

  fleet.nodes[0].history.last_donor_at = now - Duration(3'000);
  fleet.nodes[1].history.last_donor_at = now - Duration(2'000);
  fleet.nodes[2].history.last_donor_at = now;
  EXPECT_EQ(find_recent_donor(fleet, joiner, now), &fleet.nodes[1]);
  fleet.nodes[1].phase = Phase::Lost;
  EXPECT_EQ(find_recent_donor(fleet, joiner, now), fleet.nodes.data());
  fleet.nodes[0].history.last_donor_at = Tick{};
  EXPECT_EQ(find_recent_donor(fleet, joiner, now), nullptr);
}

TEST(DonorTest, SelectsLogLinesAboutTheTransfer) {
  EXPECT_THAT(
      donor_evidence(NodeId("sw1"), kLog),
      ElementsAre("donor sw1: " + kLog[1], "donor sw1: " + kLog[2], "donor sw1: " + kLog[3]));
  EXPECT_THAT(donor_evidence(NodeId("sw1"), {}), IsEmpty());
  const std::vector<std::string> statement{
      "9 [ERROR] Slave SQL: Error 'Operation CREATE USER failed for 'app'@'%'' on query. Default "
      "database: ''. Query: 'CREATE USER app IDENTIFIED BY 'pw'', Internal MariaDB error code: "
      "1396"};
  EXPECT_THAT(donor_evidence(NodeId("sw1"), statement), IsEmpty());
  // The log is untrusted, so the result is bounded.
  const std::vector<std::string> flood(500, "[ERROR] " + std::string(5'000, 'x'));
  const auto lines = donor_evidence(NodeId("sw1"), flood);
  ASSERT_THAT(lines, SizeIs(kMaxDonorEvidenceLines));
  EXPECT_LE(lines[0].size(), kMaxDonorLineLength + 20);
}

TEST(DonorTest, WhyShowsTheDonorLogOfAFailedJoiner) {
  BringUp harness;
  for (const int i : {1, 2}) harness.agent(i).log = kLog;
  harness.agent(3).transfer_fails = true;
  std::vector<std::string> why;
  harness.on_step = [&](Duration passed) {
    if (passed < Duration(120'000)) return;
    // An unrequested log must be ignored.
    if (harness.agent(3).database.primary) harness.agent(1).receive(donor_log_request(node(1)));
    if (std::exchange(harness.agent(3).transfer_fails, false))
      why = harness.current_view().nodes[2].why.explanation.evidence;
  };
  const View view = harness.up();

  EXPECT_THAT(why, testing::Contains(testing::HasSubstr("Access denied for user 'mysql'")));
  EXPECT_TRUE(view.serving);
  EXPECT_THAT(view.nodes[2].why.explanation.evidence,
              testing::Not(testing::Contains(testing::HasSubstr("donor"))));
  const auto events = harness.ledger().events({}, 100'000);
  EXPECT_TRUE(std::ranges::any_of(events, [](const LedgerEvent& target) {
    return target.kind == EventKind::DonorLog && target.node == NodeId("sw3");
  }));
}

}  // namespace donor_test
}  // namespace skep::coordinator
