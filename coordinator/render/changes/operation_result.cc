#include "coordinator/render/changes/operation_result.h"

#include <algorithm>
#include <vector>

#include "common/machine_name.h"
#include "coordinator/config/period.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/status/node_json.h"

namespace skep::coordinator {
namespace {

struct AddressChange {
  NodeId node;
  std::string from;  // Empty if the old machine was gone before this command started.
  std::string to;
};

/// An operation that stopped halfway may have replaced some of its nodes.
std::vector<AddressChange> address_changes(const View& before, const View& view) {
  const OperationView* operation = find_operation(view, view.followed_operation);
  if (operation == nullptr || !std::holds_alternative<ReplaceParams>(operation->params)) return {};
  std::vector<AddressChange> changes;
  for (const NodeId& machine : std::get<ReplaceParams>(operation->params).nodes) {
    const NodeId name = configured_name(machine);
    const auto current = std::ranges::find_if(view.nodes, [&](const NodeView& node) {
      return node.listing == Listing::Current && configured_name(node.name) == name;
    });
    if (current == view.nodes.end() || current->address.empty()) continue;
    const NodeView* old = find_node(before, machine);
    if (old == nullptr ? current->name != machine : current->address != old->address)
      changes.push_back({name, old == nullptr ? "" : old->address, current->address});
  }
  return changes;
}

std::string address_changes_text(const std::vector<AddressChange>& changes) {
  std::vector<TableRow> rows;
  for (const AddressChange& change : changes)
    rows.push_back(
        {"", change.node.value, (change.from.empty() ? "" : change.from + " -> ") + change.to});
  return rows.empty() ? "" : "\nUpdate the clients that connect by address:\n" + table_text(rows);
}

std::vector<std::string> steps_after_rotation(const RotateParams& params) {
  const std::string renew_export = "skep state export FILE  # earlier exports no longer work";
  if (params.scope != RotationScope::ClientCa) return {renew_export};
  if (params.finish)
    return {"Give the applications the CA file again: it no longer has the old CA.", renew_export};
  return {"Give every application the CA file of `skep credentials`, which now has both CAs.",
          "skep rotate client-ca --finish  # once all of them have it", renew_export};
}

std::vector<std::string> steps_after_restore(const View& view, const OperationView& operation) {
  std::vector<std::string> steps;
  for (const NodeView& node : view.nodes) {
    if (node.condition != NodeCondition::Lost && node.condition != NodeCondition::Stopped) continue;
    steps.push_back("skep up  # once " + configured_name(node.name).value +
                    " is back: it was absent, and still has the old data");
  }
  const auto& params = std::get<RestoreParams>(operation.params);
  if (params.received) {
    steps.emplace_back("skep import --from URL  # creates the accounts, and follows the source");
    return steps;
  }
  steps.emplace_back(
      params.seed ? "skep status  # shows how far the replica is behind"
                  : "skep scheduler status  # any scheduled events are off until you enable them");
  if (!params.discards)
    steps.emplace_back("skep set-aside list  # any old data is kept until you delete it");
  for (const Step& step : operation.steps) {
    if (step.kind != StepKind::DiscardReplaced || step.state == StepState::Done) continue;
    steps.push_back("skep set-aside list " + configured_name(step.node).value +
                    "  # it has kept its old data, and can join only if it has space");
  }
  return steps;
}

std::vector<std::string> steps_after_resync(const View& view, const ResyncParams& params) {
  std::vector<std::string> steps{"skep verify --data"};
  const auto& repository = view.backups.repository;
  const bool is_scheduled = repository && repository->next_backup;  // Then one follows by itself.
  if (view.backups.configured && !is_scheduled)
    steps.emplace_back("skep backup create  # the archive may have the data that you replaced");
  if (!params.discards)
    steps.emplace_back("skep set-aside list  # the old data is kept until you delete it");
  return steps;
}

std::string failed_flush_warning(const OperationView& operation, const Style& style) {
  const bool failed = std::ranges::any_of(operation.steps, [](const Step& step) {
    return step.kind == StepKind::FlushArchive && step.state == StepState::Failed;
  });
  if (!failed || operation.state != OperationState::Succeeded) return "";
  return hanging_text("Warning: ",
                      "The last transactions of the old data could not be archived, so they may "
                      "exist only in the copies that are set aside. `skep events` shows why.",
                      style);
}

std::string ejection_text(const EjectParams& params, bool via_service, const Style& style) {
  const std::string text =
      params.node.value + " is stopped. " +
      (via_service ? "The service starts it again within " + format_period(params.duration) + "."
                   : "No service is running, so nothing will start it again. If it stays out for "
                     "long, it needs a full copy (SST).");
  return hanging_text("", text, style) + next_steps({"skep up  # to start it now"});
}

std::vector<std::string> steps_after_abort(const OperationView& operation) {
  if (has_switched_data(operation.steps))
    return {"skep status", "skep restore  # again, if the restored copy is lost"};
  const auto discard = std::ranges::find(operation.steps, StepKind::DiscardData, &Step::kind);
  if (discard == operation.steps.end() || discard->state != StepState::Done) return {"skep status"};
  return {"skep status  # the data of " + configured_name(discard->node).value +
              " was deleted, so it copies another member's",
          "skep verify --data  # once it is serving"};
}

/// Returns what a successful operation leaves for the operator to do.
std::vector<std::string> remaining_steps(const View& view, const OperationView& operation) {
  if (const auto* rotate = std::get_if<RotateParams>(&operation.params))
    return steps_after_rotation(*rotate);
  if (std::holds_alternative<RestoreParams>(operation.params))
    return steps_after_restore(view, operation);
  if (std::holds_alternative<GiveDiskParams>(operation.params))
    return {"skep up  # waits until the node is serving"};
  if (std::holds_alternative<EncryptParams>(operation.params)) {
    return {
        "The old data was overwritten with zeros. It may remain in snapshots of the disks, and "
        "in the spare blocks of an SSD.",
        "skep state export FILE  # it has the secret behind the recovery passphrases"};
  }
  if (const auto* resync = std::get_if<ResyncParams>(&operation.params))
    return steps_after_resync(view, *resync);
  if (std::holds_alternative<RepairParams>(operation.params)) {
    std::vector<std::string> saved;
    for (const Step& step : operation.steps) {
      if (step.kind == StepKind::SaveRows)
        saved.push_back(to_string(protocol::saved_rows(operation.id, step.node)));
    }
    return {"Each member's old rows are in " + join(saved, ", ") + ".",
            "Drop those tables when you no longer need them."};
  }
  const auto* replace = std::get_if<ReplaceParams>(&operation.params);
  if (replace == nullptr) return {};
  if (!view.capabilities.manages_machines && replace->addresses.empty()) {
    const auto& loss = replace->lose_after;
    return {"In skep.yaml, set the address of the new host, or delete the node.",
            "skep up" + (loss ? " --lose-after " + std::to_string(*loss) : "")};
  }
  std::vector<std::string> steps;
  for (const NodeView& node : view.nodes) {
    if (node.new_address.empty()) continue;
    steps.push_back("In skep.yaml, set the address of " + configured_name(node.name).value +
                    " to " + node.new_address + ".");
  }
  return steps;
}

}  // namespace

std::string operation_result_text(const View& before, const View& view, bool via_service,
                                  const Style& style) {
  const OperationView* operation = find_operation(view, view.followed_operation);
  if (operation == nullptr) return view.interrupted ? "Interrupted. Nothing was changed.\n" : "";
  std::string addresses = address_changes_text(address_changes(before, view));
  if (view.interrupted && !is_final(operation->state))
    return "Interrupted. " + interrupted_operation_text(view, via_service) + addresses;
  if (view.error && !view.interrupted) return addresses;
  if (const auto* ejection = std::get_if<EjectParams>(&operation->params);
      ejection && !is_final(operation->state))
    return ejection_text(*ejection, via_service, style);

  std::vector<std::string> steps;
  if (operation->state == OperationState::Succeeded) steps = remaining_steps(view, *operation);
  if (operation->state == OperationState::Aborted) steps = steps_after_abort(*operation);
  if (const OperationView* suspended = current_operation(view);
      suspended != nullptr && !std::holds_alternative<CommandParams>(suspended->params))
    steps.push_back("skep operation resume  # " + suspended->title);
  return operation_headline(*operation, style) + removal_advice(*operation, style) +
         failed_flush_warning(*operation, style) + addresses +
         (steps.empty() ? "" : next_steps(steps));
}

void operation_result_fields(Fields& f, const std::string& command, const View& before,
                             const View& view, int exit_code) {
  f.envelope(command, view.cluster, view.at);
  f.nested("operation", find_operation(view, view.followed_operation), operation_fields);
  f("interrupted", view.interrupted);
  f.nested("address_changes", address_changes(before, view), [](Fields& a, const auto& change) {
    a("name", change.node);
    a("old", change.from, "Empty if the old machine was gone before the command started.");
    a("new", change.to);
  });
  add_nodes(f, view);
  add_failure(f, view, exit_code);
}

}  // namespace skep::coordinator
