#include "coordinator/render/status/top.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/reasons/health.h"
#include "common/strings.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace top_test {

using namespace std::chrono_literals;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class TopTest : public testing::Test {
 protected:
  TopTest() {
    for (NodeView& node : view.nodes) node.database = DatabaseView{};
    view.nodes[0].database = DatabaseView{.queries_per_second = 12'345,
                                          .commits_per_second = 617.2,
                                          .connections = 120,
                                          .max_connections = 500,
                                          .running_threads = 9,
                                          .flow_control_paused = 0.62,
                                          .receive_queue = 1,
                                          .send_queue = 8,
                                          .conflicts_per_second = 0.31,
                                          .buffer_pool_used = 1,
                                          .buffer_pool_hit_ratio = 0.9981,
                                          .longest_transaction = 200s,
                                          .ist_window = kMaxIstWindow};
  }
  std::string text(std::size_t width = 80) const {
    return top_text(sanitize_view(view), {.width = width});
  }

  View view = sample::healthy();
};

TEST_F(TopTest, ShowsAllFiguresInEightyColumnsAndMarksUnknownOnes) {
  view.nodes[1].name = NodeId("sw2-gen2");
  EXPECT_THAT(
      text(),
      HasSubstr("NODE      QPS  TPS   CONNS  RUN PAUSED RECVQ SENDQ CONFL POOL   HIT  TRX  IST\n"
                "sw1       12k  617 120/500    9    62%     1     8   0.3 100% 99.8%   3m >24h\n"
                "sw2-gen2    -    -     0/-    0      -     0     0     -    -     -    -    -\n"));
}

TEST_F(TopTest, NamesOnlyTheSlowMember) {
  EXPECT_THAT(text(), Not(HasSubstr("slowing")));
  view.nodes[2].database->slow = true;
  EXPECT_THAT(text(), HasSubstr("sw3 is slowing down the cluster"));
}

TEST_F(TopTest, NamesTheReasonOfAFailedNode) {
  view = sample::degraded();
  view.verdict.severity = Severity::Warning;
  view.verdict.reason = Reason::MembersMissing;
  EXPECT_THAT(text(), HasSubstr("Problem: AgentSilent on sw2."));
}

TEST_F(TopTest, SaysWhyANodeHasNoFigures) {
  view.nodes[1].database = view.nodes[2].database = std::nullopt;
  view.nodes[1].condition = NodeCondition::Lost;
  view.nodes[2].arbitrator = true;
  EXPECT_THAT(text(), HasSubstr("sw2   lost, no figures\nsw3   serving, arbitrator\n"));
}

TEST_F(TopTest, TellsUnknownStatementsFromNone) {
  EXPECT_THAT(text(), HasSubstr("The statements on sw2 are unknown."));
  view.nodes.resize(1);
  EXPECT_THAT(text(), HasSubstr("No long-running statements."));
}

TEST_F(TopTest, ListsTheLongestStatementOfAnyNodeFirst) {
  view.nodes[0].database->statements = {{.id = 7, .duration = 2s, .text = "COMMIT"}};
  view.nodes[2].database->statements = {{.id = 9, .duration = 61s, .text = "SELECT"}};
  EXPECT_THAT(text(), ContainsRegex("sw3 +9 +1m1s +SELECT\nsw1 +7 +2s +COMMIT\n"));
}

TEST_F(TopTest, HostileStatementsFitTheWidthAndCannotControlTheTerminal) {
  const std::string hostile = "\x1b[2J" + repeat("é", 300);
  view.nodes[0].database->statements = {
      {.user = hostile, .database = hostile, .state = hostile, .text = hostile}};
  for (const std::size_t width : {40U, 80U, 160U}) {
    EXPECT_THAT(text(width), Not(HasSubstr("\x1b")));
    for (const std::string& line : split_lines(text(width)))
      EXPECT_LE(columns(line), width) << line;
  }
}

}  // namespace top_test
}  // namespace skep::coordinator
