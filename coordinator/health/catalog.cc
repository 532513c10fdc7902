#include "coordinator/health/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <tuple>

#include "common/machine_name.h"
#include "common/reasons/health.h"
#include "common/strings.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator {
namespace {

using protocol::Catalog;
using protocol::CatalogDigest;
using CatalogMembers = std::vector<const NodeState*>;

/// The bytes of a condition's message that names may take.
constexpr std::size_t kMaxNameListLength = 240;
constexpr std::size_t kMaxDifferenceLines = 12;
/// A member whose scanner works has confirmed its schemas more recently than this.
constexpr Duration kMaxScanAge{30'000};

struct CatalogPart {
  CatalogDigest Catalog::*digest;
  ReasonCode reason;
  const char* noun;
  bool across_series;  // The release series describe the same schema differently.
  const char* cause;

  const CatalogDigest& of(const NodeState* node) const { return *node->health->catalog.*digest; }
};

constexpr CatalogPart kCatalogParts[]{
    {&Catalog::accounts, Reason::AccountsDiffer, "accounts", true,
     "A change did not replicate. Galera ignores direct writes to the mysql schema, such as those "
     "in a dump of all databases."},
    {&Catalog::schemas, Reason::SchemasDiffer, "schemas", false,
     "A change did not replicate: it used wsrep_on=OFF or wsrep_OSU_method=RSU, failed on some "
     "members, or was made in the data directory."}};

/// Returns false for a name beyond the end of a truncated list.
bool lacks_object(const CatalogDigest& digest, const std::string& name) {
  const auto& objects = digest.objects;
  const bool listed =
      objects.size() < protocol::kMaxCatalogObjects || name < objects.rbegin()->first;
  return listed && !objects.contains(name);
}

/// Returns the member with which to compare `node`, which may be that node itself. The majority is
/// not always right: loading the mysql schema empties its tables on all members but one.
const NodeState* most_credible(CatalogMembers members, const NodeState* node,
                               const CatalogPart& part) {
  std::erase_if(members, [&](const NodeState* other) {
    return !part.across_series && other->health->catalog->series != node->health->catalog->series;
  });
  return *std::ranges::max_element(members, {}, [&](const NodeState* candidate) {
    const CatalogDigest& digest = part.of(candidate);
    const auto agrees = [&](const NodeState* other) {
      return part.of(other).checksum == digest.checksum;
    };
    const bool emptied =
        lacks_object(candidate->health->catalog->accounts, "account mariadb.sys@localhost");
    return std::tuple(!emptied, std::ranges::count_if(members, agrees), digest.objects.size());
  });
}

std::vector<std::string> list_differences(const CatalogDigest& own, const CatalogDigest& other) {
  std::vector<std::string> lines;
  for (const auto& [name, checksum] : other.objects) {
    const auto found = own.objects.find(name);
    if (found != own.objects.end() && found->second != checksum) lines.push_back(name);
    if (lacks_object(own, name)) lines.push_back(name + " (missing)");
  }
  for (const auto& [name, checksum] : own.objects) {
    if (lacks_object(other, name)) lines.push_back(name + " (extra)");
  }
  if (lines.empty())
    lines.push_back(fmt::format("an object after the first {}", protocol::kMaxCatalogObjects));
  return lines;
}

/// Returns "a, b and 3 more", where `total` also counts what is not in `names`.
std::string abbreviate_names(std::vector<std::string> names, std::size_t total) {
  std::size_t shown = 0;
  for (std::size_t length = 0; shown < names.size(); ++shown) {
    length += names[shown].size() + 2;
    if (shown > 0 && length > kMaxNameListLength) break;
  }
  names.resize(shown);
  return join(names, ", ") + (total > shown ? fmt::format(" and {} more", total - shown) : "");
}

/// Returns the commands that make all members like `node`, if `lines` are about nothing but
/// triggers and views. A view is also listed as a table, and each object as its database.
std::vector<std::string> list_definition_repairs(const std::vector<std::string>& lines,
                                                 const std::string& node) {
  std::vector<std::string> commands;
  for (const std::string& line : lines) {
    const std::size_t space = line.find(' ');
    const std::string kind = line.substr(0, space);
    const std::string rest = line.substr(space + 1);
    const std::string name = rest.substr(0, rest.rfind(" ("));
    const auto is_that_view = [&](const std::string& other) {
      return other == "view " + name || other.starts_with("view " + name + " (");
    };
    if (kind == "database" && name == rest) continue;
    if (kind == "table" && std::ranges::any_of(lines, is_that_view)) continue;
    if (kind != "trigger" && kind != "view") return {};
    // An application has chosen the name, and the operator pastes the command into a shell.
    const bool is_plain = std::ranges::all_of(
        name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.'; });
    commands.push_back(fmt::format("skep repair {} --{} --from {}",
                                   is_plain ? name : "DATABASE.NAME", kind, node));
  }
  return commands;
}

/// Returns whether all other members had the schemas of `reference` at a seqno at which `node` had
/// its own. A member that has not scanned since the statement would make the wrong one look odd,
/// and of two members, either may be the one that refused it.
bool is_alone(const CatalogMembers& members, const NodeState* node, const NodeState* reference,
              const CatalogPart& part) {
  if (members.size() < 3) return false;
  return std::ranges::all_of(members, [&](const NodeState* other) {
    return other == node || (part.of(other).checksum == part.of(reference).checksum &&
                             share_a_seqno(part.of(node), part.of(other)));
  });
}

/// Returns whether the members differ only in triggers or views, and one has yet to show which side
/// it is on. Until it has, the wrong member can look odd, and its repair would spread the object.
bool awaits_scan(const CatalogMembers& members, const NodeState* node, const NodeState* reference,
                 const CatalogPart& part) {
  const std::vector<std::string> lines = list_differences(part.of(node), part.of(reference));
  return !list_definition_repairs(lines, "").empty() &&
         std::ranges::any_of(members, [&](const NodeState* other) {
           return other->health->catalog->age < kMaxScanAge &&
                  !share_a_seqno(part.of(node), part.of(other));
         });
}

void report_difference(const CatalogMembers& members, const NodeState* node,
                       const NodeState* reference, const CatalogPart& part,
                       Conditions& conditions) {
  const std::string name = configured_name(node->name).value;
  const std::string donor = configured_name(reference->name).value;
  std::vector<std::string> lines = list_differences(part.of(node), part.of(reference));
  std::string message = fmt::format("its {} differ from those on {}: {}", part.noun, donor,
                                    abbreviate_names(lines, lines.size()));
  Explanation explanation{
      .cause = part.cause,
      .fix = {fmt::format("skep resync {} --from {}  # sets its data aside", name, donor),
              fmt::format("If {} is right, resync the other members from it instead.", name)}};
  std::vector<std::string> repairs = list_definition_repairs(lines, name);
  if (!repairs.empty() && is_alone(members, node, reference, part)) {
    message += "; it has probably refused a statement that took effect on the others";
    explanation.cause =
        "Galera replicates a statement about a trigger or view before it has made all checks. If "
        "the client then gets an error, such as 1227 for a DEFINER that it may not use, the other "
        "members have already run it. This member has what the client believes to be true.";
    repairs.resize(std::min(repairs.size(), kMaxDifferenceLines));
    explanation.fix = std::move(repairs);
    explanation.fix.push_back(fmt::format("If {0} is right instead, use --from {0}.", donor));
  } else if (!repairs.empty()) {
    explanation.cause =
        "A statement about a trigger or view has taken effect on only some members. If its client "
        "got an error, the member that refused it is right, and is the NODE to repair from.";
    explanation.fix = list_definition_repairs(lines, "NODE");
    explanation.fix.resize(std::min(repairs.size(), kMaxDifferenceLines));
  }
  lines.resize(std::min(lines.size(), kMaxDifferenceLines));
  explanation.evidence = std::move(lines);
  conditions.set_node(node->name);
  conditions.add(part.reason, message).explanation = std::move(explanation);
}

/// Returns the tables of all members, or "". A table that is not replicated may exist on only one.
std::string list_tables(const CatalogMembers& members, protocol::TableList Catalog::*list) {
  std::set<std::string> names;
  std::size_t total = 0;
  for (const NodeState* node : members) {
    const protocol::TableList& tables = *node->health->catalog.*list;
    names.insert(tables.names.begin(), tables.names.end());
    total = std::max<std::size_t>({total, tables.count, names.size()});
  }
  return abbreviate_names({names.begin(), names.end()}, total);
}

/// `galera.unreplicated_writes: allow` takes effect through this setting.
bool allows_unreplicated_tables(const Config& config) {
  return !config.galera.converts_tables &&
         std::ranges::any_of(config.galera.settings, [](const std::string& line) {
           return line.starts_with("wsrep_mode=") && !contains(line, "STRICT_REPLICATION");
         });
}

void check_unsafe_tables(const CatalogMembers& members, const Config& config,
                         Conditions& conditions) {
  if (const std::string names = list_tables(members, &Catalog::not_innodb); !names.empty()) {
    conditions.add(Reason::TablesNotReplicated,
                   "Galera does not replicate the rows of " + names +
                       ". See \"Convert a table to InnoDB\" in health.md",
                   mild_if(allows_unreplicated_tables(config)));
  }
  if (const std::string names = list_tables(members, &Catalog::without_primary_key);
      !names.empty()) {
    conditions.add(Reason::TablesWithoutPrimaryKey,
                   "no primary key on " + names +
                       ". Add one: UPDATE and DELETE on such a table can stall the cluster");
  }
}

}  // namespace

void CatalogChecker::evaluate(const PolicyInput& input, const std::set<NodeId>& exempt,
                              Conditions& conditions) {
  CatalogMembers members;
  for (const NodeState& node : input.fleet.nodes) {
    if (holds_data(node, input.state.get(fact::kStateUuid)) && node.health->catalog)
      members.push_back(&node);
  }
  const auto known = std::exchange(differing_, {});
  for (const CatalogPart& part : kCatalogParts) {
    const auto checksum = [&](const NodeState* node) { return part.of(node).checksum; };
    if (std::ranges::adjacent_find(members, std::not_equal_to{}, checksum) == members.end())
      continue;
    for (const NodeState* node : members) {
      const NodeState* reference = most_credible(members, node, part);
      if (exempt.contains(node->name) || checksum(node) == checksum(reference)) continue;
      const std::pair key(node->name, part.reason);
      const bool is_certain = share_a_seqno(part.of(node), part.of(reference)) &&
                              !awaits_scan(members, node, reference, part);
      if (!known.contains(key) && !is_certain) continue;
      differing_.insert(key);
      report_difference(members, node, reference, part, conditions);
    }
  }
  conditions.set_node({});
  check_unsafe_tables(members, input.config, conditions);
}

}  // namespace skep::coordinator
