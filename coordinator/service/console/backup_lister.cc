#include "coordinator/service/console/backup_lister.h"

#include "common/json_codec.h"
#include "coordinator/backup/program.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/backup/list.h"
#include "coordinator/render/errors.h"

namespace skep::coordinator {
namespace {

constexpr Duration kMinListInterval{5'000};
constexpr Duration kListRetryDelay{30'000};

/// Unlike `skep backup list`, this does not archive the latest commits first.
Result<protocol::BackupList> list_backups_on(const ClusterContext& context, const NodeId& node,
                                             const std::atomic<bool>* cancel) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, node.value));
  ASSIGN_OR_RETURN(const auto list, run_backup_on_node(context, machine,
                                                       {.arguments = {"list"},
                                                        .timeout = std::chrono::minutes(10),
                                                        .cancel = cancel}));
  return decode_json<protocol::BackupList>(list);
}

/// Tries `nodes`, which must not be empty, in order. Fails with the error of the last one.
Result<protocol::BackupList> list_backups(ClusterContext context, const std::vector<NodeId>& nodes,
                                          const std::atomic<bool>* cancel) {
  // Machines may have been added or replaced since the context was loaded.
  context.config = operating_config(context);
  context.roster = read_roster(context);
  for (auto node = nodes.begin();;) {
    auto list = list_backups_on(context, *node, cancel);
    if (list || *cancel || ++node == nodes.end()) return list;
  }
}

/// Every data node can read the repository. The backup node comes first, because it has a cache.
std::vector<NodeId> nodes_to_ask(const View& view) {
  std::vector<NodeId> nodes;
  for (const NodeView& node : view.nodes) {
    if (node.condition != NodeCondition::Lost && node.health && node.health->backup)
      nodes.insert(node.name == view.backups.node ? nodes.begin() : nodes.end(), node.name);
  }
  return nodes;
}

bool has_same_backups(const protocol::RepositorySummary& a, const protocol::RepositorySummary& b) {
  return a.backups == b.backups && a.last_backup == b.last_backup &&
         a.last_verified == b.last_verified && a.last_gap == b.last_gap;
}

}  // namespace

void BackupLister::update(const ClusterContext& context, const View& view, ConsoleFeed& feed,
                          Tick now) {
  if (call_.valid()) {
    if (call_.wait_for(Duration{0}) != std::future_status::ready) return;
    const auto list = call_.get();
    feed.publish("backups", [list, cluster = view.cluster, at = view.at] {
      if (list)
        return json_envelope("backup list", cluster, at, render_json(backup_list_fields, *list));
      return error_json("backup list", cluster, at, exit_for(list.error().code), list.error());
    });
    if (!list) listed_.reset();
    retry_at_ = now + (list ? kMinListInterval : kListRetryDelay);
  }
  const BackupView& backups = view.backups;
  if (!backups.repository || now < retry_at_ || !feed.is_in_use(now)) return;
  if (listed_ && has_same_backups(*listed_, *backups.repository)) return;
  const std::vector<NodeId> nodes = nodes_to_ask(view);
  if (nodes.empty()) return;
  listed_ = backups.repository;
  call_ = std::async(std::launch::async, list_backups, context, nodes, &cancel_);
}

}  // namespace skep::coordinator
