#include "agent/reconcilers/host/resolv/reconciler.h"

#include <algorithm>
#include <cstddef>

#include "agent/effects/results.h"
#include "agent/reconcilers/shared/recursors.h"

namespace skep::agent::resolv {
namespace {

/// glibc's limits. Source: resolv.conf(5).
constexpr std::size_t kMaxNameServers = 3;
constexpr std::size_t kMaxSearchDomains = 6;

constexpr Paths kPaths;

// These two settings stop NetworkManager from writing resolv.conf (NetworkManager.conf(5)).
constexpr const char* kManagerText =
    "# Written by Skep; removed by `skep down`.\n[main]\ndns=none\nrc-manager=unmanaged\n";
constexpr const char* kManagerReleased = "# Written by Skep; teardown is in progress.\n";
// Overrides the function that writes resolv.conf at every lease renewal (dhclient-script(8)).
constexpr const char* kDhclientText =
    "# Written by Skep; removed by `skep down`.\nmake_resolv_conf() { :; }\n";

bool is_ours(const std::string& text) {
  return text.starts_with(kHeaderLine);
}

void add(std::vector<std::string>& to, const std::vector<std::string>& more, std::size_t limit) {
  for (const auto& entry : more) {
    if (to.size() < limit && std::find(to.begin(), to.end(), entry) == to.end())
      to.push_back(entry);
  }
}

/// Consul takes its recursors from the file, so the limit must not cut off the only suitable one.
void keep_a_recursor(std::vector<std::string>& servers, std::vector<std::string> upstream) {
  std::erase(upstream, servers.front());
  auto recursor = std::ranges::find_if(upstream, is_ipv4_recursor);
  if (recursor == upstream.end()) recursor = std::ranges::find_if(upstream, is_ipv6_recursor);
  if (recursor != upstream.end() && std::ranges::count(servers, *recursor) == 0)
    servers.back() = *recursor;
}

Change write(std::string description, const char* path, std::string text) {
  return {.description = std::move(description),
          .effect = ReplaceFile{.path = path, .text = std::move(text)}};
}

Change remove(std::string description, const char* path) {
  return {.description = std::move(description), .effect = RemoveFile{.path = path}};
}

Change reload_network_manager() {
  return {.description = "reload NetworkManager",
          .effect = ChangeUnit{.verb = UnitVerb::Reload, .unit = "NetworkManager.service"}};
}

/// Returns the text to back up. If Skep has already replaced the file and the backup is lost,
/// reconstructs the original name servers from Skep's file.
std::string original_text(const Facts& facts, const Desired& desired) {
  if (!is_ours(facts.current)) return facts.current;
  const Resolvers ours = parse_resolvers(facts.current);
  std::string text;
  for (const auto& server : ours.servers) {
    if (server != desired.address) text += "nameserver " + server + "\n";
  }
  return text;
}

Decision take_over(const Facts& facts, const Desired& desired) {
  if (facts.link && !facts.original_link) {
    return write("save the link target of resolv.conf", kPaths.original_link, *facts.link + "\n");
  }
  if (!facts.original) {
    return write("back up resolv.conf", kPaths.original, original_text(facts, desired));
  }
  // No drop-in is needed if NetworkManager's DNS handling is already off.
  if (facts.network_manager && facts.manager_mode != "none" && facts.manager_file != kManagerText) {
    return write("stop NetworkManager from writing resolv.conf", kPaths.manager, kManagerText);
  }
  if (facts.network_manager && facts.manager_mode != "none") return reload_network_manager();
  if (facts.dhclient && !facts.has_dhclient_hook) {
    return write("stop dhclient from writing resolv.conf", kPaths.dhclient, kDhclientText);
  }
  if (std::string text = desired_text(facts, desired); facts.link || text != facts.current) {
    return write("point resolv.conf at the local Consul", kPaths.current, std::move(text));
  }
  return Satisfied{};
}

Decision restore(const Facts& facts) {
  if (facts.has_dhclient_hook) return remove("remove the dhclient hook", kPaths.dhclient);
  // If another program has replaced the file in the meantime, leave it alone.
  if (is_ours(facts.current) && facts.original_link) {
    return Change{.description = "restore the resolv.conf link",
                  .effect = RunTool{.argv = {"ln", "--symbolic", "--force", "--no-dereference",
                                             *facts.original_link, kPaths.current}}};
  }
  if (is_ours(facts.current) && facts.original) {
    return write("restore the original resolv.conf", kPaths.current, *facts.original);
  }
  if (facts.original_link)
    return remove("remove the saved link target of resolv.conf", kPaths.original_link);
  if (facts.manager_file && facts.manager_file != kManagerReleased) {
    return write("let NetworkManager manage resolv.conf", kPaths.manager, kManagerReleased);
  }
  if (facts.manager_file && facts.network_manager && facts.manager_mode == "none") {
    return reload_network_manager();
  }
  if (facts.manager_file) return remove("remove the NetworkManager drop-in", kPaths.manager);
  if (facts.original) return remove("remove the backup of resolv.conf", kPaths.original);
  return Satisfied{};
}

}  // namespace

std::string desired_text(const Facts& facts, const Desired& desired) {
  const Resolvers original = parse_resolvers(facts.original.value_or(""));
  std::vector<std::string> upstream = desired.resolv.upstream;
  if (upstream.empty()) {
    // Bypass the systemd-resolved stub and use its upstream servers directly.
    upstream = facts.original_link && !facts.resolved.empty()
                   ? parse_resolvers(facts.resolved).servers
                   : original.servers;
  }
  std::vector<std::string> servers{desired.address};
  add(servers, upstream, kMaxNameServers);
  keep_a_recursor(servers, upstream);
  std::vector<std::string> search;
  add(search, desired.resolv.search, kMaxSearchDomains);
  add(search, original.search, kMaxSearchDomains);

  std::string text = std::string(kHeaderLine) + "\n";
  for (const auto& server : servers) text += "nameserver " + server + "\n";
  if (!search.empty()) {
    text += "search";
    for (const auto& domain : search) text += " " + domain;
    text += "\n";
  }
  // By default, an unresponsive server delays each query by 5 s (resolv.conf(5)).
  return text + "options timeout:1 attempts:2\n";
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  return desired.down ? restore(facts) : take_over(facts, desired);
}

ResolvReconciler::ResolvReconciler(const Context& context)
    : desired_{.address = context.spec.self().private_address,
               .resolv = context.spec.resolv,
               .down = context.spec.down} {}

Result<Decision> ResolvReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return resolv::decide(facts, desired_);
}

std::vector<Effect> ResolvReconciler::verification_probes() const {
  return {RunTool{.argv = {"getent", "hosts", "localhost"}}};
}

Result<void> ResolvReconciler::verify(std::span<const EffectResult> results) const {
  if (auto found = tool_output(results[0]); !found)
    return std::move(found).error().within("getent");
  return {};
}

}  // namespace skep::agent::resolv
