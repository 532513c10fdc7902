#include "agent/reconcilers/storage/lvm/reconciler.h"

#include "agent/effects/results.h"

namespace skep::agent::lvm {

LvmReconciler::LvmReconciler(const Context& context)
    : desired_{.disk = context.spec.disk, .tag = "skep.cluster=" + context.spec.cluster.value} {}

Result<Decision> LvmReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read(results));
  return lvm::decide(facts, desired_);
}

std::vector<Effect> LvmReconciler::verification_probes() const {
  std::vector<Effect> effects{probe_claim()};
  for (const char* volume : {"docker", "mysql"}) {
    effects.push_back(RunTool{.argv = {"lsblk", "--noheadings", "--output", "TYPE",
                                       std::string("/dev/") + kVolumeGroup + "/" + volume}});
  }
  return effects;
}

Result<void> LvmReconciler::verify(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto claim, claim_from_result(results[0]));
  if (claim && claim->layout == protocol::Layout::Plain) return {};
  for (const EffectResult& result : results.subspan(1)) {
    const auto type = tool_output(result);
    if (!type) return Error(type.error()).within("cannot find the volume's block device");
    if (*type != "lvm\n") return Error{Code::Corrupt, "the block device is not a logical volume"};
  }
  return {};
}

}  // namespace skep::agent::lvm
