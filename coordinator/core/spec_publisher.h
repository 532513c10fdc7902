// Records the policy's decisions in the ledger, then sends each node the spec that follows from
// them. Because of this order, no node learns of a decision that a crash could undo.

#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "coordinator/core/run_state.h"
#include "coordinator/policy/spec_builder.h"

namespace skep::coordinator {

class SpecPublisher {
 public:
  /// `run` must outlive this object. `inputs` holds the credentials that go into every spec; its
  /// environment is taken from `run`.
  SpecPublisher(RunState& run, SpecEnvironment inputs) : run_(run), inputs_(std::move(inputs)) {}

  /// Records all pending decisions, then sends the specs that changed or are unacknowledged. Does
  /// nothing before the coordinator listens, or if this run must not instruct agents.
  void publish();

 private:
  bool may_publish() const;
  void record_decisions();
  const protocol::NodeSpec& common_spec();
  void send_specs();
  void send_spec(NodeState& node, protocol::NodeSpec spec);

  RunState& run_;
  SpecEnvironment inputs_;
  protocol::NodeSpec common_;                     // Cached part that is the same for all nodes.
  std::optional<std::uint64_t> common_revision_;  // The RunState::revision() it was built from.
  std::optional<Tick> high_water_checked_at_;     // When the high-water mark was last checked.
};

}  // namespace skep::coordinator
