// Sets the host name and the login banner, and adds the cluster's nodes to /etc/hosts.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/identity/decide.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::identity {

class IdentityReconciler : public Reconciler {
 public:
  explicit IdentityReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kIdentity; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return identity::probes(); }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Checks the name as other programs see it, through uname(2) and the name service.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
  std::string address_;
};

}  // namespace skep::agent::identity
