#include "coordinator/service/request_validation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/reasons/clients.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/api/control/request_text.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace request_validation_test {

class RequestValidationTest : public testing::Test {
 protected:
  Result<void> validate(const Request& request) const {
    return validate_request(request, three_nodes(), facts, view);
  }
  static Request start(OperationParams params) {
    return OperateRequest{.operation = std::move(params), .token = "7"};
  }

  Facts facts;
  View view = sample::healthy();
};

TEST_F(RequestValidationTest, AcceptsWhatCommandsSend) {
  for (const Request& request : std::vector<Request>{
           UpRequest{.resume = {node(2)}, .keeps_config = true},
           UpRequest{.rebuild = true, .token = "7"}, DownRequest{}, PauseRequest{{node(1)}},
           RecoverRequest{.missing = {node(3)}}, OperateRequest{.abort_operation = 3},
           RecordRequest{.data_check = "00ff"}, CommandRequest{CommandParams{.token = "00ff"}},
           start(RestartParams{}), start(SwitchoverParams{}), start(ReplaceParams{{node(1)}}),
           start(EjectParams{node(1), std::chrono::days(30)}),
           start(RestoreParams{.server = {.settings = {"max_connections=9"}}})}) {
    EXPECT_TRUE(validate(request)) << command_name(request);
  }
}

TEST_F(RequestValidationTest, RejectsWhatNoCommandSends) {
  const protocol::ServerSettings open{.settings = {"hot.skip-grant-tables"}};
  for (const Request& request : std::vector<Request>{
           start(ReconfigureParams{}), start(UpgradeParams{}), start(RestoreParams{.server = open}),
           start(ReplaceParams{.nodes = {node(1)}, .automatic = true}), start(ReplaceParams{}),
           start(RemoveParams{{node(1), node(1)}}), start(EjectParams{node(1), Duration::max()}),
           start(EjectParams{node(1), Duration{1}, true}), start(RotateParams{.finish = true}),
           start(RotatePasswordParams{"../ledger.db"}), start(CommandParams{}),
           start(SiteStopParams{"700-7000-1'"}), CommandRequest{CommandParams{.token = "../a"}},
           PauseRequest{}, UpRequest{.rebuild = true},
           OperateRequest{.token = std::string(10'000, 'a')}}) {
    const auto result = validate(request);
    ASSERT_FALSE(result) << command_name(request);
    EXPECT_EQ(result.error().code, Code::Invalid) << result.error().message;
  }
}

TEST_F(RequestValidationTest, RefusesANodeThatTheClusterDoesNotHave) {
  for (const NodeId& name : {NodeId(""), NodeId("sw9"), NodeId("sw1\n")}) {
    for (const Request& request : std::vector<Request>{
             PauseRequest{{name}}, UpRequest{.resume = {name}}, RecoverRequest{.missing = {name}}})
      EXPECT_EQ(validate(request).error().reason, Reason::UnknownNode);
  }
}

TEST_F(RequestValidationTest, ProtectsAMemberWhoseDataDiffers) {
  view.nodes[1].data_differs = true;
  view.nodes[1].verdict.conditions.push_back({.reason = Reason::SchemasDiffer});
  view.writer = node(1);
  for (const NodeId& writer : {node(2), NodeId{}})
    EXPECT_EQ(validate(start(SwitchoverParams{writer})).error().reason, Reason::CannotBeWriter);
  EXPECT_TRUE(validate(start(SwitchoverParams{node(3)})));
  EXPECT_EQ(validate(start(ReplaceParams{{node(2)}})).error().reason, Reason::SchemasDiffer);
  EXPECT_FALSE(validate(UpRequest{.confirmed_removals = {node(2)}}));
}

TEST_F(RequestValidationTest, StartingTheClusterDoesNotContinueARestore) {
  facts.apply({{fact::kOperations, std::vector{Operation{.id = 1, .params = RestoreParams{}}}},
               {fact::kDown, DownState::Done}});
  EXPECT_EQ(validate(UpRequest{}).error().reason, Reason::OperationInProgress);
}

}  // namespace request_validation_test
}  // namespace skep::coordinator
