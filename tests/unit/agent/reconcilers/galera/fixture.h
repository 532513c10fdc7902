// Runs the Galera reconciler on three fake hosts.

#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/wsrep_status.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::galera {
namespace galera_test {

using database::ServerState;
using protocol::BootstrapMode;
using support::ClusterHost;
using support::FailsWith;
using support::FakeCluster;
using support::RefusesWith;
using support::WaitsWith;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

inline const std::string kToken = "/opt/mysql/control/token";
inline const std::string kCache = "/opt/mysql/data/galera.cache";
inline const std::string kForeign = "11111111-7b1e-11f0-9d55-0242ac110002";

/// Three nodes on the overlay network, before the first bootstrap.
struct Networked {
  FakeCluster cluster;
  std::vector<Context> contexts;

  Networked() {
    cluster.swarm.cluster = "swarm1";
    cluster.swarm.networks["mariadb"] = {.id = "n", .subnet = "10.78.0.0/24", .addresses = {}};
    cluster.quorum.polls_until_leader = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      ClusterHost& host = *cluster.hosts[i];
      host.docker.start_daemon("");
      host.docker.swarm_state = "active";
      host.docker.swarm_cluster = "swarm1";
      host.docker.node_id = "node-" + host.node;
      cluster.swarm.members["node-" + host.node] = {.name = host.node, .address = host.address};
      host.consul.start("consul", {});
      contexts.push_back(support::context_of(i));
      promise(i, 1);
      contexts[i].spec.galera.bootstrap_node = NodeId("sw1");
      contexts[i].spec.galera.bootstrap_mode = i == 0 ? BootstrapMode::Empty : BootstrapMode::None;
      contexts[i].spec.galera.fresh = true;
    }
  }
  void promise(std::size_t index, Epoch epoch) {
    contexts[index].spec.galera.epoch = epoch;
    contexts[index].persistent_state.epoch = epoch;
  }
  void pin() {
    for (auto& context : contexts) {
      context.spec.galera.state_uuid = cluster.galera.members.at("sw1").uuid;
    }
  }
  ClusterHost& host(std::size_t index = 0) { return *cluster.hosts[index]; }
  EffectResult execute(const Effect& effect) { return host().execute(effect); }
  void interrupt(const Effect& effect) { host().cut_during(effect); }
  void power_cut() {
    host().power_cut();
    host().consul.start("consul", {});
  }
  void wait(Duration time) { host().wait(time); }
};

class GaleraTest : public testing::Test {
 protected:
  Networked world;
  FakeCluster& cluster = world.cluster;
  std::vector<Context>& contexts = world.contexts;

  protocol::GaleraFindings found;
  std::vector<std::string> changes;
  std::vector<std::string> posted;  // The paths of POST requests to Docker.
  bool answers_sql = true;
  std::map<std::string, Wait> waits;  // Every wait that pass() has seen, by outcome.

  /// Runs one pass and returns its outcome, which is empty if the reconciler is ready.
  std::string pass(std::size_t index, const WaitHistory& waited = {}) {
    const GaleraReconciler reconciler(contexts[index]);
    Runner runner(reconciler, waited);
    while (auto effect = runner.next()) {
      const auto* call = std::get_if<CallDocker>(&*effect);
      if (call != nullptr && call->method == "POST") posted.push_back(call->path);
      const bool hangs = !answers_sql && std::holds_alternative<RunSql>(*effect);
      runner.on_result(hangs ? EffectResult(Error{Code::TimedOut, "no answer in time"})
                             : world.host(index).execute(*effect));
    }
    found = runner.findings().galera;
    changes = runner.changes();
    const auto& end = *runner.outcome();
    std::string outcome = support::outcome_of(end);
    if (const auto* wait = end ? std::get_if<Wait>(&*end) : nullptr) {
      waits.insert_or_assign(outcome, *wait);
    }
    return outcome;
  }
  /// Returns the runner's input after the wait that pass() returned as `outcome` has lasted `time`.
  WaitHistory after(const std::string& outcome, Duration time) const {
    return outcome.empty() ? WaitHistory{} : support::waited_for(waits.at(outcome), time);
  }
  std::string run(std::size_t index) {
    std::string message;
    for (int i = 0; i < 40; ++i) {
      message = pass(index);
      if (message.empty()) break;
      world.host(index).wait(Duration(1'000));
    }
    return message;
  }
  void bring_up() {
    ASSERT_EQ(run(0), "");
    world.pin();
    ASSERT_EQ(run(1), "");
    ASSERT_EQ(run(2), "");
    ASSERT_EQ(run(0), "");
  }
  void disconnect_over_damage(std::size_t index) {
    cluster.galera.members.at(world.host(index).node).disconnected = true;
    world.host(index).database.notify(ServerState::Disconnected);
  }
  /// Makes Galera report that sw2, at seqno `own`, is ahead of the cluster.
  void reverse_history(std::int64_t own, std::int64_t group,
                       std::string_view path = database::kStatusFilePath) {
    world.host(1).files[std::string(path)] =
        fakes::wsrep_status_file(fakes::reversal_message(own, group));
  }
  /// Appends a line to the log of sw2's current run.
  void append_log(const std::string& line) {
    auto& log = world.host(1).docker.containers.at("db-sw2").log;
    log.push_back(log.back().substr(0, log.back().find(' ')) + " [Note] WSREP: " + line);
  }
  std::string container(std::size_t index) { return "db-" + world.host(index).node; }
};

}  // namespace galera_test
}  // namespace skep::agent::galera
