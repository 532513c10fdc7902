// An agent reports a table as corrupt only after it has failed to read it itself
// (agent/health/corruption_probe.h). The ledger then remembers that until the agent has read the
// table in full, or the member has been resynced. A restart does not make the member look sound.
//
// From the ledger, the specs take away the member's clients and roles, and have every other member
// read the same table. A resync follows only if they all can. That keeps an application that knows
// how to break a table everywhere from having the members copy it back and forth.
//
// Damage to the files that all tables share keeps MariaDB from starting. The ledger remembers that
// until MariaDB answers again. The others have shown that their files are sound by serving.

#include "coordinator/policy/recovery/corruption.h"

#include <algorithm>
#include <tuple>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator {
namespace {

using protocol::TableCheck;

/// Each resync keeps a copy of the data. More corruption so soon suggests failing hardware, which
/// another copy would not cure.
constexpr Duration kAutomaticResyncInterval = std::chrono::days(1);

const std::vector<TableCheck>& table_checks(const NodeState& node) {
  static const std::vector<TableCheck> kNone;
  return node.has_current_sample() ? node.health->table_checks : kNone;
}

/// Returns the agent's result for `table`, or null if it has not read it since MariaDB started.
const TableCheck* find_table_check(const NodeState& node, const std::string& table) {
  const auto& checks = table_checks(node);
  const auto found = std::ranges::find(checks, table, &TableCheck::table);
  return found == checks.end() ? nullptr : &*found;
}

/// Position recovery opens the files first. It does not need all that MariaDB does.
std::string startup_error(const NodeState& node) {
  if (!node.has_current_sample() || node.health->galera.answered) return "";
  const std::string& damage = node.position_findings().damage;
  return damage.empty() ? node.galera_findings().damage : damage;
}

Error no_automatic_resync(std::string why) {
  return refusal(Reason::NoResyncDonor, std::move(why));
}

/// Fails unless `other` is known to have a sound and complete copy.
Result<void> check_is_sound(const PolicyInput& input, const NodeState& other,
                            const std::string& table) {
  const std::string& name = other.name.value;
  if (!corrupt_table(input.state, other).empty())
    return no_automatic_resync(name + " has corrupt data too");
  if (!is_known_serving(input, other)) return no_automatic_resync(name + " is not serving");
  if (has_odd_data(input.state, other.name))
    return no_automatic_resync("the rows of " + name + " differ from the others'");
  if (table == kAllTables) return {};
  const TableCheck* check = find_table_check(other, table);
  if (check == nullptr)
    return no_automatic_resync(name + " has not finished reading its own copy of the table");
  if (!check->exists) return no_automatic_resync(name + " no longer has that table");
  return {};
}

}  // namespace

std::string corrupt_table(const ClusterState& state, const NodeState& node) {
  const std::string& known = state.get(fact::kCorruptTable.of(node.name));
  const bool answers = node.has_current_sample() && node.health->galera.answered;
  if ((known == kAllTables && !answers) || !startup_error(node).empty())
    return std::string(kAllTables);
  const TableCheck* latest = find_table_check(node, known);
  if (protocol::is_table_path(known) && (latest == nullptr || latest->is_corrupt())) return known;
  for (const TableCheck& check : table_checks(node)) {
    if (check.is_corrupt() && protocol::is_table_path(check.table)) return check.table;
  }
  return "";
}

std::string corruption_error(const NodeState& node, const std::string& table) {
  if (table == kAllTables) return startup_error(node);
  const TableCheck* check = find_table_check(node, table);
  return check == nullptr ? "" : check->error;
}

FactUpdates record_corruption(const PolicyInput& input) {
  FactUpdates updates;
  for (const NodeState& node : input.fleet.nodes) {
    const auto key = fact::kCorruptTable.of(node.name);
    const std::string table = corrupt_table(input.state, node);
    if (table == input.state.get(key)) continue;
    table.empty() ? updates.unset(key) : updates.set(key, table);
  }
  return updates;
}

std::vector<NodeId> corrupt_members(const ClusterState& state) {
  return state.facts.nodes_with(fact::kCorruptTable);
}

std::vector<std::string> suspect_tables(const ClusterState& state) {
  std::vector<std::string> tables;
  for (const NodeId& node : corrupt_members(state))
    tables.push_back(state.get(fact::kCorruptTable.of(node)));
  std::erase(tables, kAllTables);
  return tables;
}

Result<NodeId> choose_donor_for_corrupt_member(const PolicyInput& input, const NodeState& node) {
  if (!input.config.resyncs_corrupt_member)
    return no_automatic_resync("skep.yaml does not have `corrupt_member: resync`");
  if (is_paused(input.state, node.name)) return no_automatic_resync("it is paused");
  const auto last = input.state.find(fact::kLastAutomaticResync);
  if (last && std::chrono::abs(input.now.utc - *last) < kAutomaticResyncInterval)
    return no_automatic_resync("it has already started one resync in the last 24 hours");
  const std::string table = corrupt_table(input.state, node);
  if (corruption_error(node, table).empty())
    return no_automatic_resync("the damage has not shown again since MariaDB restarted");

  const auto writer = current_writer(input.fleet, input.now.tick);
  const auto drawbacks = [&](const NodeState& member) {
    return donor_drawbacks(member.health, member.name == writer);
  };
  const NodeState* donor = nullptr;
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || other.arbitrator) continue;
    RETURN_IF_ERROR(check_is_sound(input, other, table));
    if (donor == nullptr || drawbacks(other) < drawbacks(*donor)) donor = &other;
  }
  if (donor == nullptr) return no_automatic_resync("no other member has the data");
  RETURN_IF_ERROR(check_resync_space(node, *donor, /*discards=*/false));
  // The resync would wait for its turn, and these checks might no longer hold by then.
  if (std::string obstacle = describe_permit_obstacle(input, node); !obstacle.empty())
    return no_automatic_resync(std::move(obstacle));
  return donor->name;
}

}  // namespace skep::coordinator
