#include "coordinator/health/data.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/machine_name.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "coordinator/policy/recovery/corruption.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "protocol/report/set_aside.h"

namespace skep::coordinator {
namespace {

/// Returns the full name of `table` if a member lists it as having no primary key, or "". The log
/// of the member that made the write names the table without its database.
std::string find_keyless_table(const Fleet& fleet, const std::string& table) {
  if (table.empty()) return "";
  for (const NodeState& node : fleet.nodes) {
    if (!node.health || !node.health->catalog) continue;
    for (const std::string& name : node.health->catalog->without_primary_key.names) {
      if (name == table || name.ends_with("." + table)) return name;
    }
  }
  return "";
}

Condition& report_inconsistent_copy(const Fleet& fleet, const protocol::SetAsideData& data,
                                    Conditions& conditions) {
  Condition& condition = conditions.add(
      Reason::InconsistentDataSetAside,
      "data that was inconsistent with the cluster is set aside in " + data.path +
          (data.table.empty() ? "" : " (MariaDB's log names table " + data.table + ")"));
  condition.explanation.cause =
      "This member's data differed from the others', and it had to rejoin with a full copy. The "
      "old data may hold the only copy of some rows.";
  if (const std::string table = find_keyless_table(fleet, data.table); !table.empty()) {
    condition.explanation.cause +=
        " The table " + table +
        " has no primary key, so members find its rows by comparing all columns. The likely cause "
        "is an ALTER TABLE that gave those rows other values on each member: ADD SYSTEM "
        "VERSIONING, or a new column with DEFAULT UUID() or NOW(6). See \"Add system versioning\" "
        "in drivers.md.";
  }
  return condition;
}

Condition& report_interrupted_copy(const protocol::SetAsideData& data, Conditions& conditions) {
  Condition& condition = conditions.add(
      Reason::InterruptedDataSetAside,
      "MariaDB stopped without a valid state, and its data is set aside in " + data.path);
  condition.explanation.cause =
      "It probably lost power during a schema change. But a member that Galera was expelling "
      "leaves the same files, and may hold the only copy of some rows.";
  return condition;
}

/// Each command names a member of the majority, if there is one.
std::vector<std::string> repair_commands(const ClusterState& state, const NodeId& node) {
  constexpr std::size_t kMaxRepairCommands = 3;
  std::vector<std::string> commands;
  for (const TableDifference& difference : recorded_differences(state)) {
    const DataGroups& groups = difference.groups;
    const std::string table = to_string(difference.table);
    // The operator pastes the command, and an application has chosen the name.
    const bool is_plain =
        std::ranges::all_of(table, [](char c) { return is_letter_digit_or("._-", c); });
    if (difference.table.table.empty() || commands.size() == kMaxRepairCommands ||
        std::ranges::count(odd_members(groups), node) == 0)
      continue;
    const auto source = std::ranges::min_element(groups, {}, &DataGroups::value_type::second);
    commands.push_back(fmt::format("skep repair {} --from {}  # or whichever member is right",
                                   is_plain ? table : "DATABASE.TABLE",
                                   configured_name(source->first).value));
  }
  return commands;
}

/// After an outage, no member starts before all have told their position, so none can be a donor.
bool holds_up_sound_members(const PolicyInput& input, const NodeState& node) {
  bool has_sound_peer = false;
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node || other.arbitrator) continue;
    if (!other.health || other.health->galera.cluster_status == "Primary") return false;
    has_sound_peer = has_sound_peer || corrupt_table(input.state, other).empty();
  }
  return has_sound_peer;
}

std::string command_to_replace_data(const PolicyInput& input, const NodeState& node,
                                    const std::string& table) {
  if (table == kAllTables && holds_up_sound_members(input, node)) {
    return fmt::format(
        "skep ssh {0} -- mv -T {1}/data {1}/{2}corrupt && skep up  # starts from the others' data",
        node.name.value, input.config.disk.mysql_path, protocol::kReplacedPrefix);
  }
  return "skep resync " + configured_name(node.name).value +
         "  # sets the data aside, and copies it from another member";
}

}  // namespace

void check_set_aside_data(const Fleet& fleet, const NodeState& node, Conditions& conditions) {
  if (!node.health) return;
  const std::string name = configured_name(node.name).value;
  for (const protocol::SetAsideData& data : node.health->set_aside) {
    if (!data.needs_acknowledgement) continue;
    Condition& condition = data.name().starts_with(protocol::kInterruptedPrefix)
                               ? report_interrupted_copy(data, conditions)
                               : report_inconsistent_copy(fleet, data, conditions);
    condition.subject = data.name();
    condition.explanation.evidence = {data.path + " exists"};
    condition.explanation.fix = {
        fmt::format("skep set-aside export {} {} > old.sql", name, data.name()),
        "skep acknowledge " + name + "  # clears this condition and keeps the copy",
        fmt::format("skep set-aside delete {} {}  # frees the space", name, data.name())};
  }
}

void check_corruption(const PolicyInput& input, const NodeState& node, Conditions& conditions) {
  const std::string path = corrupt_table(input.state, node);
  if (path.empty()) return;
  Explanation explanation{
      .cause =
          "Its files are damaged, usually by a failing disk or memory. It gets no clients and "
          "makes no backups while another member can.",
      .fix = {command_to_replace_data(input, node, path),
              "skep ssh " + node.name.value + " -- dmesg  # look for hardware errors",
              "If no other member has a sound copy, restore a backup."}};
  if (const std::string error = corruption_error(node, path); !error.empty())
    explanation.evidence = {one_line(truncated(error, kMaxConditionMessage))};
  const auto donor = choose_donor_for_corrupt_member(input, node);
  if (!donor && current_operation(input.state) == nullptr) {
    explanation.evidence.push_back("Skep does not resync it by itself, because " +
                                   donor.error().message);
  }
  const std::string message = path == kAllTables
                                  ? "MariaDB cannot start, because its files are corrupt"
                                  : "the table " + join(split(path, '/'), ".") + " is corrupt";
  conditions.add(Reason::DataCorrupt, message).explanation = std::move(explanation);
}

void check_data_report(const NodeState& node, const ClusterState& state, Conditions& conditions) {
  const std::string& tables = state.get(fact::kDifferingTables);
  if (tables.empty() || !has_odd_data(state, node.name)) return;
  std::map<std::uint64_t, std::vector<NodeId>> members;
  for (const auto& [member, group] : recorded_data_groups(state)) members[group].push_back(member);
  std::string evidence = "The comparison found these groups of equal members:";
  for (const auto& [group, equal] : members) evidence += " (" + join_names(equal) + ")";

  const std::string name = configured_name(node.name).value;
  Condition& condition =
      conditions.add(Reason::DataDiffers, "members hold different data in " + tables);
  condition.explanation = {
      .cause =
          "A write was not replicated (wsrep_on=OFF, or a table that is not InnoDB), or each "
          "member computed its own values in an ALTER TABLE (DEFAULT UUID() or NOW(6)). Clients "
          "get different results from different members.",
      .evidence = {evidence},
      .fix = {"skep resync " + name + "  # if the others are right",
              "skep resync OTHER --from " + name + "  # for each of them, if this member is right",
              "skep verify --data  # if it has received an SST since",
              "skep acknowledge  # to accept the difference"}};
  std::vector<std::string>& fix = condition.explanation.fix;
  const std::vector<std::string> repairs = repair_commands(state, node.name);
  fix.insert(fix.begin(), repairs.begin(), repairs.end());
}

}  // namespace skep::coordinator
