// LayerRoom: a room of `down` whose work needs the engine, made safe to ask after the engine is
// off.
//
// `down` takes the engine's own layer off last.  From then on no other room has anything to take
// off, and none may ask a stopped engine or start it; before that an engine that does not run (the
// machine has just booted) is started once more, since its containers and its place in the swarm
// are still there; and one that hangs is restarted.
//
// An engine without that layer, on a host whose volumes were never mounted, and whose package did
// not come with Skep, is somebody's own: `up` was refused there.  It is left as it is, with its
// containers and its swarm, also while it starts; and so it is while nobody can tell whose it is.

#pragma once

#include <memory>
#include <string>

#include "agent/reconcile/reconciler.h"

namespace skep::agent {

/// A file that stands for as long as there is something to take off.
struct TeardownMarker {
  std::string path;
  /// What it says counts, too.
  bool (*is_set)(const std::string& text) = [](const std::string& /*text*/) { return true; };
};

class TeardownReconciler : public Reconciler {
 public:
  /// The engine's own room has more to take off than the mark tells.
  enum class Needs : std::uint8_t { Nothing, Docker, NoMarker };

  /// `hangs`: EngineSilence.
  TeardownReconciler(std::unique_ptr<Reconciler> inner, TeardownMarker marker, Needs needs, bool docker_hung);

  std::string_view name() const override { return inner_->name(); }
  protocol::Stage stage() const override { return inner_->stage(); }
  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::unique_ptr<Reconciler> inner_;
  TeardownMarker marker_;
  Needs needs_;
  bool docker_hung_;
};

}  // namespace skep::agent
