// Checks each command's JSON output against its schema and its golden file.

#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <valijson/adapters/nlohmann_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validator.hpp>

#include "common/json.h"
#include "common/reasons/clients.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/backup/events.h"
#include "coordinator/render/backup/job.h"
#include "coordinator/render/backup/list.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/changes/operation_result.h"
#include "coordinator/render/changes/plan.h"
#include "coordinator/render/changes/rebuild.h"
#include "coordinator/render/changes/recover.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/changes/uninstall.h"
#include "coordinator/render/check.h"
#include "coordinator/render/credentials.h"
#include "coordinator/render/errors.h"
#include "coordinator/render/lists.h"
#include "coordinator/render/status/diagnosis.h"
#include "coordinator/render/status/node_json.h"
#include "coordinator/render/status/status.h"
#include "coordinator/render/status/top.h"
#include "coordinator/render/status/why.h"
#include "coordinator/render/verify.h"
#include "coordinator/service/console/documents.h"
#include "source_root.h"
#include "tests/support/golden.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace schema_test {

const std::string kSchemaDirectory = std::string(SOURCE_ROOT) + "/packaging/schema/";

/// Returns the violations of the schema NAME.json, one per line, or "" if `document` is valid.
std::string violations(const std::string& name, const Json& document) {
  const auto load = [](const std::string& file) {
    return std::make_unique<Json>(Json::parse(golden::read(kSchemaDirectory + file)));
  };
  using Adapter = valijson::adapters::NlohmannJsonAdapter;
  // Valijson implements draft 7. The keywords that our schemas use mean the same in 2020-12.
  valijson::Schema schema;
  valijson::SchemaParser().populateSchema(
      Adapter(*load(name + ".json")), schema,
      [&](const std::string& file) { return load(file).release(); },
      std::default_delete<const Json>());
  valijson::ValidationResults results;
  if (valijson::Validator().validate(schema, Adapter(document), &results)) return "";
  std::string text = "does not match " + name + ".json\n";
  for (const auto& error : results)
    text += join(error.context, "") + ": " + error.description + "\n";
  return text;
}

void expect(const std::string& name, const Json& document) {
  golden::expect(name + ".json", dump_json(document, 2) + "\n");
  EXPECT_EQ(violations(name, document), "");
}

const Utc kAt = sample::utc("2026-11-23T02:17:27Z");

template <typename... Parameters>
Json document(const char* command, FieldTable<Parameters...> table,
              std::type_identity_t<Parameters>... arguments) {
  return json_envelope(command, "vega", kAt, render_json(table, arguments...));
}

TEST(Schemas, AcceptTheOutputOfEachCommand) {
  expect("status", render_json(status_fields, sample::degraded()));
  expect("why", render_json(why_fields, sample::degraded(), sample::degraded().nodes[1]));
  EXPECT_EQ(violations("top", render_json(top_fields, sample::degraded())), "");
  expect("plan", render_json(plan_fields, sample::not_created()));
  expect("up", render_json(up_fields, sample::brought_up(), 0));
  expect("recover", render_json(recover_fields, sample::outage(), {NodeId("sw2")}, false, 0));
  expect("verify", render_json(verify_fields, sample::verified()));
  const Alert alert{.problem = find_problems(sample::degraded()).at(0),
                    .since = sample::utc("2026-11-23T02:14:07Z")};
  expect("alert", render_json(alert_fields, "vega", alert, kAt));
  View down = sample::healthy();
  down.down = true;
  expect("down",
         render_json(down_fields, down,
                     {.last_stopped = "sw3 at 6f1d2c3a-7b1e-11f0-9d55-02420a4e000b:10482"}, 0));
  expect("events", document("events", events_fields,
                            {{.number = 7,
                              .at = kAt,
                              .node = NodeId("sw2"),
                              .reconciler = "packages",
                              .kind = EventKind::ReconcilerReady,
                              .message = "23 packages",
                              .duration = Duration(48'200)}}));
  expect("local-list", document("local list", machines_fields,
                                ProviderEnvironment{.private_subnet = "10.77.0.0/24"},
                                {{.node = NodeId("sw1"),
                                  .kind = "container",
                                  .running = true,
                                  .ssh_address = "10.77.0.11",
                                  .private_address = "10.77.0.11"}}));
}

TEST(Schemas, AcceptTheDocumentsOfTheConsole) {
  ConsoleFeed feed;
  StatusDocuments documents;
  documents.publish(sample::brought_up(), "/nonexistent", feed, {});
  documents.publish(sample::degraded(), "/nonexistent", feed, {});
  const auto read = [&](const char* name) { return Json::parse(feed.read(name, {})); };
  expect("problems", read("problems"));
  EXPECT_EQ(violations("timeline", read("timeline")), "");
  EXPECT_EQ(violations("operation-list", read("operations")), "");
  EXPECT_EQ(violations("console", read("history")), "");
  EXPECT_EQ(violations("console", read("source")), "");
}

TEST(Schemas, AcceptThePlanOfARebuild) {
  const RebuildPlan plan{.lost = {{.node = NodeId("sw1"), .volumes = {"uploads"}},
                                  {.node = NodeId("sw2"), .error = "Docker is not running"}}};
  const View result = sample::refused();
  EXPECT_EQ(violations("rebuild", document("rebuild", rebuild_fields, plan, nullptr, 0)), "");
  EXPECT_EQ(violations("rebuild", document("rebuild", rebuild_fields, plan, &result, 3)), "");
}

TEST(Schemas, AcceptTheOutputOfSoftLayerCommands) {
  const std::vector<GuestRow> guests = sample::guests();
  expect("cancel", document("cancel", guests_fields, guests, describe_cancelled(guests.size())));
  expect("settle", document("settle", guests_fields, {}, "Settled the order for sw2."));
  expect("orphans", document("orphans", orphans_fields, guests, "Nothing was changed."));
}

TEST(Schemas, AcceptEveryCheck) {
  protocol::CheckResults results;
  for (const std::string_view name : protocol::kEnumNames<protocol::Check>) {
    results.push_back(protocol::CheckResult::warn(*protocol::parse_enum<protocol::Check>(name),
                                                  Reason::NotChecked, "not tested", {}));
  }
  EXPECT_EQ(violations("check", document("check", check_fields, results)), "");
}

TEST(Schemas, StatusIsNotServingWithoutAUsableMember) {
  View view = sample::brought_up();
  view.nodes[0].verdict.conditions = {{.reason = Reason::MemberReadOnly}};
  EXPECT_EQ(render_json(status_fields, view)["serving"], true);
  view.nodes.resize(1);
  EXPECT_EQ(render_json(status_fields, view)["serving"], false);
}

TEST(Schemas, AcceptOperations) {
  View view = sample::restarting();
  view.error = view.operations[0].obstacle =
      Error{Code::Refused, "sw1 is paused", Reason::NodePaused};
  EXPECT_EQ(violations("status", render_json(status_fields, view)), "");
  EXPECT_EQ(violations("operation", render_json(operation_result_fields, "restart", {}, view, 3)),
            "");
  EXPECT_EQ(violations("operation-list", render_json(operation_list_fields, view)), "");
  EXPECT_EQ(violations("operation-show",
                       document("operation show", operation_show_fields, view.operations[0])),
            "");
}

TEST(Schemas, AcceptTheBackupCommands) {
  const auto accepts = [](const std::string& name, const Json& members) {
    EXPECT_EQ(violations("backup-" + name, json_envelope(name, "vega", kAt, members)), "");
  };
  accepts("create",
          render_json(backup_job_fields, NodeId("sw2"), {.phases = {{.name = "copying"}}}));
  accepts("prune",
          render_json(prune_fields, {.backups = {{.id = "a"}, {.id = "b", .kept_as = {"last"}}}}));
  accepts("list",
          render_json(backup_list_fields,
                      {.backups = {{.id = "a"}, {.verification = protocol::ListedVerification{}}},
                       .ranges = {{.timeline = "t"}}}));
  accepts("events",
          render_json(backup_events_fields,
                      {.events = {{.gtid = "g"}, {.before = protocol::RestoreTarget{}}}}));
}

TEST(Schemas, AcceptCredentials) {
  const ClientLogin login{.user = "app", .hosts = {"10.0.0.1"}};
  EXPECT_EQ(violations("credentials",
                       render_json(credentials_fields, sample::degraded(), login, Secret("p"))),
            "");
}

TEST(Schemas, AcceptAPartlyFailedUninstallation) {
  const UninstallSummary summary{
      .hosts = {{NodeId("sw1"), protocol::UninstallReport{.kept_disk = "/dev/vdb"}},
                {NodeId("sw2"), Error{Code::Refused, "in use", Reason::DeviceInUse}}}};
  EXPECT_EQ(violations("uninstall", render_json(uninstall_fields, summary, Utc{})), "");
  EXPECT_EQ(uninstall_exit(summary), Exit::Refused);
}

TEST(Schemas, AcceptErrors) {
  EXPECT_EQ(violations("up", render_json(up_fields, sample::refused(), 3)), "");
  EXPECT_EQ(
      violations(
          "error",
          error_json(
              "up", "vega", kAt, Exit::Locked,
              {Code::Unavailable, "locked", Reason::ClusterLocked, {.fix = {"skep status"}}})),
      "");
  EXPECT_EQ(violations("error", config_errors_json("up", "vega.yaml",
                                                   {{7, 9, "disks.mysql", "no unit"}}, kAt)),
            "");
}

TEST(Schemas, AcceptAnIncompleteDiagnosis) {
  Diagnosis result{
      .cluster = "vega", .at = kAt, .version = "1.0.0", .missing = {"status: timed out"}};
  result.agent_logs[NodeId("sw1")] = {"error: SSH timed out"};
  result.events = {{.number = 7, .at = kAt, .node = NodeId("sw2"), .kind = EventKind::NodeLost}};
  EXPECT_EQ(violations("diagnose", render_json(diagnosis_fields, result)), "");
  result.view = sample::degraded();
  EXPECT_EQ(violations("diagnose", render_json(diagnosis_fields, result)), "");
}

TEST(DiagnosisTest, RedactsEveryOccurrenceOfASecret) {
  const std::vector<Secret> secrets{Secret("kEy/7+="), Secret("")};
  EXPECT_EQ(redact("a kEy/7+=kEy/7+= b", secrets), "a [secret][secret] b");
}

TEST(DiagnosisTest, RedactsStatementsQuotedFromTheMariaDbLog) {
  const std::string output =
      "db-sw1 exited: Ignoring error 'x' on query. Default database: ''. Query: ";
  const Json lines =
      Json::array({output + "'CREATE USER \"a\" IDENTIFIED BY 'pw''", "sw1 is serving"});
  EXPECT_EQ(dump_json(redact(lines, {})),
            dump_json(Json::array({output + "[secret]", "sw1 is serving"})));
}

TEST(Schemas, AllLoadAndRejectAnEmptyDocument) {
  for (const auto& entry : std::filesystem::directory_iterator(kSchemaDirectory)) {
    if (entry.path().extension() != ".json" || entry.path().stem() == "common") continue;
    EXPECT_NE(violations(entry.path().stem(), Json::object()), "") << entry.path();
  }
}

TEST(Schemas, RejectInvalidDocuments) {
  const Json valid = render_json(status_fields, sample::degraded());
  ASSERT_EQ(violations("status", valid), "");
  // The schema of a node is reached through a $ref to common.json.
  for (const char* change : {R"({"op": "remove", "path": "/cluster"})",
                             R"({"op": "replace", "path": "/skep", "value": 0})",
                             R"({"op": "add", "path": "/unknown", "value": 1})",
                             R"({"op": "replace", "path": "/nodes/0/name", "value": 1})",
                             R"({"op": "replace", "path": "/nodes/0/stage", "value": "x"})",
                             R"({"op": "add", "path": "/nodes/0/unknown", "value": 1})"}) {
    EXPECT_NE(violations("status", valid.patch(Json::array({Json::parse(change)}))), "") << change;
  }
}

}  // namespace schema_test
}  // namespace skep::coordinator
