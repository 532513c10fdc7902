// Gate before `seeded`: who seeds, from what, after a census of every node; or why nobody may.
//
// The rules are those of galera.md 2.5.  Seeding beside data, beside a running
// Primary or behind what was committed loses rows, so whatever is not understood
// holds the seed back, and what contradicts the ledger needs a person.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "coordinator/model/situation.h"
#include "coordinator/policy/divergence.h"
#include "coordinator/policy/positions.h"

namespace skep::coordinator {

/// What the ledger knows of the history.
struct History {
  Epoch epoch = 0;
  std::string state_uuid;  // pinned; empty: never seeded
  std::int64_t highest_seqno = -1;
  std::optional<std::int64_t> lose_after = {};  // Request's
  std::string unnamed;                          // nodes that skep.yaml lacks
  std::string command = "skep up";              // that goes on with this
  NodeId last_stopped;                          // of the last `down`
  NodeId last_seeder;                           // of an epoch before this one
};

struct Seed {
  NodeId node;
  std::optional<Position> from;  // nothing: an empty directory
};

struct SeedChoice {
  Gate gate;  // open: seed as said, or nothing to seed
  std::optional<Seed> seed;
  std::optional<NodeId> primary;  // runs already: nobody seeds, everybody joins it
  std::string because;
  Parting parting;
};

SeedChoice choose_seed(const History& history, std::span<const Census> nodes);

/// Where no state UUID was ever pinned, only the node that began to seed may hold anything: a
/// ledger that was put back from before the cluster's first seed ended, or data brought by hand.
std::optional<Gate> unknown_data(const History& history, std::span<const Census> nodes);

/// What a person may do about a node that is Primary in another history than the pinned one.
std::string leave_other_history(const NodeId& node);

History history_of(const Record& record);

/// Returns the epoch of a bootstrap or recovery intent.
Epoch epoch_of(const Intent& intent);

/// The seed of this epoch, open or ended; null: none was begun.
const Intent* seed_intent(const Record& record, Epoch epoch);

}  // namespace skep::coordinator
