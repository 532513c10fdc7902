#include "coordinator/health/data.h"

#include <fmt/format.h>

#include <map>

#include "common/machine_name.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator {

void check_set_aside_data(const NodeState& node, Conditions& conditions) {
  if (!node.health) return;
  for (const protocol::SetAsideData& data : node.health->set_aside) {
    if (!data.needs_acknowledgement) continue;
    const std::string name = configured_name(node.name).value;
    Condition& condition = conditions.critical(
        Reason::InconsistentDataSetAside,
        "data that was inconsistent with the cluster is set aside in " + data.path +
            (data.table.empty() ? "" : " (MariaDB's log names table " + data.table + ")"));
    condition.subject = data.name();
    condition.explanation = {
        .cause =
            "Galera expelled this member because its data differed from the others'. The old "
            "data may hold the only copy of some rows.",
        .evidence = {data.path + " exists"},
        .fix = {fmt::format("skep set-aside export {} {} > old.sql", name, data.name()),
                "skep acknowledge " + name + "  # clears this condition and keeps the copy"}};
  }
}

void check_data_report(const NodeState& node, const ClusterState& state, Conditions& conditions) {
  const std::string& tables = state.get(fact::kDifferingTables);
  if (tables.empty() || !has_odd_data(state, node.name)) return;
  std::map<std::uint64_t, std::vector<NodeId>> members;
  for (const auto& [member, group] : recorded_data_groups(state)) members[group].push_back(member);
  std::string evidence = "`skep verify --data` found these groups of equal members:";
  for (const auto& [group, equal] : members) evidence += " (" + join_names(equal) + ")";

  const std::string name = configured_name(node.name).value;
  conditions.critical(Reason::DataDiffers, "members hold different data in " + tables).explanation =
      {.cause =
           "A write was not replicated (wsrep_on=OFF, or a table that is not InnoDB), or each "
           "member computed its own values in an ALTER TABLE (DEFAULT UUID() or NOW(6)). Clients "
           "get different results from different members.",
       .evidence = {evidence},
       .fix = {"skep resync " + name + "  # if the others are right",
               "skep resync OTHER --from " + name + "  # for each of them, if this member is right",
               "skep acknowledge  # to accept the difference"}};
}

}  // namespace skep::coordinator
