#include "coordinator/cli/commands/restore/space.h"

#include <vector>

#include "common/strings.h"
#include "coordinator/policy/recovery/resync.h"
#include "protocol/backup/copy_size.h"

namespace skep::coordinator::restoring {
namespace {

/// A verification or a trial has a copy of its own on the volume, but a restore cancels it.
bool is_free_space_known(const NodeView& node) {
  if (node.condition == NodeCondition::Lost || !node.health) return false;
  const auto& backup = node.health->backup;
  const bool has_scratch_copy = backup && backup->job &&
                                (backup->job->kind == protocol::BackupJobKind::Verify ||
                                 backup->job->kind == protocol::BackupJobKind::Replay);
  const auto volume = node.health->volumes.find("mysql");
  return !has_scratch_copy && volume != node.health->volumes.end() && volume->second.size.count > 0;
}

Result<void> check_node(const NodeView& node, Bytes copy, const RestoreOptions& options) {
  auto fits = check_space_for_copy({.name = node.name, .health = node.health}, copy,
                                   options.discard_old_data);
  // The last fix is --discard-old-data, which does not apply to one database.
  if (!fits && !options.database.empty()) fits.error().explanation.fix.pop_back();
  return fits;
}

}  // namespace

Result<std::string> check_space(const View& view, const protocol::ResolvedTarget& point,
                                const RestoreOptions& options, const NodeId& job_node) {
  const Bytes copy = protocol::restored_copy_size(point.data_size, point.binlog_size);
  const Bytes grown{copy.count + point.binlog_size.count};
  const bool is_one_database = !options.database.empty();
  std::vector<std::string> fitting;
  std::vector<std::string> tight;
  std::vector<std::string> unknown;
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator || (is_one_database && node.name != job_node)) continue;
    if (!is_free_space_known(node)) {
      unknown.push_back(node.name.value);
      continue;
    }
    RETURN_IF_ERROR(check_node(node, copy, options));
    (check_node(node, grown, options) ? fitting : tight).push_back(node.name.value);
  }

  std::string text = "The copy needs " + format_bytes(copy) + " on " +
                     (is_one_database ? "one node" : "each data node") +
                     ", with 15 % of the volume left free.\n";
  if (!fitting.empty()) text += "It fits on " + join(fitting, ", ") + ".\n";
  if (!tight.empty())
    text += "It fits on " + join(tight, ", ") + " unless the binlogs add too many rows.\n";
  if (!unknown.empty()) text += "The free space of " + join(unknown, ", ") + " is not known now.\n";
  if (fitting.empty() && tight.empty() && unknown.empty())
    text += "There is no node yet on which to check that.\n";
  if (is_one_database) text += "Each member also needs space for the new database.\n";
  return text;
}

}  // namespace skep::coordinator::restoring
