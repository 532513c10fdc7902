// Opens Skep's ports to peers and clients, and closes them to everybody else. See README.md.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::firewall {

/// Needs no verify(), because decide() reads the rules back, and the other nodes test the ports.
class FirewallReconciler : public Reconciler {
 public:
  explicit FirewallReconciler(const Context& context) : spec_(context.spec), host_(context.host) {}

  std::string_view name() const override { return protocol::reconciler::kFirewall; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }

  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  /// Fails with Reason::FirewallFailed or Reason::PortInUse.
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  /// A new node opens no port without its rules. One that has joined must be able to come back.
  bool is_tolerable(const Error& error, std::span<const EffectResult> results) const override;
  std::optional<Duration> retry_interval() const override { return 15s; }

 private:
  bool restricts() const { return spec_.firewall.enabled && !spec_.down; }
  Result<Decision> next_step(std::span<const EffectResult> results) const;

  protocol::NodeSpec spec_;
  protocol::HostFacts host_;
};

}  // namespace skep::agent::firewall
