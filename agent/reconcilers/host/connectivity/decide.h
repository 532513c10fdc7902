// Whether the peers can be heard, and whether our own ports are ours.

#pragma once

#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/connectivity/facts.h"
#include "common/result.h"

namespace skep::agent::connectivity {

struct Desired {
  std::string address;  // private
  std::uint16_t client_port = 3306;
  bool cluster_exists = false;  // one who answers is enough to come in by
};

/// Code::Unavailable names the program that holds a port of ours.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::reach
