// The reconciler that classifies the data directory and reports its Galera position.
//
// It never starts a member, and never runs recovery on a directory without Galera state.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/galera/position/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent::position {

/// Decides how to find the Galera position (cluster UUID and seqno) of a stopped member without
/// starting it. The coordinator compares positions to choose the node to bootstrap from.
struct Desired {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  /// The number of the newest bootstrap attempt that the agent has accepted and stored.
  Epoch promised_epoch = 0;
};

/// Returns whether the coordinator needs the position. A member that is about to start recovers its
/// own, so it is skipped unless a new recovery was requested.
bool needs_position(const Facts& facts, const Desired& desired);

/// Returns the position from grastate.dat or the cache, or the zero UUID if there is no Galera
/// state. Returns nullopt if the member is running or the position has yet to be recovered.
std::optional<database::Position> known_position(const Facts& facts, const Desired& desired);

/// Returns the next step. Refuses with Reason::PositionRecoveryFailed if recovery finds no
/// position. Fails with Reason::PositionRecoveryNoSpace, which is retried, on a full disk.
Result<Decision> decide(const Facts& facts, const Desired& desired);

/// Classifies the data directory. Never returns Unknown.
protocol::DataState classify_data(const Facts& facts, const Desired& desired);

/// Needs no verify(), because the probes already read the files directly.
class PositionReconciler : public Reconciler {
 public:
  explicit PositionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kPosition; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return position::probes(desired_.spec); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return position::follow_up_probes(desired_.spec, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  Findings findings(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::position
