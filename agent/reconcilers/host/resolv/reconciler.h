// Makes the host resolve names through the local Consul. Teardown restores the original resolvers.

#pragma once

#include <string>

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/resolv/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/host.h"

namespace skep::agent::resolv {

/// Decides the next step in taking over /etc/resolv.conf, or in restoring it during teardown.
struct Desired {
  std::string address;  // Where the local Consul serves DNS.
  protocol::ResolvSpec resolv;
  /// Whether `skep down` is tearing the node down, so the original file must be restored.
  bool down = false;
};

/// Returns a resolv.conf with the local Consul first, then the spec's `upstream` or the original
/// servers. While Consul is not running, queries are refused at once and go to the next server.
std::string desired_text(const Facts& facts, const Desired& desired);

Result<Decision> decide(const Facts& facts, const Desired& desired);

class ResolvReconciler : public Reconciler {
 public:
  explicit ResolvReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kResolv; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return resolv::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return resolv::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

  /// Resolves localhost, to check that the resolver still works with the new file.
  std::vector<Effect> verification_probes() const override;
  Result<void> verify(std::span<const EffectResult> results) const override;

 private:
  Desired desired_;
};

}  // namespace skep::agent::resolv
