// Decides the next step in taking over /etc/resolv.conf, or in restoring it during teardown.

#pragma once

#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/resolv/facts.h"
#include "protocol/spec/host.h"

namespace skep::agent::resolv {

struct Desired {
  std::string address;  // Where the local Consul serves DNS.
  protocol::ResolvSpec resolv;
  /// Whether `skep down` is tearing the node down, so the original file must be restored.
  bool down = false;
};

/// Returns a resolv.conf with the local Consul first, then the spec's `upstream` or the original
/// servers. While Consul is not running, queries are refused at once and go to the next server.
std::string desired_text(const Facts& facts, const Desired& desired);

Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::resolv
