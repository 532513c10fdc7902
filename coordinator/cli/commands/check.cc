// skep check: validates skep.yaml and checks the provider's prerequisites. Changes nothing.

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
#include "coordinator/providers/local/services.h"

namespace skep::coordinator {
namespace {

struct CheckResult {
  std::string name;
  std::string message;
  bool passed = true;
};

CheckResult check_disk_layout(const std::string& devices, const Config& config) {
  const bool mapper = devices.find("device-mapper") != std::string::npos;
  using protocol::Layout;
  if (config.disk.layout == Layout::Lvm && !mapper) {
    return {"layout", "lvm needs device-mapper, which the kernel lacks; set `layout: plain`",
            false};
  }
  const bool lvm =
      config.disk.layout == Layout::Lvm || (config.disk.layout == Layout::Automatic && mapper);
  return {"layout",
          lvm ? "lvm: the kernel has device-mapper"
              : (mapper ? "plain, as configured" : "plain: the kernel has no device-mapper"),
          true};
}

std::vector<CheckResult> check_local_host(const ClusterContext& context) {
  std::vector<CheckResult> results;
  const auto cache = local::check_cache(local_cache_directory());
  results.push_back(
      {"cache", cache ? local_cache_directory() : cache.error().message, cache.has_value()});
  for (const char* tool : {"ssh", "ssh-keygen", "ip"}) {
    const auto found = skep::run({.argv = {"sh", "-c", std::string("command -v ") + tool}});
    const bool passed = found && found->status == 0;
    results.push_back(
        {tool, passed ? "found" : "not installed; run packaging/dependencies", passed});
  }
  if (const auto devices = read_file("/proc/devices"); devices && *devices) {
    results.push_back(check_disk_layout(**devices, context.config));
  }
  return results;
}

CheckResult check_remote_host(const ClusterContext& context, const Machine& machine) {
  if (!machine.running) return {machine.node.value, "not running: " + machine.message, false};
  const auto result = run_script(context, machine, "id -u; cat /proc/devices");
  if (!result) return {machine.node.value, one_line(result.error()), false};
  if (result->status != 0) return {machine.node.value, sanitize(result->err), false};
  const CheckResult layout = check_disk_layout(result->out, context.config);
  return {machine.node.value, "root access over SSH; disk layout " + layout.message, layout.passed};
}

/// Checks the credentials, and that SoftLayer offers every configured server.
Result<std::vector<CheckResult>> check_softlayer(const ClusterContext& context) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  auto errors = (*provider)->check_catalog();
  if (!errors) return std::move(errors).error();
  std::vector<CheckResult> results{{"SoftLayer", "credentials accepted", true}};
  for (const Diagnostic& item : *errors) {
    results.push_back(
        {context.file + ":" + std::to_string(item.line), item.key + ": " + item.message, false});
  }
  if (!errors->empty()) return results;
  std::vector<NodeId> nodes;
  for (const NodeConfig& item : context.config.nodes) nodes.push_back(item.name);
  auto prices = (*provider)->prices(nodes);
  if (!prices) return std::move(prices).error();
  for (const softlayer::Quote& item : *prices) {
    results.push_back({"price", softlayer::describe(item.shape) + ": " + describe(item), true});
  }
  return results;
}

}  // namespace

int run_command(const Invocation& invocation, const CheckOptions& /*options*/) {
  auto loaded = load_context(invocation, ConfigWarnings::Show);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  std::vector<CheckResult> results{
      {context.file, "valid, " + plural(context.config.nodes.size(), "node"), true}};
  if (context.config.provider == ProviderKind::Local) {
    for (CheckResult& item : check_local_host(context)) results.push_back(std::move(item));
  } else {
    if (context.config.provider == ProviderKind::SoftLayer) {
      auto service = check_softlayer(context);
      if (!service) return fail(invocation, context.config.cluster, service.error());
      for (CheckResult& item : *service) results.push_back(std::move(item));
    }
    const auto machines = find_machines(context);
    if (!machines) return fail(invocation, context.config.cluster, machines.error());
    std::vector<CheckResult> hosts(machines->size());
    {
      std::vector<std::jthread> threads;
      for (std::size_t i = 0; i < machines->size(); ++i) {
        threads.emplace_back([&, i] { hosts[i] = check_remote_host(context, (*machines)[i]); });
      }
    }
    for (CheckResult& item : hosts) results.push_back(std::move(item));
  }
  Json list = Json::array();
  std::string text;
  bool passed = true;
  for (const CheckResult& item : results) {
    passed = passed && item.passed;
    list.push_back({{"name", item.name}, {"message", item.message}, {"passed", item.passed}});
    text += (item.passed ? "pass  " : "FAIL  ") + pad(item.name, 12) + "  " +
            sanitize(item.message) + "\n";
  }
  if (invocation.json) {
    Json document = json_envelope("check", context.config.cluster, SystemClock().now().utc);
    document["passed"] = passed;
    document["checks"] = std::move(list);
    print_json(document);
  } else {
    print(text + (passed ? "\nAll checks passed.\n" : "\nSome checks failed.\n"));
  }
  return static_cast<int>(passed ? Exit::Success : Exit::CheckFailed);
}

}  // namespace skep::coordinator
