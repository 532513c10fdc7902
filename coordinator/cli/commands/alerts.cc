// skep alerts test: sends a test alert to the receivers in skep.yaml.

#include <grp.h>
#include <unistd.h>

#include "coordinator/alerts/receivers.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/service_inputs.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/results.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

/// Tests watch.command with the rights that the installed service has.
Result<void> become_service_user(const ClusterContext& context) {
  const auto service = find_service_account();
  if (::geteuid() != 0 || !service ||
      !belongs_to_service(context.config.cluster, context.state_dir))
    return {};
  if (::initgroups("skep", service->group) != 0 || ::setgid(service->group) != 0 ||
      ::setuid(service->user) != 0) {
    return Error{Code::Unavailable, "cannot switch to the user skep"};
  }
  return {};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const AlertsTestOptions&) {
  const std::string& cluster = context.config.cluster;
  if (applied_config(context).watch != context.config.watch)
    print_stderr("skep: `watch` was edited. The service uses it after the next `skep up`.\n");
  RETURN_IF_ERROR(become_service_user(context));

  const Utc now = SystemClock().now().utc;
  const auto outcomes = send_test_alert(cluster, context.config.watch, now);
  if (outcomes.empty()) {
    return with_fix({Code::Invalid, context.file + " has no receiver for alerts"},
                    {"Set watch.slack, watch.alertmanager, watch.webhook or watch.command."});
  }
  const Style style = result_style(invocation);
  Exit exit = Exit::Success;
  std::vector<TableRow> rows;
  for (const auto& [name, sent] : outcomes) {
    const std::string error = sent ? "" : sent.error().message;
    rows.push_back({"watch." + name, sent ? paint(style, Color::Good, "delivered")
                                          : paint(style, Color::Bad, "failed") + ": " + error});
    if (!sent) exit = Exit::CheckFailed;
  }
  return print_result(invocation, command_json(invocation, cluster, alerts_test_fields, outcomes),
                      table_text(rows, style), static_cast<int>(exit));
}

}  // namespace skep::coordinator
