#include "agent/reconcilers/host/resolv/facts.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::resolv {
namespace {

enum ProbeIndex : std::size_t {
  CurrentAt,
  LinkAt,
  OriginalAt,
  OriginalLinkAt,
  ResolvedAt,
  ManagerAt,
  ManagerFileAt,
  HooksAt,
  ManagerModeAt
};

}  // namespace

std::vector<Effect> probes() {
  const Paths paths;
  return {ReadFile{.path = paths.current},
          RunTool{.argv = {"readlink", paths.current}},
          ReadFile{.path = paths.original},
          ReadFile{.path = paths.original_link},
          ReadFile{.path = "/run/systemd/resolve/resolv.conf"},
          InspectUnit{.unit = "NetworkManager.service"},
          ReadFile{.path = paths.manager},
          ListDirectory{.path = "/etc/dhcp/dhclient-enter-hooks.d"}};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  const auto manager = as<UnitStatus>(results[ManagerAt]);
  if (!manager || manager->active != "active") return {};
  return {RunTool{.argv = {"busctl", "get-property", "org.freedesktop.NetworkManager",
                           "/org/freedesktop/NetworkManager/DnsManager",
                           "org.freedesktop.NetworkManager.DnsManager", "Mode"}}};
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  for (const ProbeIndex index :
       {CurrentAt, OriginalAt, OriginalLinkAt, ResolvedAt, ManagerFileAt}) {
    ASSIGN_OR_RETURN(auto text, file_text(results[index]));
    if (index == CurrentAt) facts.current = text.value_or("");
    if (index == OriginalAt) facts.original = text;
    if (index == OriginalLinkAt && text) facts.original_link = first_line(*text);
    if (index == ResolvedAt) facts.resolved = text.value_or("");
    if (index == ManagerFileAt) facts.manager_file = text;
  }
  auto link = as<ToolResult>(results[LinkAt]);
  if (!link) return std::move(link).error().within("readlink");
  if (link->status == 0) facts.link = first_line(link->out);
  ASSIGN_OR_RETURN(auto manager, as<UnitStatus>(results[ManagerAt]));
  facts.network_manager = manager.active == "active";
  ASSIGN_OR_RETURN(auto hooks, as<DirectoryListing>(results[HooksAt]));
  facts.dhclient = hooks.names.has_value();
  facts.has_dhclient_hook = facts.dhclient && std::find(hooks.names->begin(), hooks.names->end(),
                                                        "skep") != hooks.names->end();
  if (results.size() > ManagerModeAt) {
    auto mode = as<ToolResult>(results[ManagerModeAt]);
    if (!mode) return std::move(mode).error().within("busctl");
    // The output looks like `s "none"`. A release without this property counts as configured.
    const auto quote = mode->out.find('"');
    facts.manager_mode = mode->status != 0 || quote == std::string::npos
                             ? "none"
                             : mode->out.substr(quote + 1, mode->out.rfind('"') - quote - 1);
  }
  return facts;
}

Resolvers parse_resolvers(std::string_view text) {
  Resolvers resolvers;
  for (const std::string& line : split_lines(text)) {
    auto fields = split_fields(line);
    if (fields.size() < 2) continue;
    if (fields[0] == "nameserver") resolvers.servers.push_back(fields[1]);
    if (fields[0] == "search" || fields[0] == "domain") {
      resolvers.search.assign(fields.begin() + 1, fields.end());
    }
  }
  return resolvers;
}

}  // namespace skep::agent::resolv
