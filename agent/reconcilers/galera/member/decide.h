// Decides the next step for this node's Galera member. README.md explains the rules.
//
// decide.cc dispatches, start.cc starts a stopped member, and join.cc supervises a running one.
//
// An epoch is the number of a Galera bootstrap attempt. The start program is the container's entry
// point (agent/datadir), which checks the data before it launches MariaDB.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/galera/member/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"
#include "protocol/messages.h"

namespace skep::agent::galera {

struct Desired {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  /// The highest epoch that the agent has stored on disk, as a promise to reject all lower ones.
  Epoch promised_epoch = 0;
  /// The highest seqno that any member of the cluster is known to have reached, or -1.
  std::int64_t highest_seqno = -1;
  bool assigned = false;      // The coordinator has sent this spec since the agent started.
  bool others_serve = false;  // According to the agent's probes, which do not need Consul.
  MemberHang hang = MemberHang::None;
};

/// Returns the next step. Refuses with Reason::StaleEpoch or Reason::DataUuidMismatch, or as
/// start() and supervise() do.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Returns the next step in starting a stopped member. Bootstraps only if may_bootstrap(). Refuses
/// if an SST would destroy unique data, the start program rejected the bootstrap, or the client
/// port is in use.
Result<Decision> start(const Facts& facts, const Desired& desired);

/// Returns the next step for a running member. It is satisfied once the member serves and is
/// registered in Consul. Refuses if the member reports the wrong cluster UUID.
Result<Decision> supervise(const Facts& facts, const Desired& desired);

/// Returns whether the spec names this node as the bootstrap node of its epoch.
bool is_bootstrap_node(const Desired& desired);

/// Returns whether this is the bootstrap node and it has not started in this epoch yet.
bool is_bootstrap_due(const Facts& facts, const Desired& desired);

/// Returns whether the start program rejected this epoch's bootstrap, leaving the data unchanged.
bool bootstrap_was_refused(const Facts& facts, const Desired& desired);

/// Returns whether this node may bootstrap now: it is the bootstrap node, has promised the epoch
/// but not started in it, and has received the spec since the agent started.
bool may_bootstrap(const Facts& facts, const Desired& desired);

/// Returns the change that records in Consul the view (Galera membership) in which this member now
/// serves, so that evicted members learn of it (last_view.h). While Consul has no leader, the view
/// is saved locally instead.
std::optional<Change> publish_view(const Facts& facts, const Desired& desired);

/// Returns the operator's steps for a node that has another cluster's data.
Explanation rejoin_advice(const protocol::NodeSpec& spec);
/// Returns the command that stops this member cleanly from the coordinator's machine.
std::string stop_command(const protocol::NodeSpec& spec);
std::string gcache_path(const protocol::NodeSpec& spec);

/// Removes the member from the `mariadb` service in Consul.
Change deregister(const Desired& desired);
/// Stops MariaDB with a grace period of 300 s, or 10 s if it cannot shut down cleanly.
Change stop(const Facts& facts, const Desired& desired, std::string description);
/// Returns the container's overlay address if it is wrong, else "". Requires `facts.member`.
std::string unexpected_address(const Facts& facts, const Desired& desired);
/// Removes the MariaDB container. Its data is kept.
Change remove_member(const Desired& desired, std::string description);

}  // namespace skep::agent::galera
