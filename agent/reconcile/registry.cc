#include "agent/reconcile/registry.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/database.h"
#include "agent/clients/last_view.h"
#include "agent/reconcile/best_effort_reconciler.h"
#include "agent/reconcile/swarm_backend.h"
#include "agent/reconcile/teardown_reconciler.h"
#include "agent/reconcilers/backup/reconciler.h"
#include "agent/reconcilers/certificates/reconciler.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/images/settings.h"
#include "agent/reconcilers/docker/swarm/facts.h"
#include "agent/reconcilers/erasure/reconciler.h"
#include "agent/reconcilers/galera/arbitrator/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/member/wipe.h"
#include "agent/reconcilers/galera/position/reconciler.h"
#include "agent/reconcilers/galera/restore/reconciler.h"
#include "agent/reconcilers/host/connectivity/reconciler.h"
#include "agent/reconcilers/host/firewall/reconciler.h"
#include "agent/reconcilers/host/identity/reconciler.h"
#include "agent/reconcilers/host/packages/purge.h"
#include "agent/reconcilers/host/packages/reconciler.h"
#include "agent/reconcilers/host/packages/software.h"
#include "agent/reconcilers/host/resolv/reconciler.h"
#include "agent/reconcilers/host/time/reconciler.h"
#include "agent/reconcilers/host/users/reconciler.h"
#include "agent/reconcilers/proxy/reconciler.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/storage/driver/reconciler.h"
#include "agent/reconcilers/storage/encryption/reconciler.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/growth/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "agent/reconcilers/storage/wipe/reconciler.h"

namespace skep::agent {
namespace {

std::unique_ptr<Reconciler> make_galera_reconciler(const Context& context) {
  if (context.spec.is_arbitrator())
    return std::make_unique<arbitrator::ArbitratorReconciler>(context);
  return std::make_unique<galera::GaleraReconciler>(context);
}

void append_reconcilers(Reconcilers& reconcilers, Reconcilers more) {
  std::ranges::move(more, std::back_inserter(reconcilers));
}

/// Only the last reconciler sees images and settings that are waiting for a permit.
Reconcilers bring_up_reconcilers(const Context& context) {
  Context effective = context;
  if (context.applied_spec) effective.spec = context.effective_spec();
  effective.settings_pending = context.applied_spec && effective.spec != context.spec;
  Reconcilers reconcilers = make_reconcilers<identity::IdentityReconciler,          //
                                             users::UsersReconciler,                //
                                             time::TimeReconciler,                  //
                                             packages::PackagesReconciler,          //
                                             wipe::WipeReconciler,                  //
                                             partition::PartitionReconciler,        //
                                             encryption::EncryptionReconciler,      //
                                             lvm::LvmReconciler,                    //
                                             filesystem::FilesystemReconciler,      //
                                             mount::MountReconciler,                //
                                             driver::DriverReconciler,              //
                                             growth::GrowthReconciler,              //
                                             resolv::ResolvReconciler,              //
                                             firewall::FirewallReconciler,          //
                                             certificates::CertificatesReconciler,  //
                                             engine::EngineReconciler,              //
                                             images::ImagesReconciler,              //
                                             backup_service::BackupReconciler,      //
                                             restore::RestoreReconciler,            //
                                             position::PositionReconciler,          //
                                             connectivity::ConnectivityReconciler,  //
                                             consul::ConsulReconciler>(effective);
  const SwarmBackend& backend = swarm_backend(context.spec);
  append_reconcilers(reconcilers, backend.networking(effective));
  reconcilers.push_back(make_galera_reconciler(effective));
  reconcilers.push_back(std::make_unique<proxy::ProxyReconciler>(effective));
  append_reconcilers(reconcilers, backend.services(effective));
  reconcilers.push_back(std::make_unique<packages::SoftwareReconciler>(effective));
  reconcilers.push_back(std::make_unique<images::SettingsReconciler>(context));
  return reconcilers;
}

bool was_mounted(const std::string& text) {
  const auto claim = decode_claim(text);
  return claim && claim->step(kMountStep) == Progress::Done;
}

bool is_encrypted(const std::string& text) {
  const auto claim = decode_claim(text);
  return claim && claim->encrypted;
}

/// Returns whether the disk is being wiped, or was never mounted after that.
bool lacks_volumes(const std::string& text) {
  const auto claim = decode_claim(text);
  if (!claim) return false;
  const bool awaits_first_mount = claim->encrypted && !was_mounted(text);
  return claim->unwiped || awaits_first_mount;
}

std::unique_ptr<Reconciler> make_erasure_reconciler(const Context& context) {
  return std::make_unique<erasure::ErasureReconciler>(
      context, std::vector<std::string>{
                   std::string(swarm::kMemberPath), std::string(swarm::kQuorumRecoveryPath),
                   std::string(consul::kQuorumRecoveryPath), consul::kAppliedKeysPath,
                   std::string(galera::kCrashesPath), std::string(galera::kPendingViewPath),
                   database::control_file(context.spec, database::kTokenName)});
}

/// Returns the reconcilers that mount the volumes for a teardown. If `skep disk encrypt` has given
/// the volumes up, they finish its work.
Reconcilers volume_reconcilers(const Context& context) {
  Reconcilers reconcilers;
  const auto append_if = [&](bool (*applies)(const std::string& claim), auto reconciler) {
    reconcilers.push_back(std::make_unique<TeardownReconciler>(
        std::move(reconciler), TeardownMarker{kClaimPath, applies},
        TeardownReconciler::Needs::Nothing, context.docker_hung));
  };
  append_if(lacks_volumes, std::make_unique<wipe::WipeReconciler>(context));
  append_if(lacks_volumes, std::make_unique<partition::PartitionReconciler>(context));
  append_if(is_encrypted, std::make_unique<encryption::EncryptionReconciler>(context));
  append_if(is_encrypted, std::make_unique<lvm::LvmReconciler>(context));
  append_if(lacks_volumes, std::make_unique<filesystem::FilesystemReconciler>(context));
  reconcilers.push_back(std::make_unique<mount::MountReconciler>(context));
  return reconcilers;
}

/// Returns the reconcilers that have something to remove, in reverse order.
///
/// Removing containers needs a running Docker, so its prerequisites come first: the package, which
/// may have been uninstalled, and the mounts, which may be missing or locked after a reboot. A wipe
/// or an erasure needs the mounts even if an earlier teardown has removed everything else.
Reconcilers teardown_reconcilers(const Context& context) {
  const TeardownMarker docker_config{engine::Paths{}.drop_in};
  const TeardownMarker volumes{kClaimPath, was_mounted};
  const bool wipes = context.spec.wipe_data;
  const bool erases = context.spec.rebuild != 0;
  const auto guarded = [&](std::unique_ptr<Reconciler> reconciler, const TeardownMarker& marker,
                           TeardownReconciler::Needs needs) {
    return std::make_unique<TeardownReconciler>(std::move(reconciler), marker, needs,
                                                context.docker_hung);
  };
  Reconcilers reconcilers;
  reconcilers.push_back(guarded(std::make_unique<packages::PackagesReconciler>(context),
                                docker_config, TeardownReconciler::Needs::Nothing));
  for (auto& step : volume_reconcilers(context)) {
    reconcilers.push_back(guarded(std::move(step), wipes || erases ? volumes : docker_config,
                                  TeardownReconciler::Needs::Nothing));
  }
  reconcilers.push_back(std::make_unique<backup_service::BackupReconciler>(context));
  const SwarmBackend& backend = swarm_backend(context.spec);
  Reconcilers containers = make_reconcilers<consul::ConsulReconciler>(context);
  append_reconcilers(containers, backend.networking(context));
  containers.push_back(std::make_unique<proxy::ProxyReconciler>(context));
  append_reconcilers(containers, backend.services(context));
  containers.push_back(make_galera_reconciler(context));
  std::ranges::reverse(containers);
  for (auto& step : containers) {
    step = guarded(std::move(step), docker_config, TeardownReconciler::Needs::Docker);
    if (erases) step = std::make_unique<BestEffortReconciler>(std::move(step), context.docker_hung);
  }
  if (erases) {
    containers.push_back(
        guarded(make_erasure_reconciler(context), volumes, TeardownReconciler::Needs::Nothing));
  }
  // The wipe follows the step that guarantees a stopped member.
  auto& stop = erases ? containers.back() : containers.front();
  if (wipes) stop = std::make_unique<galera::WipeDataReconciler>(std::move(stop), context.spec);
  append_reconcilers(reconcilers, std::move(containers));
  reconcilers.push_back(std::make_unique<firewall::FirewallReconciler>(context));
  reconcilers.push_back(std::make_unique<resolv::ResolvReconciler>(context));
  reconcilers.push_back(std::make_unique<packages::SoftwareReconciler>(context));
  reconcilers.push_back(std::make_unique<packages::PurgeReconciler>(
      guarded(std::make_unique<engine::EngineReconciler>(context), docker_config,
              TeardownReconciler::Needs::NoMarker),
      context));
  return reconcilers;
}

}  // namespace

Reconcilers default_registry(const Context& context) {
  return context.spec.down ? teardown_reconcilers(context) : bring_up_reconcilers(context);
}

}  // namespace skep::agent
