// skep verify: looks of its own on every node, over ssh; trusts no agent's report.

#include "coordinator/cli/render/verify.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/explanation.h"
#include "common/random.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/verify/checks.h"
#include "coordinator/cli/commands/verify/probes.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"

namespace skep::coordinator {
namespace {

using verify::Seen;

/// One node with what is known of it and where it is.
struct Subject {
  Seen seen;
  std::optional<Machine> machine;
};

using Subjects = std::vector<Subject>;

/// All at once, each with a thread and a slot of its own.
void on_each(Subjects& all, const std::function<void(Subject&)>& look) {
  std::vector<std::jthread> threads;
  for (Subject& one : all) {
    if (one.machine && one.seen.trouble.empty()) threads.emplace_back([&] { look(one); });
  }
}

Subjects subjects(const ClusterContext& context, std::vector<Machine> machines) {
  Subjects all;
  for (const NodeConfig& node : context.config.nodes) {
    Subject one;
    one.seen.node = node.name;
    const auto found = std::ranges::find(machines, node.name, &Machine::node);
    if (found == machines.end() || !found->running) {
      one.seen.trouble = found == machines.end() ? "does not exist" : "is off";
    } else {
      one.seen.address = found->private_address;
      one.machine = *found;
    }
    all.push_back(std::move(one));
  }
  return all;
}

/// Its answer; "" where there was none, which the judge tells.
std::string ask(const ClusterContext& context, const Subject& one, const std::string& script) {
  const auto ended = run_script(context, *one.machine, script);
  return ended ? ended->out : "";
}

void look_at(const ClusterContext& context, Subject& one) {
  std::optional<Duration> ahead;
  const auto on_line = [&](std::string_view line) {
    const auto now = verify::clock_ahead(line, SystemClock().now().utc);
    // A line is late by what its way took: the least late one is nearest to the truth.
    if (now) ahead = std::max(ahead.value_or(*now), *now);
  };
  const auto ended = run_script(context, *one.machine,
                                verify::look_script(context.config, one.seen.node), on_line);
  if (!ended) {
    one.seen.trouble = one_line(ended.error());
    return;
  }
  one.seen.clock_ahead = ahead;
  one.seen.parts = verify::read_parts(ended->out);
  if (one.seen.parts.empty()) {
    one.seen.trouble = ended->err.empty() ? "no answer" : ended->err;
  }
}

void write_and_count(const ClusterContext& context, Subjects& all, const std::string& run) {
  const auto first = std::ranges::find_if(all, [](const Subject& one) {
    return one.machine && one.seen.status("wsrep_ready") == "ON";
  });
  if (first == all.end()) return;
  ask(context, *first, verify::create_script(first->seen.node, run));
  on_each(all, [&](Subject& one) { ask(context, one, verify::insert_script(one.seen.node, run)); });
  on_each(all, [&](Subject& one) {
    std::vector<std::string> probes;
    for (const Subject& peer : all) {
      const std::string probe = peer.seen.node == one.seen.node ? "" : peer.seen.probe();
      if (!probe.empty()) probes.push_back(probe);
    }
    const auto parts =
        verify::read_parts(ask(context, one, verify::count_script(one.seen.node, run, probes)));
    // Neither is read by another thread: each looks only at its peers' probes.
    if (const auto rows = parts.find("rows"); rows != parts.end()) one.seen.rows = rows->second;
    if (const auto pairs = parts.find("pairs"); pairs != parts.end()) {
      one.seen.pairs = verify::read_pairs(pairs->second);
    }
  });
  ask(context, *first, verify::drop_script(first->seen.node, run));
}

/// Empty where there is something to verify.
Result<std::string> nothing_to_verify(const ClusterContext& context) {
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return ledger.error();
  const Record record = read_record(**ledger);
  const std::string& cluster = context.config.cluster;
  if (down_done(record)) return cluster + " is down: its layers are off by `skep down`";
  const bool enrolled = std::ranges::any_of(context.config.nodes, [&](const NodeConfig& node) {
    return record.has(fact::kAgentKey.of(node.name));
  });
  return enrolled ? "" : cluster + " was never brought up: no node has an agent of its ledger";
}

}  // namespace

int run_command(const Invocation& invocation, const VerifyOptions& /*options*/) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const auto nothing = nothing_to_verify(context);
  if (!nothing) return fail(invocation, context.config.cluster, nothing.error());
  if (!nothing->empty()) {
    return fail(invocation, context.config.cluster, Exit::NotAsWanted, *nothing, {"skep up"});
  }
  const Now began = SystemClock().now();
  auto machines = find_machines(context);
  if (!machines) return fail(invocation, context.config.cluster, machines.error());
  Subjects all = subjects(context, std::move(*machines));
  on_each(all, [&](Subject& one) { look_at(context, one); });
  SystemRandom random;
  write_and_count(context, all, std::to_string(random.next()));

  std::vector<Seen> seen;
  for (Subject& one : all) seen.push_back(std::move(one.seen));
  const Now now = SystemClock().now();
  const Verification result{.cluster = context.config.cluster,
                            .at = now.utc,
                            .took = now.tick - began.tick,
                            .lines = verify::judge(context.config, seen)};
  if (invocation.json) {
    print_document(verify_document(result));
  } else {
    print(verify_text(result, result_style(invocation)));
  }
  return static_cast<int>(result.passed() ? Exit::Done : Exit::NotAsWanted);
}

}  // namespace skep::coordinator
