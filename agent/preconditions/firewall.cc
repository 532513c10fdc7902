// Docker's iptables rules. Docker creates most of them only when it starts (moby issue 16816).

#include <fmt/format.h>

#include "agent/clients/database.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

/// A longer listing may have lost its middle (ToolResult), so it cannot show that a rule is absent.
constexpr Bytes kMaxRuleListing = kib(1000);

/// Returns the running member's address on docker_gwbridge, or "".
std::string bridge_address(const EffectResult& container, const EffectResult& bridge) {
  const auto member = docker::read_container(container).value_or(std::nullopt);
  if (!member || !member->running()) return "";
  const JsonDocument network(http_body(bridge).value_or(std::nullopt).value_or(""));
  const std::string address = network.root()["Containers"][member->id]["IPv4Address"].text();
  return address.substr(0, address.find('/'));
}

/// Returns input for iptables-restore that adds those of `rules` that `listing` lacks, or "".
std::string add_missing_rules(std::string_view table_name, const std::string& listing,
                              std::vector<std::string> rules) {
  std::erase_if(rules, [&](const std::string& rule) { return contains(listing, rule + "\n"); });
  // Docker 28 ends its chain with rules that drop whatever is not published.
  for (std::string& rule : rules) {
    if (rule.starts_with("-A DOCKER ")) rule.replace(0, 2, "-I");
  }
  return rules.empty() ? "" : fmt::format("*{}\n{}\nCOMMIT\n", table_name, join(rules, "\n"));
}

// The rules that bring clients to the member. They are exactly Docker's, so that it removes them.

std::vector<std::string> client_nat_rules(const Node& node, const std::string& address) {
  return {"-N DOCKER", "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER",
          "-A OUTPUT ! -d 127.0.0.0/8 -m addrtype --dst-type LOCAL -j DOCKER",
          fmt::format("-A DOCKER -d {}/32 ! -i docker_gwbridge -p tcp -m tcp --dport {} -j DNAT"
                      " --to-destination {}:3306",
                      node.spec.self().private_address, node.spec.galera.client_port, address)};
}

std::vector<std::string> client_filter_rules(const std::string& address) {
  return {"-N DOCKER", "-A FORWARD -o docker_gwbridge -j DOCKER",
          "-A FORWARD -i docker_gwbridge ! -o docker_gwbridge -j ACCEPT",
          "-A DOCKER -d " + address +
              "/32 ! -i docker_gwbridge -o docker_gwbridge -p tcp -m tcp --dport 3306 -j ACCEPT"};
}

}  // namespace

Probes probe_chains(const Node& node) {
  return {probe_tool({"iptables", "-w", "-t", "nat", "-S"}), probe_tool({"iptables", "-w", "-S"}),
          docker::inspect_container(database::container_name(node.spec)),
          docker::inspect_network("docker_gwbridge")};
}

/// Only a restart of Docker restores all rules, and that needs a permit while the member serves.
/// The rules for its clients are therefore added at once.
Finding check_chains(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto nat, tool_output(results[0]));
  ASSIGN_OR_RETURN(const auto filter, tool_output(results[1]));
  if (nat.size() + filter.size() > kMaxRuleListing.count)
    return Error{Code::Invalid, "too many iptables rules"};
  const bool forwarded = node.member.answered && node.spec.galera.publish;
  const std::string address = forwarded ? bridge_address(results[2], results[3]) : "";

  const bool nat_flushed = !contains(nat, "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER") ||
                           !contains(nat, "! -o docker0 -j MASQUERADE");
  const bool filter_flushed = !contains(filter, "-A FORWARD -o docker0 -j DOCKER\n") &&
                              !contains(filter, "-A FORWARD -j DOCKER-FORWARD");  // Docker 28
  const bool no_dnat = !address.empty() && !contains(nat, " " + address + ":3306\n");
  const bool no_accept = !address.empty() && !contains(filter, "-A DOCKER -d " + address + "/32");
  std::vector<std::string> evidence;
  if (nat_flushed) evidence.emplace_back("iptables -t nat -S: Docker's rules are missing");
  if (filter_flushed) evidence.emplace_back("iptables -S: Docker's FORWARD rules are missing");
  if (no_dnat || no_accept) evidence.emplace_back("no rule forwards clients to MariaDB's port");
  if (evidence.empty()) return std::nullopt;

  Problem problem = fixed_by_docker_restart(
      node, "Docker's iptables chains are gone",
      {.cause = "The rules were flushed, usually by a firewall reload. Docker needs them to start "
                "MariaDB and to forward clients to it.",
       .evidence = std::move(evidence)});
  problem.needs_docker_restart = nat_flushed || filter_flushed;
  if (address.empty()) return problem;
  std::string rules;
  if (nat_flushed || no_dnat)
    rules = add_missing_rules("nat", nat, client_nat_rules(node, address));
  if (filter_flushed || no_accept)
    rules += add_missing_rules("filter", filter, client_filter_rules(address));
  if (!rules.empty())
    problem.repairs = {{RunTool{.argv = {"iptables-restore", "--noflush"}, .input = rules}}};
  return problem;
}

}  // namespace skep::agent::preconditions
