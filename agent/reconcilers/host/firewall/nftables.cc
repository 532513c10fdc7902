#include "agent/reconcilers/host/firewall/nftables.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "agent/clients/docker.h"
#include "common/strings.h"

namespace skep::agent::firewall {
namespace {

using Statements = std::vector<std::string>;

constexpr std::string_view kOwnTable = "inet skep";
constexpr const char* kCommentPrefix = "skep:";

/// The priority lies between connection tracking (-200) and Docker's DNAT (-100), after which
/// packets for a published port bypass all input chains.
constexpr const char* kResetTable =
    "add table inet skep\n"
    "add chain inet skep incoming { type filter hook prerouting priority -110; policy accept; }\n"
    "flush table inet skep\n";

std::string nft_match(const Rule& rule) {
  std::string text;
  if (!rule.bridge.empty()) text += "iifname \"" + rule.bridge + "\" ";
  if (rule.source != kAnywhere) text += "ip saddr " + rule.source + " ";
  if (rule.destination != kAnywhere) text += "ip daddr " + rule.destination + " ";
  if (rule.protocol == IpProtocol::Vrrp) return text + "ip protocol 112";
  return fmt::format("{}{} dport {{ {} }}", text, to_string(rule.protocol),
                     fmt::join(rule.ports, ", "));
}

Statements table_statements(const protocol::NodeSpec& spec, const std::vector<Rule>& allowed) {
  const std::string vxlan = fmt::format("udp dport {}", protocol::kVxlanPort);
  Statements all;
  // These come first, so that they also end established connections.
  for (const std::string& address : spec.firewall.blocked) {
    for (Rule& rule : restricted_traffic(spec)) {
      rule.source = address;
      all.push_back(nft_match(rule) + " counter drop");
    }
  }
  all.insert(all.end(), {"ct state established,related accept", "iifname \"lo\" accept"});
  // VXLAN has no authentication, so a peer's address counts only on the interface that leads to it.
  all.push_back(vxlan + " fib saddr . iif oif missing counter drop");
  for (const Rule& rule : allowed) all.push_back(nft_match(rule) + " accept");
  // The operator's own containers, on networks from Docker's default address pools.
  for (Rule& rule : client_traffic(spec)) {
    rule.bridge = "br-*";
    rule.source = "{ 172.16.0.0/12, 192.168.0.0/16 }";
    all.push_back(nft_match(rule) + " accept");
  }
  for (const Rule& rule : restricted_traffic(spec))
    all.push_back(nft_match(rule) + " counter drop");
  // The kernel receives VXLAN on every address, including public and IPv6 ones.
  all.push_back(vxlan + " counter drop");
  // Before version 28, Docker forwards what a neighbor sends straight to a container's address.
  all.emplace_back("tcp dport 3306 fib daddr oifname \"docker_gwbridge\" counter drop");
  return all;
}

Statements opening_statements(const Chain& chain, const std::vector<Rule>& allowed) {
  Statements all;
  if (allowed.empty() || !chain.needs_openings()) return all;
  if (chain.hook == "forward") {
    return {"oifname \"docker_gwbridge\" tcp dport 3306 ct status dnat accept",
            "oifname \"docker_gwbridge\" ct state established,related accept",
            "iifname \"docker_gwbridge\" accept"};
  }
  for (const Rule& rule : allowed) all.push_back(nft_match(rule) + " accept");
  return all;
}

std::string comment_for(const Statements& statements) {
  return kCommentPrefix + docker::fingerprint(join(statements, "\n"));
}

std::string script_for(const std::string& command, const Statements& statements) {
  const std::string comment = comment_for(statements);
  std::string script;
  for (const std::string& statement : statements)
    script += fmt::format("{} {} comment \"{}\"\n", command, statement, comment);
  return script;
}

/// Tolerates duplicates, which a reload without a flush leaves.
bool is_current(const std::vector<ListedRule>& listed, const Statements& statements) {
  const auto current = std::ranges::count(listed, comment_for(statements), &ListedRule::comment);
  return current == std::ssize(listed) && current >= std::ssize(statements);
}

Change nft_change(std::string description, const std::string& script) {
  return {.description = std::move(description),
          .effect = RunTool{.argv = {"nft", script}},
          .failure_explanation = {.cause = "nft could not change the ruleset.",
                                  .fix = {"If the kernel was upgraded, reboot the node so that it "
                                          "can load the modules for nftables."}}};
}

}  // namespace

NftPlan plan_table(const std::vector<Chain>& chains, const protocol::NodeSpec& spec,
                   const std::vector<Rule>& allowed) {
  const Statements statements = table_statements(spec, allowed);
  NftPlan plan{kResetTable + script_for("add rule inet skep incoming", statements)};
  const auto own = std::ranges::find_if(chains, [](const Chain& chain) {
    return chain.table == kOwnTable && chain.name == "incoming";
  });
  if (own == chains.end() || !is_current(own->rules, statements))
    plan.change = nft_change("restrict Skep's ports to peers and clients", plan.script);
  return plan;
}

std::optional<Change> delete_table(const std::vector<Chain>& chains) {
  if (std::ranges::count(chains, kOwnTable, &Chain::table) == 0) return std::nullopt;
  return nft_change("delete Skep's nftables table", "delete table inet skep");
}

NftPlan plan_openings(const std::vector<Chain>& chains, const std::vector<Rule>& allowed) {
  NftPlan plan;
  std::string update;
  for (const Chain& chain : chains) {
    if (chain.table == kOwnTable) continue;
    const std::string path = chain.table + " " + chain.name;
    const Statements statements = opening_statements(chain, allowed);
    const std::string insertions = script_for("insert rule " + path, statements);
    plan.script += insertions;
    std::vector<ListedRule> own = chain.rules;
    std::erase_if(own, [](const auto& rule) { return !rule.comment.starts_with(kCommentPrefix); });
    if (is_current(own, statements)) continue;
    for (const ListedRule& rule : own)
      update += fmt::format("delete rule {} handle {}\n", path, rule.handle);
    update += insertions;
  }
  if (!update.empty())
    plan.change = nft_change("update Skep's rules in the host's nftables chains", update);
  return plan;
}

}  // namespace skep::agent::firewall
