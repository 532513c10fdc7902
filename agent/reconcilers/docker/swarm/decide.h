// Whether to found the swarm, join it, wait, or leave it.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/docker/swarm/facts.h"
#include "common/result.h"
#include "protocol/docker_spec.h"

namespace skep::agent::swarm {

struct Desired {
  std::string node;
  std::string address;  // private: advertised, listened on, data path
  bool manager = true;
  std::map<std::string, bool> managers;  // by private address: who of the cluster is to be one
  std::string member;                    // the database's container
  protocol::SwarmSpec swarm;
  bool down = false;
};

/// Code::Refused: the engine is in a swarm that is not this cluster's, or
/// advertises another address.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::swarm
