// Records the policy's decisions in the coordinator's database, then sends each node the spec (its
// complete desired state) that follows from them. Because of this order, no node learns of a
// decision that a crash could undo.

#pragma once

#include <cstdint>
#include <optional>

#include "coordinator/core/run_state.h"
#include "coordinator/policy/spec/spec_builder.h"

namespace skep::coordinator {

class SpecPublisher {
 public:
  /// `run` must outlive this object.
  explicit SpecPublisher(RunState& run) : run_(run) {}

  /// Records all pending decisions, then sends the specs that changed or are unacknowledged. Does
  /// nothing before the coordinator listens, or if this run must not instruct agents.
  void publish();

 private:
  bool may_publish() const;
  void take_over();
  void record_decisions();
  const CommonSpec& common_spec();
  void send_specs();
  void send_spec(NodeState& node, protocol::NodeSpec spec);

  RunState& run_;
  /// A cache of the part of the spec that is the same for all nodes.
  CommonSpec common_;
  /// The RunState::change_count() from which `common_` was built.
  std::optional<std::uint64_t> common_built_at_;
  /// When the stored high-water mark (the highest Galera seqno seen) was last checked for updates.
  std::optional<Tick> high_water_checked_at_;
};

}  // namespace skep::coordinator
