// Records Docker's storage driver in the disk claim, and provides the thin pool for devicemapper.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/driver/decide.h"
#include "common/reasons/storage.h"

namespace skep::agent::driver {

/// Needs no verify(), because decide() asks the kernel, not LVM, whether the pool works.
class DriverReconciler : public Reconciler {
 public:
  explicit DriverReconciler(const Context& context) : spec_(context.spec.disk) {}

  std::string_view name() const override { return protocol::reconciler::kDriver; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  /// The node works with its old driver.
  bool is_tolerable(const Error& error, std::span<const EffectResult> /*results*/) const override {
    return error.reason == Reason::StorageDriverPending ||
           error.reason == Reason::StorageDriverNeedsNewDisk;
  }

  std::vector<Effect> probes() const override { return driver::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return driver::follow_up_probes(spec_, results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    ASSIGN_OR_RETURN(const auto facts, read(results));
    return facts ? driver::decide(*facts, spec_) : Satisfied{};
  }

 private:
  protocol::DiskSpec spec_;
};

}  // namespace skep::agent::driver
