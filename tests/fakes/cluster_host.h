// A fake node for the Docker, Consul and Galera reconcilers.
//
// The hosts of one FakeCluster share a swarm, a Consul quorum and a Galera cluster. After a power
// cut, a host does not respond until power_on().
//
// Docker rejects a daemon.json that contains the word "invalid".

#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/context.h"
#include "tests/fakes/fake_consul.h"
#include "tests/fakes/fake_database.h"
#include "tests/fakes/fake_docker.h"
#include "tests/fakes/fake_identities.h"
#include "tests/fakes/fake_proxy.h"

namespace skep::support {

struct FakeCluster;

class ClusterHost {
 public:
  ClusterHost(FakeCluster& cluster, const std::string& node, const std::string& address);

  agent::EffectResult execute(const agent::Effect& effect);
  /// Performs the effect but loses its result. A container start is interrupted halfway.
  void cut_during(const agent::Effect& effect);
  /// Reboots the host. Docker is running afterwards if `engine_at_boot` is set.
  void power_cut();
  void power_off();
  void power_on();
  void wait(Duration time) { docker.advance(time); }

  bool has(const std::string& path) const { return files.contains(path); }

  std::uint16_t foreign_port = 0;  // A port that another program is listening on.
  std::string node;
  std::string address;
  std::string virtual_ip;  // A second address of the same interface, or empty.
  bool on = true;
  bool engine_at_boot = true;  // As if the engine reconciler had already run.
  std::map<std::string, std::string> files;
  std::set<std::string> folders;
  std::string mounted = "btrfs";  // The file system of /var/lib/docker.
  int free_bytes = 7000;          // On a volume of 10,000 bytes that holds 3,000 bytes of data.
  std::string listening;          // The output of `ss`.
  agent::UnitStatus service{.load = "loaded", .active = "inactive", .enabled = true};
  agent::UnitStatus socket{.load = "loaded", .active = "inactive", .enabled = true};
  fakes::FakeDocker docker;
  fakes::FakeConsul consul;
  fakes::FakeDatabase database;
  fakes::FakeProxy proxy;
  fakes::FakeIdentities identities{volume()};

 private:
  fakes::FakeVolume volume();
  agent::EffectResult run(const agent::RunTool& tool);
  agent::EffectResult change(const agent::ChangeUnit& unit);
  agent::EffectResult list(const std::string& path) const;
  agent::EffectResult dial(const agent::Dial& dial) const;
  bool is_listening(std::uint16_t port) const;
  void start_engine();

  FakeCluster& cluster_;
  std::string loaded_drop_in_;
  int engine_starts_ = 0;
};

struct FakeCluster {
  fakes::FakeSwarm swarm;
  fakes::FakeQuorum quorum;
  fakes::FakeGalera galera;
  std::vector<std::unique_ptr<ClusterHost>> hosts;  // sw1 sw2 sw3
  ClusterHost* by_address(const std::string& address) const;

  FakeCluster();
};

/// Adapts one host of the cluster to the interface that tests/support/power_cuts.h expects.
struct OneHost {
  explicit OneHost(std::size_t which = 0) : index(which) {}
  ClusterHost& host() { return *cluster.hosts[index]; }
  agent::EffectResult execute(const agent::Effect& effect) { return host().execute(effect); }
  void interrupt(const agent::Effect& effect) { host().cut_during(effect); }
  void power_cut() { host().power_cut(); }

  FakeCluster cluster;
  std::size_t index;
};

/// Returns the spec of node `index` (0 to 2) in a three-node cluster with every gate open.
agent::Context context_of(std::size_t index);

}  // namespace skep::support
