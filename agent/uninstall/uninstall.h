// Removes Skep from a host. See README.md.

#pragma once

#include "agent/reconcile/registry.h"
#include "agent/uninstall/host.h"
#include "protocol/report/uninstall_report.h"

namespace skep::agent::uninstall {

struct Options {
  ClusterId cluster;  // The cluster and term of the coordinator that asks.
  Term term = 0;
  bool wipe_data = false;
  protocol::HostFacts facts;
  Registry registry = default_registry;  // Provides the reconcilers of a teardown.
};

/// Can be repeated after any failure or interruption, and on a host without Skep. Refuses with
/// Reason::WrongCluster or Reason::StaleTerm, before any change, if the host is not the caller's.
Result<protocol::UninstallReport> uninstall_host(Host& host, const Options& options);

}  // namespace skep::agent::uninstall
