// PurgeRoom: what `down` adds to the engine's room.  Once that has nothing left to take off,
// packages update the initramfs again, also where their installation never came to its end; with
// --purge those go that came with Skep.
//
// What the disk is read with stays, since the disk does; so does what another package needs.

#pragma once

#include <memory>

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/host/packages/names.h"

namespace skep::agent::packages {

class PurgeReconciler : public Reconciler {
 public:
  PurgeReconciler(std::unique_ptr<Reconciler> inner, const Context& context);

  std::string_view name() const override { return inner_->name(); }
  protocol::Stage stage() const override { return inner_->stage(); }
  std::vector<Effect> probes() const override;
  /// Each package by itself: would the package system remove it, and nothing else with it?
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  std::vector<Effect> verification_probes() const override { return inner_->verification_probes(); }
  Result<void> verify(std::span<const EffectResult> results) const override { return inner_->verify(results); }
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::unique_ptr<Reconciler> inner_;  // asks for no further looks
  Backend backend_;
  bool purges_;
  std::size_t own_probe_count_;  // looks, before the room's own
};

}  // namespace skep::agent::packages
