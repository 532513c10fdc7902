// skep env: prints shell variables that point a Docker client at a node or at the swarm.

#include <algorithm>
#include <filesystem>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/results.h"
#include "coordinator/ssh/argv.h"
#include "protocol/spec/manager.h"

namespace skep::coordinator {
namespace {

/// Returns the port of the machine's swarm manager. In swarm mode, the engine is the manager.
Result<std::uint16_t> swarm_api_port(const ClusterContext& context, const NodeId& machine) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const Facts& facts = ledger->facts();
  const bool classic = swarm_kind(context.config, facts) == protocol::SwarmKind::Classic;
  if (classic && !applied_config(context).classic.has_managers()) {
    return refusal(Reason::NotSwarmManager, "this classic swarm has no managers",
                   {.cause = "classic.manager_image is none.",
                    .fix = {"Set it to an image or a `docker save` archive, then run `skep up`."}});
  }
  if (facts.get(fact::kServer.of(machine)))
    return classic ? protocol::kManagerPort : protocol::kEnginePort;
  const auto other = std::ranges::find_if(context.roster, [&](const NodeConfig& node) {
    return facts.get(fact::kServer.of(node.name));
  });
  return refusal(
      Reason::NotSwarmManager, machine.value + " is not a swarm manager",
      {.cause = "Only the Consul servers of a complete cluster are managers.",
       .fix = {other == context.roster.end() ? "skep up"
                                             : "skep env --swarm " + other->name.value}});
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const EnvOptions& options) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, options.node));
  const std::string certificates = context.state_dir + "/operator";
  std::error_code ec;
  if (!std::filesystem::exists(certificates + "/cert.pem", ec)) {
    return with_fix({Code::Unavailable, "the Docker client certificate has not been created yet"},
                    {"skep up"});
  }
  ASSIGN_OR_RETURN(const auto port,
                   options.swarm ? swarm_api_port(context, machine.node) : protocol::kEnginePort);
  const std::string host = "tcp://" + machine.private_address + ":" + std::to_string(port);
  if (invocation.json) {
    print_json(command_json(invocation, context.config.cluster, env_fields, options.node, host,
                            certificates));
    return 0;
  }
  print("export DOCKER_HOST=" + install::shell_quote(host) + "\nexport DOCKER_TLS_VERIFY=1\n" +
        "export DOCKER_CERT_PATH=" + install::shell_quote(certificates) + "\n" +
        "# Run: eval \"$(skep env " + (options.swarm ? "--swarm " : "") + options.node + ")\"\n");
  return 0;
}

}  // namespace skep::coordinator
