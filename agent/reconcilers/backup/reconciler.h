// Keeps skep-backup.service and its settings on each data member. See README.md.

#pragma once

#include "agent/clients/backup_service.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::backup_service {

inline constexpr const char* kUnitPath = "/etc/systemd/system/skep-backup.service";

/// Needs no verify(), because a health probe verifies that the service works
/// (agent/health/backup_probe.h).
class BackupReconciler : public Reconciler {
 public:
  explicit BackupReconciler(const Context& context)
      : settings_(settings_of(context.spec)), down_(context.spec.down) {}

  std::string_view name() const override { return protocol::reconciler::kBackup; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  bool is_independent() const override { return true; }
  /// A teardown must not finish while the node still has the repository's password.
  bool is_tolerable(const Error& /*error*/,
                    std::span<const EffectResult> /*results*/) const override {
    return !down_;
  }
  std::optional<Duration> retry_interval() const override { return 30s; }

  std::vector<Effect> probes() const override;
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override;
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  protocol::BackupSettings settings_;
  bool down_;
};

}  // namespace skep::agent::backup_service
