#include "agent/reconcilers/classic/forwarding/facts.h"

#include <utility>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::forwarding {
namespace {

constexpr const char* kNamespaces = "/var/run/docker/netns";
constexpr Duration kToolTimeout{5'000};

/// The namespace is named "N-ID", with the start of the network's ID. N rises whenever Docker
/// creates it again, and the file of the previous one can linger.
std::optional<Facts> find_overlay(const protocol::NodeSpec& spec,
                                  std::span<const EffectResult> results) {
  auto store = cluster_store::read_snapshot(results[0], spec.network);
  const auto directory = as<DirectoryListing>(results[1]);
  if (!store || !directory || !directory->names) return std::nullopt;
  std::map<int, std::string> names;
  for (const std::string& name : *directory->names) {
    const auto parts = split(name, '-');
    if (parts.size() == 2 && store->network_id.starts_with(parts[1]))
      names[parse_integer<int>(parts[0]).value_or(0)] = name;
  }
  if (names.empty()) return std::nullopt;
  return Facts{std::string(kNamespaces) + "/" + names.rbegin()->second,
               std::move(store->endpoints)};
}

/// Parses the lines of the form "KEY `keyword` VALUE ... permanent". Other entries expire.
std::map<std::string, std::string> parse_table(const std::string& text, std::string_view keyword) {
  std::map<std::string, std::string> table;
  for (const std::string& line : split_lines(to_lower(text))) {
    const auto fields = split_fields(line);
    if (fields.size() > 3 && fields[1] == keyword && contains(fields, "permanent"))
      table[fields[0]] = fields[2];
  }
  return table;
}

}  // namespace

RunTool in_namespace(const std::string& path, std::vector<std::string> argv, std::string input) {
  argv.insert(argv.begin(), {"nsenter", "--net=" + path});
  return {.argv = std::move(argv), .input = std::move(input), .timeout = kToolTimeout};
}

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  return {get_records(spec.consul.store.token, cluster_store::Consistency::Stale),
          ListDirectory{.path = kNamespaces}};
}

std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto facts = find_overlay(spec, results);
  if (!facts) return {};
  return {in_namespace(facts->network_namespace, {"ip", "neigh", "show", "dev", kTunnel}),
          in_namespace(facts->network_namespace, {"bridge", "fdb", "show", "dev", kTunnel})};
}

Result<std::optional<Facts>> read(const protocol::NodeSpec& spec,
                                  std::span<const EffectResult> results) {
  auto facts = find_overlay(spec, results);
  if (!facts) return facts;
  ASSIGN_OR_RETURN(const auto neighbors, as<ToolResult>(results[2]));
  ASSIGN_OR_RETURN(const auto database, as<ToolResult>(results[3]));
  // Docker removes the tunnel together with the last container.
  if (neighbors.status != 0 || database.status != 0) return std::optional<Facts>{};
  facts->macs = parse_table(neighbors.out, "lladdr");
  facts->hosts = parse_table(database.out, "dst");
  return facts;
}

}  // namespace skep::agent::forwarding
