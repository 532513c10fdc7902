// Brings three fake hosts from mounted disks to a serving cluster.

#pragma once

#include <gtest/gtest.h>

#include "agent/reconcilers/certificates/reconciler.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/position/reconciler.h"
#include "agent/reconcilers/host/connectivity/reconciler.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/power_cuts.h"

namespace skep::support {

inline Reconcilers cluster_reconcilers(const agent::Context& context) {
  Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<agent::certificates::CertificatesReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::engine::EngineReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::images::ImagesReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::position::PositionReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::connectivity::ConnectivityReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::consul::ConsulReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::swarm::SwarmReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::network::NetworkReconciler>(context));
  reconcilers.push_back(std::make_unique<agent::galera::GaleraReconciler>(context));
  return reconcilers;
}

/// A minimal coordinator: derives a node's spec from the state of the fake cluster.
inline agent::Context node_context(const FakeCluster& cluster, std::size_t index) {
  agent::Context context = context_of(index);
  auto& spec = context.spec;
  spec.swarm.cluster = cluster.swarm.cluster;
  if (index > 0 && !cluster.swarm.cluster.empty()) {
    spec.swarm.join_token = Secret(cluster.swarm.token());
    spec.swarm.managers = {"10.77.0.11:2377"};
  }
  auto& galera = spec.galera;
  galera.epoch = 1;
  context.persistent_state.epoch = 1;
  galera.bootstrap_node = NodeId("sw1");
  galera.bootstrap_mode =
      index == 0 ? protocol::BootstrapMode::Empty : protocol::BootstrapMode::None;
  galera.fresh = true;
  // After the bootstrap, the UUID stays pinned even if no member is running.
  galera.run = index == 0 || cluster.galera.bootstraps > 0;
  if (cluster.galera.bootstraps > 0) galera.state_uuid = cluster.galera.members.at("sw1").uuid;
  return context;
}

/// Runs each node's reconcilers up to the first that is not ready. Returns whether all are ready.
inline bool reconcile_all(FakeCluster& cluster, std::string& message) {
  bool all = true;
  for (std::size_t i = 0; i < 3; ++i) {
    for (const auto& reconciler : cluster_reconcilers(node_context(cluster, i))) {
      const auto end = run_pass(*reconciler, *cluster.hosts[i]);
      const bool ready = end && std::holds_alternative<agent::Runner::Ready>(*end);
      if (ready) continue;
      message = end ? std::get<agent::Wait>(*end).message : end.error().message;
      all = false;
      break;
    }
    cluster.hosts[i]->wait(Duration(1'000));
  }
  return all;
}

inline testing::AssertionResult converges(FakeCluster& cluster) {
  std::string message;
  for (int round = 0; round < 100; ++round) {
    if (reconcile_all(cluster, message)) return testing::AssertionSuccess();
  }
  return testing::AssertionFailure() << message;
}

}  // namespace skep::support
