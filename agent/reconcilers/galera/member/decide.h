// The one next step of a member: write, seed or join, start, follow, stop, take off.
//
// decide.cc chooses, start.cc brings a member up, join.cc follows one that runs.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/member/facts.h"
#include "common/result.h"
#include "protocol/messages.h"

namespace skep::agent::galera {

struct Desired {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  Epoch promised_epoch = 0;               // kept, with fsync, before this was asked
  std::int64_t highest_seqno = -1;  // ever seen of this cluster
  bool assigned = false;            // the coordinator said this goal in this life of the agent
};

/// Code::Refused: a wrong state UUID, a lower epoch, or data that the start
/// program will not start from.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// From a member that does not run to one that was started.  It seeds only by
/// the one-shot token, and only when told so in this life of the agent.
Result<Decision> start(const Facts& facts, const Desired& desired);

/// From a member that runs to one that serves and is known as `mariadb`.
Result<Decision> supervise(const Facts& facts, const Desired& desired);

/// This node is to seed in the epoch of its goal, or did.
bool is_bootstrap_node(const Desired& desired);

/// Its start program did not begin the seed of this epoch, and touched nothing.
bool bootstrap_was_refused(const Facts& facts, const Desired& desired);

/// This node is to seed in this epoch, has not begun, and was told so now.
bool may_bootstrap(const Facts& facts, const Desired& desired);

/// Of one that serves, where nobody has told of its view: those whom the group goes on without must
/// find that out (last_view.h).
std::optional<Change> publish_view(const Facts& facts);

/// After an outage of all it may begin again with the others of its last view.
bool may_restore_view(const Facts& facts, const Desired& desired);

/// What a person may do about data of another history.
Explanation rejoin_advice(const protocol::NodeSpec& spec);
/// The command with which a person ends this member in order, from beside the coordinator.
std::string stop_command(const protocol::NodeSpec& spec);
std::string gcache_path(const protocol::NodeSpec& spec);

Change deregister();
/// In order, with all the time that takes, unless there is nothing open yet.
Change stop(const Facts& facts, const Desired& desired, std::string description);
/// That the engine gave the member's container on the overlay; empty: it has the one asked for.
std::string unexpected_address(const Facts& facts, const Desired& desired);
Change remove_member(const Desired& desired, std::string description);

}  // namespace skep::agent::galera
