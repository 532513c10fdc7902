#include "agent/reconcilers/host/identity/decide.h"

#include <algorithm>

#include "agent/reconcilers/shared/marked_block.h"
#include "common/strings.h"

namespace skep::agent::identity {
namespace {

constexpr const char* kDefaultHosts =
    "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n";

bool is_peer(const Desired& desired, const std::string& name) {
  return std::any_of(desired.peers.begin(), desired.peers.end(),
                     [&](const protocol::Peer& peer) { return peer.node.value == name; });
}

Decision decide_banner(const Facts& facts, const Desired& desired) {
  const std::string banner = desired.motd.empty() ? "" : join(desired.motd, "\n") + "\n";
  if (facts.banner == banner) return Satisfied{};
  if (banner.empty())
    return Change{.description = "remove the login banner", .effect = RemoveFile{kBannerPath}};
  return Change{.description = "write the login banner",
                .effect = ReplaceFile{.path = kBannerPath, .text = banner}};
}

}  // namespace

std::string without_node_names(const std::string& line, const Desired& desired) {
  const std::string_view entry = std::string_view(line).substr(0, line.find('#'));
  const auto fields = split_fields(entry);
  const bool names_node = fields.size() > 1 && std::any_of(fields.begin() + 1, fields.end(),
                                                           [&](const std::string& name) {
                                                             return is_peer(desired, name);
                                                           });
  if (!names_node) return line + "\n";
  std::string remaining = fields[0];
  for (std::size_t i = 1; i < fields.size(); ++i) {
    if (!is_peer(desired, fields[i])) remaining += " " + fields[i];
  }
  return remaining == fields[0] ? "" : remaining + "\n";
}

std::string desired_hosts(const std::string& hosts, const Desired& desired) {
  std::string text;
  for (const std::string& line : split_lines(without_block(hosts))) {
    text += without_node_names(line, desired);
  }
  if (text.empty()) text = kDefaultHosts;
  std::vector<std::string> lines;
  for (const auto& peer : desired.peers) {
    lines.push_back(peer.private_address + " " + peer.node.value);
  }
  return with_block(text, lines);
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  // Update /etc/hosts before the host name, because sudo and other programs resolve that name.
  if (std::string hosts = desired_hosts(facts.hosts, desired); hosts != facts.hosts) {
    return Change{.description = "add the cluster's nodes to /etc/hosts",
                  .effect = ReplaceFile{.path = "/etc/hosts", .text = std::move(hosts)}};
  }
  if (facts.stored_name != desired.name) {
    return Change{.description = "set /etc/hostname to " + desired.name,
                  .effect = ReplaceFile{.path = "/etc/hostname", .text = desired.name + "\n"}};
  }
  if (facts.running_name != desired.name) {
    return Change{.description = "set the host name to " + desired.name,
                  .effect = RunTool{.argv = {"hostname", desired.name}}};
  }
  return decide_banner(facts, desired);
}

}  // namespace skep::agent::identity
