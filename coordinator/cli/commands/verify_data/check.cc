#include "coordinator/cli/commands/verify_data/check.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "coordinator/cli/change.h"
#include "coordinator/cli/progress_line.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/context/state_directory.h"
#include "coordinator/direct/verify/probes.h"
#include "coordinator/direct/verify_data/scan.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator::verify_data {
namespace {

/// How long to wait for the agents to connect, so that they can be told the result.
constexpr Duration kAgentTimeout{10'000};

Result<Member> find_synced_member(const ClusterContext& context,
                                  const std::vector<Machine>& machines, const NodeId& node) {
  const auto machine = std::ranges::find(machines, node, &Machine::node);
  if (machine == machines.end() || !machine->running)
    return Error{Code::Unavailable, "its machine is not running"};
  Member member{node, [&context, machine](const Grants& grants) {
                  return grants.empty() ? SqlSession::open(context, *machine)
                                        : SqlSession::open(context, *machine, grants);
                }};
  ASSIGN_OR_RETURN(const auto session, member.connect({}));
  ASSIGN_OR_RETURN(const auto rows, session->query(std::string(verify::kAwaitSynced) +
                                                   "SHOW STATUS LIKE 'wsrep_local_state_comment'"));
  const std::string state = rows.empty() ? "unknown" : rows.front().back();
  if (state != "Synced") return Error{Code::Unavailable, "its Galera state is " + state};
  return member;
}

/// Compare SpecPublisher::may_publish().
bool holds_back_specs(const View& view) {
  const OperationView* operation = current_operation(view);
  return operation != nullptr && !std::holds_alternative<CommandParams>(operation->params);
}

/// Stores the report and tells the agents. Returns a failed check for each part that was left out.
std::vector<VerifyCheck> submit_report(Invocation invocation, const ClusterContext& context,
                                       const DataReport& report) {
  if (report.groups.empty()) {
    // With nothing to clear, the command does not need the coordinator lock.
    const auto ledger = read_ledger(context);
    if (ledger && recorded_data_groups(read_cluster_state(**ledger)).empty()) return {};
  }
  invocation.json = false;
  const auto recorded = run_change(invocation, context,
                                   RecordRequest{.timeout = kAgentTimeout, .data_report = report});
  if (!recorded) {
    report_error(invocation, context.config.cluster, recorded.error());
    return {{"Data", "the result could not be recorded, so `skep status` is out of date"}};
  }
  std::vector<VerifyCheck> failed;
  if (recorded->via_service) return failed;
  for (const NodeView& node : recorded->view.nodes) {
    if (!node.data_differs || (node.health && !holds_back_specs(recorded->view))) continue;
    failed.push_back({"Data", node.name.value +
                                  "'s agent could not be told, so an SST would overwrite its "
                                  "rows. Run `skep up`"});
  }
  return failed;
}

}  // namespace

std::vector<VerifyCheck> check_data(const Invocation& invocation, const ClusterContext& context,
                                    const std::vector<Machine>& machines) {
  std::vector<VerifyCheck> checks;
  std::vector<Member> members;
  for (const NodeConfig& node : context.roster) {
    if (node.role == NodeRole::Arbitrator) continue;
    if (auto member = find_synced_member(context, machines, node.name)) {
      members.push_back(std::move(*member));
    } else {
      checks.push_back({"Data", node.name.value + " was not compared: " + member.error().message});
    }
  }
  if (members.size() < 2) {
    checks.push_back({"Data", "there is no second member to compare with", checks.empty()});
    return checks;
  }
  ProgressLine progress(progress_style(invocation));
  const auto comparison = scan(members, progress.callback());
  progress.clear();
  if (!comparison) {
    checks.push_back({"Data", "nothing was compared: " + comparison.error().message});
    return checks;
  }
  for (VerifyCheck& check : describe(*comparison)) checks.push_back(std::move(check));
  const DataReport report = make_report(*comparison);
  const bool conclusive =
      !report.groups.empty() || std::ranges::all_of(checks, &VerifyCheck::passed);
  if (conclusive)
    std::ranges::move(submit_report(invocation, context, report), std::back_inserter(checks));
  return checks;
}

}  // namespace skep::coordinator::verify_data
