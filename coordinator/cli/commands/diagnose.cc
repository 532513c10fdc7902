// skep diagnose: what there is to know, without secrets, as one file to send with a question.

#include <thread>
#include <utility>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/look.h"
#include "coordinator/cli/commands/remote.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/cli/render/diagnosis.h"
#include "coordinator/pki/secrets.h"
#include "coordinator/version.h"

namespace skep::coordinator {
namespace {

/// All at once, each with a thread and a slot of its own.
void read_logs(const Place& place, const std::vector<Machine>& machines, Diagnosis& all) {
  const std::string script =
      "journalctl --no-pager --unit=skep-agent --lines=" + std::to_string(kLinesShown) + " 2>&1\n";
  std::vector<std::jthread> threads;
  for (const Machine& machine : machines) {
    std::vector<std::string>& lines = all.agents[machine.node];
    threads.emplace_back([&place, &machine, &lines, &script] {
      lines = lines_or_why(run_script(place, machine, script));
    });
  }
}

/// None of them is ever written into an event or a log; this is for the day on which one is.
std::vector<Secret> secrets_of(const Place& place) {
  std::vector<Secret> all{Secret(place.config.watch.webhook)};
  if (const auto known = read_secrets(place.folder); known && *known) {
    const Secrets& own = **known;
    all.insert(all.end(), {own.gossip_key, own.root_password, own.curve.secret_key});
  }
  return all;
}

}  // namespace

int diagnose_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const Place& place = *std::get<std::unique_ptr<Place>>(opened);
  Diagnosis all{.cluster = place.config.cluster,
                .at = SystemClock().now().utc,
                .version = kVersion,
                .agent_version = agent_version()};
  const auto misses = [&all](const std::string& what, const Error& error) {
    all.missing.push_back(what + ": " + error.message);
  };
  if (auto seen = look(place)) {
    all.view = cleaned(std::move(*seen));
  } else {
    misses("status", seen.error());
  }
  if (auto events = look_at_events(place, NodeId{}, kEventsSent)) {
    all.events = std::move(*events);
  } else {
    misses("events", events.error());
  }
  if (const auto machines = find_machines(place)) {
    read_logs(place, *machines, all);
  } else {
    misses("agents", machines.error());
  }
  return print_whole(redacted(to_json(diagnosis_document(all), 2), secrets_of(place)) + "\n");
}

}  // namespace skep::coordinator
