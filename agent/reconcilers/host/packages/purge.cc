#include "agent/reconcilers/host/packages/purge.h"

#include <iterator>
#include <utility>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/decide.h"
#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

PurgeReconciler::PurgeReconciler(std::unique_ptr<Reconciler> inner, const Context& context)
    : inner_(std::move(inner)) {
  if (!context.spec.purge) return;
  const Backend backend = detect_backend(context.host).value_or(Backend::Apt);
  own_probe_count_ += removal_.emplace(backend, storage_packages(backend)).probes().size();
}

std::vector<Effect> PurgeReconciler::probes() const {
  std::vector<Effect> all = removal_ ? removal_->probes() : std::vector<Effect>{};
  all.emplace_back(ReadFile{.path = kInitramfsPath});
  std::ranges::move(inner_->probes(), std::back_inserter(all));
  return all;
}

std::vector<Effect> PurgeReconciler::follow_up_probes(std::span<const EffectResult> results) const {
  return removal_ ? removal_->follow_up_probes(results) : std::vector<Effect>{};
}

Result<Decision> PurgeReconciler::decide(std::span<const EffectResult> results) const {
  auto decision = inner_->decide(results.subspan(own_probe_count_));
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  ASSIGN_OR_RETURN(auto initramfs, file_text(results[own_probe_count_ - 1]));
  if (auto change = restore_initramfs_updates(initramfs)) return *std::move(change);
  if (!removal_) return Satisfied{};
  return removal_->decide(results);
}

Findings PurgeReconciler::findings(std::span<const EffectResult> results) const {
  return inner_->findings(results.subspan(own_probe_count_));
}

}  // namespace skep::agent::packages
