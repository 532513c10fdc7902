// Finds the hosts to uninstall, and checks them before anything is changed.

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/remote/commands.h"
#include "coordinator/uninstall/hosts.h"

namespace skep::coordinator::uninstall {
namespace {

// Skep's containers have the label. A Docker without the drop-in is the host's own, and stays.
constexpr const char* kSurveyScript = R"sh(
echo logged-in
ip -o -4 address show
if [ -e /etc/systemd/system/docker.service.d/20-skep.conf ] && systemctl -q is-active docker; then
  timeout 10 docker ps --format 'container {{.Names}} {{.Label "skep.config"}}'
fi
)sh";

Result<std::string> survey(const ClusterContext& context, const Machine& host,
                           const std::string& fix) {
  const auto result = host.running ? run_script(context, host, kSurveyScript)
                                   : Error{Code::Unavailable, "the machine is not running"};
  if (result && contains(result->out, "logged-in\n")) return result->out;
  return Error{Code::Unavailable,
               "cannot log in to " + host.node.value + " as root. Nothing was changed",
               Reason::NodeUnreachable,
               {.evidence = {result ? trim(result->err) : one_line(result.error())},
                .fix = {"Make the host reachable, then run the command again.", fix}}};
}

Result<void> check_containers(const Machine& host, const std::string& output) {
  std::vector<std::string> names;
  for (const std::string& line : split_lines(output)) {
    const auto words = split_fields(line);
    if (words.size() == 2 && words[0] == "container") names.push_back(words[1]);
  }
  if (names.empty()) return {};
  return refusal(Reason::ForeignContainersRunning,
                 host.node.value + " runs containers that are not Skep's. Nothing was changed",
                 {.cause = "They use the Docker that Skep set up, and are stored on its data disk.",
                  .evidence = names,
                  .fix = {"Move them, or stop them on the host: docker stop " + join(names, " ")}});
}

Error refuse_current_node(const ClusterContext& context, const ClusterState& state,
                          const NodeId& machine) {
  const std::string name = configured_name(machine).value;
  Explanation explanation{
      .cause = "The cluster counts on its data and its votes. Nothing was changed.",
      .fix = {"To take it out, delete it from " + context.file +
                  " and run `skep up`, or run `skep replace " + name + "`. Then try again.",
              "skep uninstall  # or remove Skep from all nodes"}};
  for (const protocol::Peer& peer : state.get(fact::kRemovedPeers)) {
    if (configured_name(peer.node).value != name || context.config.capabilities.manages_machines)
      continue;
    explanation.fix.push_back("skep uninstall " + peer.private_address + "  # its former host");
  }
  return refusal(Reason::HostStillInCluster,
                 "this host is still node " + name + " of " + context.config.cluster, explanation);
}

/// What `options.host` does not say is taken from `example`.
Result<Machine> parse_host(const HostArgument& options, const NodeConfig& example) {
  Machine host{.kind = kHostKind,
               .running = true,
               .ssh_address = options.host,
               .ssh_port = example.port,
               .ssh_user = example.user,
               .ssh_key = options.key.empty() ? example.key : options.key};
  std::string& address = host.ssh_address;
  if (const auto at = address.find('@'); at != std::string::npos) {
    host.ssh_user = address.substr(0, at);
    address.erase(0, at + 1);
  }
  const auto colon = address.find(':');
  if (colon != std::string::npos && parse_integer_into(address.substr(colon + 1), host.ssh_port))
    address.erase(colon);
  if (address.empty() || address.find_first_of(":/@ ") != std::string::npos)
    return Error{Code::Invalid, "expected [USER@]ADDRESS[:PORT], but got " + options.host};
  return host;
}

}  // namespace

Result<std::vector<Machine>> find_cluster_hosts(const ClusterContext& context,
                                                const std::vector<std::string>& skipped) {
  ASSIGN_OR_RETURN(const auto missing, context.machines(skipped));
  ASSIGN_OR_RETURN(auto hosts, find_machines(context));
  std::erase_if(hosts, [&](const Machine& host) { return std::ranges::count(missing, host.node); });
  for (const Machine& host : hosts) {
    ASSIGN_OR_RETURN(
        const auto output,
        survey(context, host, "To go on without it, add --missing " + host.node.value));
    RETURN_IF_ERROR(check_containers(host, output));
  }
  return hosts;
}

Result<Machine> find_former_host(const ClusterContext& context, const ClusterState& state,
                                 const HostArgument& options) {
  ASSIGN_OR_RETURN(auto host, parse_host(options, context.config.nodes.front()));
  const NodeId name(host.ssh_address);
  if (const NodeConfig* node = find_in_roster(context.roster, name))
    return refuse_current_node(context, state, node->name);
  for (const protocol::Peer& peer : state.get(fact::kRemovedPeers)) {
    if (peer.node == name || configured_name(peer.node) == name)
      host.ssh_address = peer.private_address;
  }
  host.node = NodeId(host.ssh_address);
  host.jump_host = context.config.jump_host;
  host.host_key = find_host_key(context.config.host_keys, host.ssh_address, host.ssh_port);

  const auto output = survey(context, host, "Or give its login: USER@ADDRESS:PORT --key FILE");
  for (const NodeConfig& node : context.roster) {
    const std::string& address = state.get(fact::kPrivateAddress.of(node.name));
    const bool listed = node.address == host.ssh_address && node.port == host.ssh_port;
    if (listed || address == host.ssh_address ||
        contains(output.value_or(""), "inet " + address + "/")) {
      return refuse_current_node(context, state, node.name);
    }
  }
  if (!output) return output.error();
  RETURN_IF_ERROR(check_containers(host, *output));
  return host;
}

}  // namespace skep::coordinator::uninstall
