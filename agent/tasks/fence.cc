#include "agent/tasks/fence.h"

#include <fmt/format.h>

#include "agent/clients/own_table.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

/// A restored backup can bring the rows of another cluster, whose IDs are unrelated.
constexpr OwnTable kFenceTable{
    .name = "task_fence",
    .columns = "cluster varchar(64), operation bigint(20) unsigned, task bigint(20) unsigned",
    .key = "cluster, operation"};

}  // namespace

std::string raise_fence(const protocol::NodeSpec& spec, std::uint64_t operation) {
  const std::string row =
      fmt::format("{}, {}, {}", quote_string(spec.cluster.value), operation, spec.task->id);
  return fmt::format(
      "{}, wsrep_sync_wait = 1;\n{};\n"
      "INSERT {} ON DUPLICATE KEY UPDATE task = GREATEST(task, {});\n",
      kOwnTableSession, join(repair_table(kFenceTable), ";\n"),
      into_base_table(kFenceTable.name, row), spec.task->id);
}

std::string check_fence(const protocol::NodeSpec& spec, std::uint64_t operation) {
  return fmt::format(
      "SELECT COUNT(*) INTO @is_latest FROM {} WHERE (cluster, operation, task) = ({}, {}, {});\n"
      "IF NOT @is_latest THEN SIGNAL SQLSTATE '45000'"
      " SET MESSAGE_TEXT = 'a later task has taken over'; END IF;\n",
      base_table(kFenceTable.name), quote_string(spec.cluster.value), operation, spec.task->id);
}

}  // namespace skep::agent::tasks
