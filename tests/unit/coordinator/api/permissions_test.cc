// Tests what the group skep may ask of the service, and what the event log says about a request.

#include "coordinator/api/control/permissions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <set>

#include "common/reasons/commands.h"
#include "coordinator/api/control/request_text.h"
#include "coordinator/api/control/view_codec.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace permissions_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

const NodeId kNode("sw2");

template <typename... Params>
void add_operations(std::vector<Request>& requests, const std::variant<Params...>&) {
  (requests.push_back(OperateRequest{.operation = Params{}}), ...);
}

/// Returns each kind of change and of operation, with default fields.
std::vector<Request> plain_requests() {
  std::vector<Request> requests{UpRequest{},      DownRequest{},   RecoverRequest{}, PauseRequest{},
                                OperateRequest{}, RecordRequest{}, CommandRequest{}};
  add_operations(requests, OperationParams{});
  return requests;
}

/// Returns the requests that differ from `plain` in only the field at `pointer`.
std::vector<Request> with_field_set(const Request& plain, const std::string& pointer) {
  std::vector<Request> variants;
  for (const char* value : {"true", "1", R"("quorate")", R"("ca")", R"(["a"])", R"({"a": "b"})"}) {
    Json document = encode_request(plain);
    document[Json::json_pointer(pointer)] = Json::parse(value);
    const auto changed = decode_change_request(dump_json(document));
    if (changed && changed->request != plain) variants.push_back(changed->request);
  }
  return variants;
}

class PermissionsTest : public testing::Test {
 protected:
  Result<void> authorize(const ControlRequest& request, bool owns_change = false) const {
    return authorize_member(request, facts, owns_change);
  }
  bool permits(const Request& request) const {
    return authorize(ChangeRequest{request}).has_value();
  }
  void start(const OperationParams& params) {
    facts.apply({{fact::kOperations, std::vector{Operation{.id = 7, .params = params}}},
                 {fact::kLastOperation, 7U}});
  }

  Facts facts;
};

// The fields come from the tables of the encoding, so this also tries those that are added later.
TEST_F(PermissionsTest, AMemberMaySetOnlyTheListedFields) {
  std::set<std::string> permitted;
  int tried = 0;
  for (const Request& plain : plain_requests()) {
    if (permits(plain)) permitted.insert(command_name(plain));
    const Json leaves = encode_request(plain).flatten();
    for (const auto& [pointer, value] : leaves.items()) {
      for (const Request& request : with_field_set(plain, pointer)) {
        ++tried;
        if (permits(request)) permitted.insert(json_string(leaves, "/kind") + pointer);
      }
    }
  }
  EXPECT_GT(tried, 100);
  EXPECT_THAT(
      permitted,
      testing::UnorderedElementsAre(
          "skep up", "up/until", "up/resume", "up/keeps_config", "skep down", "skep recover",
          "skep pause", "pause/pause", "skep operation resume", "operate/token", "operate/detach",
          "skep restart", "operate/operation/restart/nodes", "operate/operation/restart/reboot",
          "operate/operation/restart/update_packages", "skep switchover",
          "operate/operation/switchover/node", "skep eject", "operate/operation/eject/node",
          "operate/operation/eject/duration_ms"));
}

TEST_F(PermissionsTest, SaysWhatNeedsRoot) {
  const Error wipe = authorize(ChangeRequest{DownRequest{.wipe_data = true}}).error();
  EXPECT_EQ(wipe.reason, Reason::RootRequired);
  EXPECT_THAT(wipe.message, HasSubstr("only root may run `skep down` with wipe_data."));
  const Request replace = OperateRequest{.operation = ReplaceParams{{kNode}, {"10.0.8.66"}}};
  EXPECT_THAT(authorize(ChangeRequest{replace}).error().message,
              HasSubstr("only root may run `skep replace`."));
}

TEST_F(PermissionsTest, AMemberSteersOnlyWhatAMemberMayStart) {
  const std::vector<ControlRequest> steering{HandOverRequest{7}, ChangeRequest{OperateRequest{}},
                                             ChangeRequest{OperateRequest{.abort_operation = 7}}};
  start(RestoreParams{});
  for (const ControlRequest& request : steering) EXPECT_FALSE(authorize(request));
  start(EjectParams{.node = kNode, .automatic = true});
  for (const ControlRequest& request : steering) EXPECT_TRUE(authorize(request));
  EXPECT_FALSE(permits(OperateRequest{.abort_operation = 8}));
}

TEST_F(PermissionsTest, AMemberInterruptsOnlyTheirOwnCommand) {
  EXPECT_TRUE(authorize(InterruptRequest{3}, /*owns_change=*/true));
  EXPECT_FALSE(authorize(InterruptRequest{3}, /*owns_change=*/false));
}

TEST_F(PermissionsTest, AMemberSeesNoSecretOption) {
  View view = sample::restarting();
  view.server_settings = {.settings = {"max_connections=9", "s3_secret_key=hunter2"}};
  view.operations[0].params = ReconfigureParams{.from = {.settings = {"report_password=hunter2"}}};
  Json response{{"view", encode_view(view)}};
  hide_secrets_from_member(response);
  EXPECT_THAT(dump_json(response), AllOf(Not(HasSubstr("hunter2")), HasSubstr("connections=9")));
  EXPECT_TRUE(decode_view(json_at(response, "view")));
}

TEST(ControlRequestTest, RejectsAFieldThatItsKindDoesNotHave) {
  for (const std::string fields :
       {R"("kind": "up", "server_options": "skip_grant_tables")", R"("kind": "up", "purge": true)",
        R"("kind": "record", "uninstalled": ["sw1"])",
        R"("kind": "operate", "operation": {"restart": {"image": "a"}})"}) {
    const auto request = decode_control_request(
        R"({"method": "change", "request": {"until": "serving", )" + fields + "}}");
    ASSERT_FALSE(request) << fields;
    EXPECT_THAT(request.error().message, HasSubstr("unknown field"));
  }
}

TEST(RequestEventTest, SaysWhoAskedForWhat) {
  const auto message = [](const Request& request) {
    return request_event(request, {.uid = 4'000'000}, Utc{}).value_or(LedgerEvent{}).message;
  };
  EXPECT_EQ(message(UpRequest{.token = "7"}), "4000000 requested `skep up`");
  EXPECT_EQ(message(RecoverRequest{.lose_after = 0, .missing = {NodeId("a\nb")}}),
            R"(4000000 requested `skep recover`: lose_after=0 missing=["a\nb"])");
  EXPECT_EQ(message(OperateRequest{.operation = RestartParams{{kNode}, true}}),
            R"(4000000 requested `skep restart`: nodes=["sw2"] reboot=true)");
  const RestoreParams restore{.server = {.settings = {"report_password=hunter2"}}};
  EXPECT_THAT(message(OperateRequest{.operation = restore}), Not(HasSubstr("hunter2")));
  EXPECT_EQ(message(CommandRequest{}), "");
}

}  // namespace permissions_test
}  // namespace skep::coordinator
