// Reports what harms clients, whether or not its cause is known.
//
// A single short episode is normal, and so is not reported: a failover pauses commits for seconds,
// and a transaction may wait for another. These checks look for harm that lasts or keeps returning.

#pragma once

#include <optional>
#include <string>

#include "common/explanation.h"
#include "common/time.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {

/// What is thought to be behind a pause of the commits.
struct Suspect {
  std::string summary;  // "session 7 of app on sw2 holds a lock on shop.orders"
  Explanation explanation{};
  bool is_client_lock = false;  // The summary names the session that holds it.
};

/// Returns the member whose probes best show what a commit has to wait for, or null if none
/// answers. That is the writer, unless all other members have seen more.
const NodeState* find_commit_witness(const Fleet& fleet, Tick now);

/// Returns whether commits keep pausing, or take much longer than they usually do.
bool are_commits_disturbed(const Fleet& fleet, Tick now);

/// Adds Reason::CommitsInterrupted or Reason::CommitsSlow if are_commits_disturbed().
void check_commits(const Fleet& fleet, Tick now, const std::optional<Suspect>& suspect,
                   Conditions& conditions);

/// Adds Reason::ClientErrors if valid statements keep failing on the node's member,
/// Reason::LoginsRefused if logins do, and Reason::StatementsPilingUp if many statements are slow.
void check_client_outcomes(const NodeState& node, Conditions& conditions);

/// Adds the client that has used up the connections, if that is known, to the message of
/// `condition`. The first fix then closes its connections. The node must have a health sample.
void blame_connection_holder(const NodeState& node, Condition& condition);

}  // namespace skep::coordinator
