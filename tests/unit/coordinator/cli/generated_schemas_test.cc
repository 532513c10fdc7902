// Generates the output schemas from the field tables, and compares them with packaging/schema.
// SKEP_WRITE_GOLDEN=1 updates the files.

#include <gtest/gtest.h>

#include "coordinator/alerts/alerts.h"
#include "coordinator/cli/commands/live_import/report.h"
#include "coordinator/import/report.h"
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
#include "coordinator/render/results.h"
#include "coordinator/render/scheduler.h"
#include "coordinator/render/status/diagnosis.h"
#include "coordinator/render/status/problems.h"
#include "coordinator/render/status/queries.h"
#include "coordinator/render/status/status.h"
#include "coordinator/render/status/timeline.h"
#include "coordinator/render/status/top.h"
#include "coordinator/render/status/why.h"
#include "coordinator/render/verify.h"
#include "coordinator/set_aside/copies.h"
#include "tests/support/golden.h"

namespace skep::coordinator::generated_schemas_test {

class GeneratedSchemas : public testing::Test {
 protected:
  template <typename... Parameters>
  void expect_schema(const std::string& name, FieldTable<Parameters...> table, const char* title,
                     const char* description) {
    Fields fields(&definitions_);
    fields.envelope("", "", {});
    table(fields, std::remove_cvref_t<Parameters>{}...);
    expect_file(name, std::move(fields).finish(), title, description);
  }

  static void expect_file(const std::string& name, Json schema, const char* title,
                          const char* description) {
    schema["$schema"] = "https://json-schema.org/draft/2020-12/schema";
    schema["title"] = title;
    schema["description"] = description;
    golden::expect_file("packaging/schema/" + name + ".json", dump_json(schema, 2) + "\n");
  }

  Json definitions_ = Json::object();
};

TEST_F(GeneratedSchemas, AreUpToDate) {
  expect_schema("adopt", message_fields, "skep -o json adopt",
                "The cluster was adopted. If bringing it up fails, the output matches up.json "
                "instead.");
  expect_schema("alert", alert_fields, "An alert",
                "The body of a webhook request, or the stdin of an alert command. Sent when a "
                "problem fires, when it becomes critical, and when it is resolved.");
  expect_schema("alerts-test", alerts_test_fields, "skep -o json alerts test",
                "Whether each receiver accepted the test alert.");
  expect_schema("backup-create", backup_job_fields, "skep -o json backup create",
                "The backup that was created or verified.");
  expect_schema("backup-events", backup_events_fields, "skep -o json backup events",
                "The matching transactions, oldest first.");
  expect_schema("backup-list", backup_list_fields, "skep -o json backup list",
                "The backups and the restorable ranges, oldest first.");
  expect_schema("backup-prune", prune_fields, "skep -o json backup prune",
                "The backups that were removed and kept, and the number of binlog segments "
                "removed.");
  expect_schema("backup-repair", repository_repair_fields, "skep -o json backup repair",
                "What the repair changed, and the backups and binlogs whose data is incomplete.");
  expect_schema("cancel", guests_fields, "skep -o json cancel",
                "The duplicate guests that --surplus cancelled, or an empty list if there was "
                "nothing to cancel. Cancelling a node's guest prints operation.json instead.");
  expect_schema("check", check_fields, "skep -o json check",
                "The results of validating skep.yaml and checking the provider and the hosts.");
  expect_schema("credentials", credentials_fields, "skep -o json credentials",
                "What a client needs in order to connect as a declared user.");
  expect_schema("diagnose", diagnosis_fields, "skep diagnose", "Diagnostics for a bug report.");
  expect_schema("down", down_fields, "skep -o json down", "The result of stopping the cluster.");
  expect_schema("env", env_fields, "skep -o json env",
                "The variables that point a Docker client at a node.");
  expect_schema("error", error_fields, "skep -o json error",
                "The output of a command that failed before it had a result of its own.");
  expect_schema("events", events_fields, "skep -o json events", "Recent events, oldest first.");
  expect_schema("scheduler", scheduler_fields, "skep -o json scheduler status or enable",
                "The scheduled events, and the member that runs them.");
  expect_schema("import", import_fields, "skep -o json import",
                "What a dump contains, and how it is converted.");
  expect_schema("import-live", live_import::report_fields,
                "skep -o json import --from, status, cutover or abort",
                "The state of an import from a running server.");
  expect_schema("init", file_fields, "skep -o json init",
                "The configuration file that was created.");
  expect_schema("local-cut", local_machine_fields, "skep -o json local cut",
                "The machine whose power was cut.");
  expect_schema("local-destroy", local_machine_fields, "skep -o json local destroy",
                "The local machines were destroyed.");
  expect_schema("local-list", machines_fields, "skep -o json local list",
                "The test machines on this computer.");
  expect_schema("local-start", local_machine_fields, "skep -o json local start",
                "The machine that was powered on.");
  expect_schema("operation", operation_result_fields, "skep -o json operation resume",
                "The result of a command that follows an operation. The operation is null if it"
                " did not start.");
  expect_schema("operation-list", operation_list_fields, "skep -o json operation list",
                "Recently finished operations, followed by the unfinished ones.");
  expect_schema("operation-show", operation_show_fields, "skep -o json operation show",
                "One operation and its steps.");
  expect_schema("orphans", orphans_fields, "skep -o json orphans",
                "Guests of this cluster that are not in the ledger. After a cancellation, lists"
                " only the node and ID of each cancelled guest.");
  expect_schema("plan", plan_fields, "skep -o json plan", "The changes that `skep up` would make.");
  expect_schema("problems", problems_fields, "skep -o json why, without a node",
                "All problems of the cluster, its nodes and its backups, worst first.");
  expect_schema("rebuild", rebuild_fields, "skep -o json rebuild",
                "What a rebuild erases and, without --dry-run, its result.");
  expect_schema("recover", recover_fields, "skep -o json recover",
                "Each node's Galera position and the result of the recovery. `done` is false "
                "after --dry-run.");
  expect_schema("restore-database", recovered_database_fields, "skep -o json restore --database",
                "The new database, and the point from which it was recovered.");
  expect_schema("restore-dry-run", restore_point_fields, "skep -o json restore --dry-run",
                "The point that would be restored.");
  expect_schema("set-aside", set_aside::inventory_fields, "skep -o json set-aside list",
                "The copies that were listed, deleted or acknowledged.");
  expect_schema("settle", guests_fields, "skep -o json settle",
                "The outcome of an unconfirmed order was recorded.");
  expect_schema("state-export", state_file_fields, "skep -o json state export",
                "The file to which the ledger, secrets and CA were exported.");
  expect_schema("state-import", state_file_fields, "skep -o json state import",
                "The file from which the ledger, secrets and CA were imported.");
  expect_schema("state-restore", state_file_fields, "skep -o json state restore",
                "The recovery key with which the ledger, secrets and CA were restored.");
  expect_schema("status", status_fields, "skep -o json status",
                "The health of the cluster and its nodes.");
  expect_schema("timeline", bring_up_fields, "The console's timeline",
                "The running bring-up, or the last one that changed something.");
  expect_schema("queries", queries_fields, "skep -o json queries",
                "The kinds of statement that have cost the most in the last five minutes.");
  expect_schema("top", top_fields, "skep -o json top",
                "The load on each node and its longest-running statements.");
  expect_schema("ui", ui_fields, "skep -o json ui", "The link to the web console.");
  expect_schema("uninstall", uninstall_fields, "skep -o json uninstall",
                "What is left on each host, or why Skep could not be removed from it.");
  expect_schema("up", up_fields, "skep -o json up",
                "The result of creating or updating the cluster.");
  expect_schema("verify", verify_fields, "skep -o json verify",
                "The results of the end-to-end checks.");
  expect_schema("why", why_fields, "skep -o json why",
                "The cause, evidence, impact and fix for one node's state.");
  expect_file("common", {{"$defs", definitions_}}, "Shared definitions",
              "Times are RFC 3339 in UTC. Keys that end in _s are durations in seconds.");
}

}  // namespace skep::coordinator::generated_schemas_test
