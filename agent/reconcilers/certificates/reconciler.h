// The reconciler that keeps a valid TLS identity installed for each trust domain in the spec.

#pragma once

#include <vector>

#include "agent/reconcilers/certificates/facts.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/serving.h"

namespace skep::agent::certificates {

/// Decides when to generate a key, and when to install or repair an identity.
struct Member {
  Serving serving = Serving::Unknown;
  bool has_peers = true;
};

/// Returns whether the member is not running, and must not start with the installed files.
bool blocks_start(const Facts& facts, const Member& member);

/// Returns the next step. If an identity cannot be installed now, that is a wait if it blocks the
/// start, and otherwise an error that the node tolerates.
Result<Decision> decide(const std::vector<Facts>& all, const Member& member);

/// Needs no verify(), because the probes already validate the installed files.
class CertificatesReconciler : public Reconciler {
 public:
  explicit CertificatesReconciler(const Context& context)
      : targets_(targets(context.spec)), member_{context.serving, context.spec.peers.size() > 1} {}

  std::string_view name() const override { return protocol::reconciler::kCertificates; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  /// A renewal that is pending or has failed blocks nothing while the old files are usable.
  bool is_tolerable(const Error& error, std::span<const EffectResult> results) const override;
  std::optional<Duration> retry_interval() const override { return 3s; }

  std::vector<Effect> probes() const override { return certificates::probes(targets_); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return certificates::follow_up_probes(targets_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;
  Findings findings(std::span<const EffectResult> results) const override;

 private:
  std::vector<Target> targets_;
  Member member_;
};

}  // namespace skep::agent::certificates
