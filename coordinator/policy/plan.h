// Plan: the next entry that the ledger needs before anything may be done, with its reason.
//
// Pure.  The core writes what is planned, and asks again until nothing is; what
// the nodes are told (goal.h) follows from the ledger alone, so an intent is
// always on the disk before a node hears of it, and a new coordinator that reads
// the ledger tells them the same.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

struct Decision {
  std::vector<Entry> entries;
  NodeId node;  // whom it is about; empty: the cluster
  EventKind event{};
  std::string message;  // in the operator's words
};

/// Nothing: the ledger says all that may be said now.
std::optional<Decision> next_decision(const PolicyInput& input);

/// The highest position seen, where it is above the one on record.
std::optional<Decision> plan_high_water_mark(const PolicyInput& input);

/// Returns a refusal if a running member contradicts the ledger, or nullopt if none does.
std::optional<Error> check_history(const PolicyInput& input);

/// While the layers are taken off.  `began`: when the run did.
std::optional<Decision> plan_down(const PolicyInput& input, Tick started);

}  // namespace skep::coordinator
