// skep env: prints shell variables that point a Docker client at a node.

#include <filesystem>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/ssh/argv.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const EnvOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const auto machine = find_machine(context, options.node);
  if (!machine) return fail(invocation, context.config.cluster, machine.error());
  const std::string certificates = context.state_dir + "/operator";
  std::error_code ec;
  if (!std::filesystem::exists(certificates + "/cert.pem", ec)) {
    return fail(invocation, context.config.cluster, Exit::Failed,
                "the Docker client certificate has not been created yet", {"skep up"});
  }
  constexpr const char* kPort = "2376";
  const std::string host = "tcp://" + machine->private_address + ":" + kPort;
  if (invocation.json) {
    Json document = json_envelope("env", context.config.cluster, SystemClock().now().utc);
    document["node"] = options.node;
    document["DOCKER_HOST"] = host;
    document["DOCKER_TLS_VERIFY"] = "1";
    document["DOCKER_CERT_PATH"] = certificates;
    print_json(document);
    return 0;
  }
  print("export DOCKER_HOST=" + install::shell_quote(host) + "\nexport DOCKER_TLS_VERIFY=1\n" +
        "export DOCKER_CERT_PATH=" + install::shell_quote(certificates) + "\n" +
        "# Run: eval \"$(skep env " + options.node + ")\"\n");
  return 0;
}

}  // namespace skep::coordinator
