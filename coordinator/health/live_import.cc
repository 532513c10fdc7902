#include "coordinator/health/live_import.h"

#include <algorithm>
#include <utility>

#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "protocol/mariadb/file_position.h"

namespace skep::coordinator {
namespace {

using protocol::ImportState;

constexpr Duration kMaxImportLag{60'000};

Explanation explain_stopped_import(const ImportView& view) {
  const std::string node = configured_name(view.status.follower).value;
  const std::string resume = "skep import --from " + view.source;
  const std::string abort = "skep import abort";
  std::vector<std::string> evidence;
  if (!view.status.error.empty()) evidence = {view.status.error};
  switch (view.status.state) {
    case ImportState::CannotApply:
      if (node.empty()) return {"A transaction of the source has failed.", evidence, {resume}};
      return {node + " could not apply a transaction of the source.",
              evidence,
              {"Remove the cause. Or make an equivalent change, and skip the transaction:",
               "skep sql " + node +
                   " -e \"SET default_master_connection = 'skep_import';"
                   " SET GLOBAL sql_slave_skip_counter = 1\"",
               "Then resume:", resume}};
    case ImportState::CannotReceive:
      return {node + " cannot read the source's binary log.",
              evidence,
              {"Make the source available. If its password or CA has changed, run:", resume,
               "If it has deleted logs that are still needed, start over:", abort}};
    case ImportState::PositionUnknown:
      if (protocol::FilePosition::parse(view.status.position)) {
        return {"The member that followed MySQL was lost before it could store its position.",
                {},
                {resume + "  # finds it, or says that the copy must be repeated"}};
      }
      return {"No member can tell whether the source's next transaction has been applied.",
              {"the last one that is known to be applied is " + view.status.position},
              {"Check it as the runbook describes under ImportStopped, or start over:", abort}};
    case ImportState::RecordMissing:
      return {
          "The data was restored, `skep import` was interrupted, or skep.import_follower was "
          "changed.",
          {},
          {resume, abort + "  # after a restore"}};
    case ImportState::Blocked:
      return {"A member cannot start to follow it.", evidence, {resume}};
    case ImportState::Waiting:
    case ImportState::Following:
      break;
  }
  return {node.empty() ? "No member has taken over yet. One that is serving does so by itself."
                       : node + " is to follow it, but has not reported that it does.",
          {},
          {node.empty() ? "skep status" : "skep why " + node,
           "skep up  # if the agents are older than this version", resume}};
}

}  // namespace

std::optional<ImportView> assess_import(const PolicyInput& input) {
  if (!input.state.has(fact::kImportSource)) return std::nullopt;
  ImportView view{input.state.get(fact::kImportSource), {.id = input.state.get(fact::kImportId)}};
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || !node.health->live_import) continue;
    const protocol::ImportStatus& status = *node.health->live_import;
    if (status.id == view.status.id && status.state >= view.status.state) view.status = status;
  }
  if (input.state.get(fact::kImportInterruptedDdl))
    view.status.state = std::max(view.status.state, ImportState::PositionUnknown);
  if (view.status.state != ImportState::Following) {
    view.problem = Error{Code::Unavailable, "the cluster is not following " + view.source,
                         Reason::ImportStopped, explain_stopped_import(view)};
  }
  return view;
}

void check_import(const PolicyInput& input, Conditions& conditions) {
  const auto view = assess_import(input);
  if (!view) return;
  if (const auto& problem = view->problem) {
    const bool lasts = view->status.state == ImportState::CannotApply ||
                       input.state.get(fact::kImportInterruptedDdl);
    conditions.add(problem->reason, problem->message, severe_if(lasts)).explanation =
        problem->explanation;
  } else if (view->status.lag > kMaxImportLag) {
    conditions
        .add(Reason::ImportLagging,
             "the cluster is " + format_duration(*view->status.lag) + " behind " + view->source)
        .explanation = {"The source writes faster than one thread can apply its changes.",
                        {},
                        {"Keep the source's binary logs until the cluster has caught up.",
                         "skep top  # shows whether a member holds back writes"}};
  }
}

}  // namespace skep::coordinator
