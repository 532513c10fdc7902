// Targets for the responses of Consul and Docker.
//
// An input is a request path, a newline and a body. The reconcilers and health probes of a serving
// node get that body in response to that request, and the fake host's responses to all others.

#include <memory>

#include "agent/health/monitor.h"
#include "agent/runtime/watchers/engine_json.h"
#include "common/check.h"
#include "tests/fuzz/targets/targets.h"
#include "tests/support/bring_up.h"

namespace skep::fuzz {
namespace {

using Execute = std::function<agent::EffectResult(const agent::Effect&)>;
/// A part of the agent that observes the node through the given function.
using Observer = std::function<void(const Execute&)>;

/// Stops before any change, so that every input meets the same cluster.
void observe_and_decide(const agent::Reconciler& reconciler, const Execute& execute) {
  agent::Runner runner(reconciler);
  while (!runner.outcome() && !runner.is_changing()) runner.on_result(execute(*runner.next()));
  runner.findings();
  const auto& outcome = runner.outcome();
  CHECK(!outcome || *outcome || outcome->error().reason != Reason::None, "no reason code");
}

void probe_health(const agent::Context& context, const Execute& execute) {
  agent::HealthMonitor monitor("/run/mysqld.sock");
  monitor.set_context(context);
  monitor.set_stage(protocol::Stage::Serving);
  for (const auto& [probe, effect] : monitor.start_probes(Tick{}))
    monitor.on_result(probe, execute(effect), Tick{});
  monitor.sample(Tick{});
}

std::vector<Observer> all_observers(const agent::Context& context) {
  std::vector<Observer> observers{std::bind_front(probe_health, context)};
  for (auto& owned : support::cluster_reconcilers(context)) {
    const std::shared_ptr<agent::Reconciler> reconciler = std::move(owned);
    observers.emplace_back([=](const Execute& run) { observe_and_decide(*reconciler, run); });
  }
  return observers;
}

/// `Call` is the type of the effects whose responses are replaced.
template <typename Call>
Target responses_to() {
  const auto cluster = std::make_shared<support::FakeCluster>();
  CHECK(support::converges(*cluster), "the fake cluster does not start");

  Target target;
  std::map<std::string, std::vector<Observer>> observers_by_path;
  for (const Observer& observer : all_observers(support::node_context(*cluster, 0))) {
    observer([&](const agent::Effect& effect) {
      const agent::EffectResult result = cluster->hosts[0]->execute(effect);
      if (const auto* call = std::get_if<Call>(&effect); call != nullptr && result) {
        target.seeds.push_back(call->path + "\n" + std::get<agent::HttpResult>(*result).body);
        observers_by_path[call->path].push_back(observer);
      }
      return result;
    });
  }
  target.run = [=](std::string_view input) {
    const std::size_t newline = input.find('\n');
    const auto found = observers_by_path.find(std::string(input.substr(0, newline)));
    if (newline == std::string_view::npos || found == observers_by_path.end()) return false;
    for (const Observer& observer : found->second) {
      observer([&](const agent::Effect& effect) -> agent::EffectResult {
        const auto* call = std::get_if<Call>(&effect);
        if (call == nullptr || call->path != found->first)
          return cluster->hosts[0]->execute(effect);
        return agent::HttpResult{200, std::string(input.substr(newline + 1))};
      });
    }
    return true;
  };
  return target;
}

}  // namespace

Target consul_response() {
  return responses_to<agent::CallConsul>();
}

Target docker_response() {
  Target target = responses_to<agent::CallDocker>();
  target.seeds.emplace_back(R"({"State": {"StartedAt": "2026-11-25T10:00:00.123456789Z"}})");
  target.seeds.emplace_back(R"({"Type": "container", "Action": "die",
      "Actor": {"ID": "1f", "Attributes": {"name": "db-sw1", "exitCode": "137"}}})");
  target.run = [respond = target.run](std::string_view input) {
    return respond(input) || agent::parse_docker_event(input) || agent::parse_start_time(input);
  };
  return target;
}

}  // namespace skep::fuzz
