// skep check: is skep.yaml right, and is here what it takes?  Changes nothing.

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/providers/local/depot.h"

namespace skep::coordinator {
namespace {

struct Finding {
  std::string what;
  std::string words;
  bool well = true;
};

Finding layout_of(const std::string& devices, const Config& config) {
  const bool mapper = devices.find("device-mapper") != std::string::npos;
  using protocol::Layout;
  if (config.disk.layout == Layout::Lvm && !mapper) {
    return {"layout", "lvm needs device-mapper, which the kernel lacks; write layout: plain",
            false};
  }
  const bool lvm =
      config.disk.layout == Layout::Lvm || (config.disk.layout == Layout::Automatic && mapper);
  return {"layout",
          lvm ? "lvm: the kernel has device-mapper"
              : (mapper ? "plain, as the YAML says" : "plain: the kernel has no device-mapper"),
          true};
}

std::vector<Finding> look_here(const ClusterContext& context) {
  std::vector<Finding> findings;
  const auto cache = local::check_cache(local_cache());
  findings.push_back({"cache", cache ? local_cache() : cache.error().message, cache.has_value()});
  for (const char* tool : {"ssh", "ssh-keygen", "ip"}) {
    const auto found = skep::run({.argv = {"sh", "-c", std::string("command -v ") + tool}});
    const bool well = found && found->status == 0;
    findings.push_back({tool, well ? "found" : "not installed: packaging/dependencies", well});
  }
  if (const auto devices = read_file("/proc/devices"); devices && *devices) {
    findings.push_back(layout_of(**devices, context.config));
  }
  return findings;
}

Finding look_at_host(const ClusterContext& context, const Machine& machine) {
  if (!machine.running) return {machine.node.value, "does not run: " + machine.words, false};
  const auto ended = run_script(context, machine, "id -u; cat /proc/devices");
  if (!ended) return {machine.node.value, one_line(ended.error()), false};
  if (ended->status != 0) return {machine.node.value, clean(ended->err), false};
  const Finding layout = layout_of(ended->out, context.config);
  return {machine.node.value, "ssh answers, root; " + layout.words, layout.well};
}

/// Credentials, and whether all that the YAML wants is sold; each fault is a finding.
Result<std::vector<Finding>> look_at_service(const ClusterContext& context) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  auto faults = (*provider)->not_sold();
  if (!faults) return std::move(faults).error();
  std::vector<Finding> findings{{"SoftLayer", "answers, and takes the credentials", true}};
  for (const Fault& one : *faults) {
    findings.push_back(
        {context.file + ":" + std::to_string(one.line), one.key + ": " + one.words, false});
  }
  if (!faults->empty()) return findings;
  std::vector<NodeId> nodes;
  for (const NodeConfig& one : context.config.nodes) nodes.push_back(one.name);
  auto prices = (*provider)->prices(nodes);
  if (!prices) return std::move(prices).error();
  for (const softlayer::Quote& one : *prices) {
    findings.push_back({"sold", softlayer::words_of(one.shape) + ": " + words_of(one), true});
  }
  return findings;
}

}  // namespace

int run_command(const Invocation& invocation, const CheckOptions& /*options*/) {
  auto opened = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::size_t nodes = context.config.nodes.size();
  const std::string counted_nodes = plural(nodes, "node");
  std::vector<Finding> findings{{context.file, counted_nodes + ", no fault", true}};
  if (context.config.provider == ProviderKind::Local) {
    for (Finding& one : look_here(context)) findings.push_back(std::move(one));
  } else {
    if (context.config.provider == ProviderKind::SoftLayer) {
      auto service = look_at_service(context);
      if (!service) return fail(invocation, context.config.cluster, service.error());
      for (Finding& one : *service) findings.push_back(std::move(one));
    }
    const auto machines = find_machines(context);
    if (!machines) return fail(invocation, context.config.cluster, machines.error());
    std::vector<Finding> hosts(machines->size());
    {
      std::vector<std::jthread> looks;
      for (std::size_t i = 0; i < machines->size(); ++i) {
        looks.emplace_back([&, i] { hosts[i] = look_at_host(context, (*machines)[i]); });
      }
    }
    for (Finding& one : hosts) findings.push_back(std::move(one));
  }
  Json list = Json::array();
  std::string text;
  bool well = true;
  for (const Finding& one : findings) {
    well = well && one.well;
    list.push_back({{"what", one.what}, {"words", one.words}, {"passed", one.well}});
    text += "  " + pad(one.what, 12) + "  " + (one.well ? "well  " : "WRONG ") + clean(one.words) +
            "\n";
  }
  if (invocation.json) {
    Json document = json_envelope("check", context.config.cluster, SystemClock().now().utc);
    document["passed"] = well;
    document["checks"] = std::move(list);
    print_document(document);
  } else {
    print(text + "\nNothing was changed.\n");
  }
  return static_cast<int>(well ? Exit::Done : Exit::NotAsWanted);
}

}  // namespace skep::coordinator
