#include "agent/reconcilers/host/packages/software.h"

#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/holds.h"
#include "agent/reconcilers/host/packages/records.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "agent/reconcilers/host/packages/vault.h"

namespace skep::agent::packages {
namespace {

Decision restore_configuration(const Facts& facts, const Desired& desired) {
  if (auto change = release_holds(facts, desired)) return *change;
  if (auto change = switch_from_vault(facts, desired)) return *change;
  if (auto change = record_new_keys(facts)) return *change;
  if (const Names keys = facts.installed(facts.lines(kKeyRecordPath)); !keys.empty()) {
    return Change{.description = "remove the signing key " + keys.front(),
                  .effect = package_tool({"rpm", "--erase", keys.front()})};
  }
  if (auto change = remove_repository(facts, desired)) return *change;
  for (const char* path : {kKeyRecordPath, kModulesPath, kPreviewedPath}) {
    if (facts.file(path))
      return Change{.description = std::string("remove ") + path, .effect = RemoveFile{path}};
  }
  return Satisfied{};
}

}  // namespace

SoftwareReconciler::SoftwareReconciler(const Context& context)
    : down_(context.spec.down),
      uses_tang_(context.spec.disk.encryption.mode == protocol::Encryption::Tang) {
  const protocol::NodeSpec& spec = context.spec;
  if (down_) {
    if (spec.purge && detect_backend(context.host)) purge_ = make_desired(context);
    return;
  }
  // A stopped member needs no permit, so all nodes could change at once during a recovery. After a
  // reboot without a coordinator, a slow mirror would delay the other reconcilers.
  if (spec.galera.stopped || !context.assigned) return;
  const bool encrypts = spec.disk.encryption.mode != protocol::Encryption::None;
  if (!spec.packages.extra.empty() || !spec.packages.engine_versions.empty() || encrypts)
    installer_.emplace(context, /*changes_joined_node=*/true);
}

std::vector<Effect> SoftwareReconciler::probes() const {
  if (installer_) return installer_->probes();
  return purge_ ? packages::probes(*purge_) : std::vector<Effect>{};
}

std::vector<Effect> SoftwareReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  return installer_ ? installer_->follow_up_probes(results) : std::vector<Effect>{};
}

Result<Decision> SoftwareReconciler::decide(std::span<const EffectResult> results) const {
  if (installer_) {
    auto decision = installer_->decide(results);
    // An encrypted disk that is to be bound to Tang may be waiting for Clevis.
    if (auto* change = decision && uses_tang_ ? std::get_if<Change>(&*decision) : nullptr)
      change->affects = protocol::reconciler::kEncryption;
    return decision;
  }
  if (!purge_) return Satisfied{};
  ASSIGN_OR_RETURN(auto facts, read(*purge_, results));
  return restore_configuration(facts, *purge_);
}

Findings SoftwareReconciler::findings(std::span<const EffectResult> results) const {
  return installer_ ? installer_->findings(results) : Findings{};
}

}  // namespace skep::agent::packages
