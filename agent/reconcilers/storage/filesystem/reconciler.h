// Creates the file systems on the data disk: one on each logical volume or, if the disk layout is
// `plain` (no LVM), one on the whole disk.

#pragma once

#include "agent/reconcilers/context.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/filesystem/facts.h"
#include "common/ids.h"

namespace skep::agent::filesystem {

/// Refuses if a device is in use, holds foreign data, or has lost the file system that Skep
/// created.
Result<Decision> decide(const Facts& facts, const ClusterId& cluster);

/// Needs no verify(), because decide() reads the result of mkfs through libblkid.
class FilesystemReconciler : public Reconciler {
 public:
  explicit FilesystemReconciler(const Context& context) : cluster_(context.spec.cluster) {}

  std::string_view name() const override { return protocol::reconciler::kFilesystem; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return filesystem::probes(); }
  std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) const override {
    return filesystem::follow_up_probes(results);
  }
  Result<Decision> decide(std::span<const EffectResult> results) const override;

 private:
  ClusterId cluster_;
};

}  // namespace skep::agent::filesystem
