// Creates the LUKS2 container on the data partition, unlocks it, and keeps its keys up to date.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/encryption/facts.h"

namespace skep::agent::encryption {

/// Waits with Reason::DiskLocked while no key can be had. Refuses if the partition holds foreign
/// data or has lost its header. A recovery passphrase only adds keys, and never unlocks the disk.
Result<Decision> decide(const Facts& facts, const protocol::EncryptionSpec& spec);

/// Needs no verify(), because decide() reads the header and the mapping after each change.
class EncryptionReconciler : public Reconciler {
 public:
  explicit EncryptionReconciler(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kEncryption; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  /// The node works as long as its disk is not locked.
  bool is_tolerable(const Error& error, std::span<const EffectResult> results) const override;
  std::optional<Duration> retry_interval() const override { return 60s; }

  std::vector<Effect> probes() const override { return encryption::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return encryption::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  protocol::EncryptionSpec spec_;
  bool down_;
};

}  // namespace skep::agent::encryption
