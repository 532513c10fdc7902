// The complete desired state of one node. The coordinator sends it, and the agent converges on it.
//
// Sending the same spec twice changes nothing. One-time actions are numbered (galera.epoch, for
// example): the agent starts each number once and ignores lower ones.

#pragma once

#include <string>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "protocol/consul_spec.h"
#include "protocol/docker_spec.h"
#include "protocol/galera_spec.h"
#include "protocol/host_spec.h"
#include "protocol/stage.h"

namespace skep::protocol {

/// One node as its peers must know it.
struct Peer {
  NodeId node;
  std::string private_address;  // "10.77.0.11": Consul, engine, swarm, published ports
  std::string overlay_address;  // "10.78.0.11": gcomm, SST and IST
  bool consul_server = true;
  bool swarm_manager = true;
  bool excluded = false;  // by a recovery, and it has not joined since: nobody waits for its answer
  bool operator==(const Peer&) const = default;
};

struct NodeSpec {
  ClusterId cluster;
  std::string cluster_name;
  NodeId node;
  Stage target_stage = Stage::Enrolled;  // climb to here, then wait at the gate
  std::string wait_message;          // the gate's words, for `why` and the screens
  Reason wait_reason{};           // The gate's reason. Informational, like its message.
  bool down = false;              // layers off, in the order of `skep down`
  bool purge = false;
  bool wipe_data = false;
  std::vector<Peer> peers;  // every node, this one among them, in the order of the YAML
  std::string private_subnet;
  PackagesSpec packages;
  DiskSpec disk;
  ResolvSpec resolv;
  EngineSpec engine;
  ConsulSpec consul;
  SwarmSpec swarm;
  NetworkSpec network;
  GaleraSpec galera;
  bool report_drift = false;  // what was changed by hand is said and not mended
  bool paused = false;        // a person works here: what would change is said and not done

  /// This node among the peers.  CHECKed: a NodeSpec without its own node is our mistake.
  const Peer& self() const;
  bool operator==(const NodeSpec&) const = default;
};

}  // namespace skep::protocol
