// skep diagnose: what there is to know, without secrets, as one file to send with a question.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "common/explanation.h"
#include "common/json.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/limits.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/render/diagnosis.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/pki/secrets.h"
#include "coordinator/version.h"

namespace skep::coordinator {
namespace {

/// Of `diagnose`: those of several bring-ups, and a file that a mail bears.
constexpr std::size_t kEventsSent = 1'000;

/// All at once, each with a thread and a slot of its own.
void read_logs(const ClusterContext& context, const std::vector<Machine>& machines,
               Diagnosis& all) {
  const std::string script =
      "journalctl --no-pager --unit=skep-agent --lines=" + std::to_string(kLinesShown) + " 2>&1\n";
  std::vector<std::jthread> threads;
  for (const Machine& machine : machines) {
    std::vector<std::string>& lines = all.agents[machine.node];
    threads.emplace_back([&context, &machine, &lines, &script] {
      lines = lines_or_why(run_script(context, machine, script));
    });
  }
}

/// None of them is ever written into an event or a log; this is for the day on which one is.
std::vector<Secret> secrets_of(const ClusterContext& context) {
  std::vector<Secret> all{Secret(context.config.watch.webhook)};
  if (const auto known = read_secrets(context.folder); known && *known) {
    const Secrets& own = **known;
    all.insert(all.end(), {own.gossip_key, own.root_password, own.curve.secret_key});
  }
  return all;
}

}  // namespace

int run_command(const Invocation& invocation, const DiagnoseOptions& /*options*/) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  Diagnosis all{.cluster = context.config.cluster,
                .at = SystemClock().now().utc,
                .version = kVersion,
                .agent_version = agent_version()};
  const auto misses = [&all](const std::string& what, const Error& error) {
    all.missing.push_back(what + ": " + one_line(error));
  };
  if (auto seen = look(context)) {
    all.view = cleaned(std::move(*seen));
  } else {
    misses("status", seen.error());
  }
  if (auto events = look_at_events(context, NodeId{}, kEventsSent)) {
    all.events = std::move(*events);
  } else {
    misses("events", events.error());
  }
  if (const auto machines = find_machines(context)) {
    read_logs(context, *machines, all);
  } else {
    misses("agents", machines.error());
  }
  return print_whole(redacted(dump_json(diagnosis_document(all), 2), secrets_of(context)) + "\n");
}

}  // namespace skep::coordinator
