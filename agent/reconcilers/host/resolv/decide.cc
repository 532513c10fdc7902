#include "agent/reconcilers/host/resolv/decide.h"

#include <algorithm>
#include <cstddef>

namespace skep::agent::resolv {
namespace {

/// glibc asks no more than three (resolv.conf(5), MAXNS), and six search domains.
constexpr std::size_t kMaxNameServers = 3;
constexpr std::size_t kMaxSearchDomains = 6;

constexpr Paths kPaths;

// NetworkManager.conf(5): with both it leaves resolv.conf alone.
constexpr const char* kManagerText =
    "# Written by Skep; taken off by `skep down`.\n[main]\ndns=none\nrc-manager=unmanaged\n";
constexpr const char* kManagerReleased = "# Written by Skep, which is being taken off.\n";
// dhclient-script(8): its own function writes resolv.conf at every renewal.
constexpr const char* kDhclientText =
    "# Written by Skep; taken off by `skep down`.\nmake_resolv_conf() { :; }\n";

bool is_ours(const std::string& text) {
  return text.starts_with(kHeaderLine);
}

void add(std::vector<std::string>& to, const std::vector<std::string>& more, std::size_t limit) {
  for (const auto& entry : more) {
    if (to.size() < limit && std::find(to.begin(), to.end(), entry) == to.end()) to.push_back(entry);
  }
}

Change write(std::string description, const char* path, std::string text) {
  return {.description = std::move(description), .effect = ReplaceFile{.path = path, .text = std::move(text)}};
}

Change remove(std::string description, const char* path) {
  return {.description = std::move(description), .effect = RemoveFile{.path = path}};
}

Change reload_network_manager() {
  return {.description = "let NetworkManager read its configuration",
          .effect = ChangeUnit{.verb = UnitVerb::Reload, .unit = "NetworkManager.service"}};
}

/// What stood there before us; where that was not kept, what ours was made from.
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
    return write("keep where resolv.conf led", kPaths.original_link, *facts.link + "\n");
  }
  if (!facts.original) {
    return write("keep the former resolv.conf", kPaths.original, original_text(facts, desired));
  }
  // Where it leaves the file alone anyway there is nothing to tell.
  if (facts.network_manager && facts.manager_mode != "none" && facts.manager_file != kManagerText) {
    return write("tell NetworkManager to leave resolv.conf alone", kPaths.manager, kManagerText);
  }
  if (facts.network_manager && facts.manager_mode != "none") return reload_network_manager();
  if (facts.dhclient && !facts.has_dhclient_hook) {
    return write("tell dhclient to leave resolv.conf alone", kPaths.dhclient, kDhclientText);
  }
  if (std::string text = desired_text(facts, desired); facts.link || text != facts.current) {
    return write("ask the own Consul first", kPaths.current, std::move(text));
  }
  return Satisfied{};
}

Decision restore(const Facts& facts) {
  if (facts.has_dhclient_hook) return remove("give resolv.conf back to dhclient", kPaths.dhclient);
  // Somebody else's text by now is left as it is.
  if (is_ours(facts.current) && facts.original_link) {
    return Change{.description = "put back the link of resolv.conf",
                  .effect = RunTool{.argv = {"ln", "--symbolic", "--force", "--no-dereference",
                                             *facts.original_link, kPaths.current}}};
  }
  if (is_ours(facts.current) && facts.original) {
    return write("put back the former resolv.conf", kPaths.current, *facts.original);
  }
  if (facts.original_link) return remove("forget where resolv.conf led", kPaths.original_link);
  if (facts.manager_file && facts.manager_file != kManagerReleased) {
    return write("give resolv.conf back to NetworkManager", kPaths.manager, kManagerReleased);
  }
  if (facts.manager_file && facts.network_manager && facts.manager_mode == "none") {
    return reload_network_manager();
  }
  if (facts.manager_file) return remove("remove our word to NetworkManager", kPaths.manager);
  if (facts.original) return remove("forget the former resolv.conf", kPaths.original);
  return Satisfied{};
}

}  // namespace

std::string desired_text(const Facts& facts, const Desired& desired) {
  const Resolvers original = parse_resolvers(facts.original.value_or(""));
  std::vector<std::string> upstream = desired.resolv.upstream;
  if (upstream.empty()) {
    // The stub of systemd-resolved asks these, and may itself be asked by nobody.
    upstream = facts.original_link && !facts.resolved.empty() ? parse_resolvers(facts.resolved).servers
                                                            : original.servers;
  }
  std::vector<std::string> servers{desired.address};
  add(servers, upstream, kMaxNameServers);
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
  // A server that is silent costs 5 s a question otherwise (resolv.conf(5)).
  return text + "options timeout:1 attempts:2\n";
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  return desired.down ? restore(facts) : take_over(facts, desired);
}

}  // namespace skep::agent::resolv
