#include "agent/reconcile/registry.h"

#include "agent/reconcile/teardown_reconciler.h"
#include "agent/reconcilers/certificates/reconciler.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/images/settings.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"
#include "agent/reconcilers/galera/arbitrator/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/member/wipe.h"
#include "agent/reconcilers/galera/position/reconciler.h"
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
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/growth/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"

namespace skep::agent {
namespace {

std::unique_ptr<Reconciler> make_galera_reconciler(const Context& context) {
  if (context.spec.is_arbitrator())
    return std::make_unique<arbitrator::ArbitratorReconciler>(context);
  return std::make_unique<galera::GaleraReconciler>(context);
}

template <typename... Each>
Reconcilers make_reconcilers(const Context& context) {
  Reconcilers reconcilers;
  reconcilers.reserve(sizeof...(Each) + 2);
  (reconcilers.push_back(std::make_unique<Each>(context)), ...);
  return reconcilers;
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
                                             partition::PartitionReconciler,        //
                                             lvm::LvmReconciler,                    //
                                             filesystem::FilesystemReconciler,      //
                                             mount::MountReconciler,                //
                                             growth::GrowthReconciler,              //
                                             resolv::ResolvReconciler,              //
                                             firewall::FirewallReconciler,          //
                                             certificates::CertificatesReconciler,  //
                                             engine::EngineReconciler,              //
                                             images::ImagesReconciler,              //
                                             position::PositionReconciler,          //
                                             connectivity::ConnectivityReconciler,  //
                                             consul::ConsulReconciler,              //
                                             swarm::SwarmReconciler,                //
                                             network::NetworkReconciler>(effective);
  reconcilers.push_back(make_galera_reconciler(effective));
  reconcilers.push_back(std::make_unique<proxy::ProxyReconciler>(effective));
  reconcilers.push_back(std::make_unique<packages::SoftwareReconciler>(effective));
  reconcilers.push_back(std::make_unique<images::SettingsReconciler>(context));
  return reconcilers;
}

bool was_mounted(const std::string& text) {
  const auto claim = decode_claim(text);
  return claim && claim->step(kMountStep) == Progress::Done;
}

/// Returns the reconcilers that have something to remove, in reverse order.
///
/// Removing containers needs a running Docker, so its prerequisites come first: the package, which
/// may have been uninstalled, and the mounts, which may be missing after a reboot. Wiping the data
/// needs the mounts even if an earlier teardown has removed everything else.
Reconcilers teardown_reconcilers(const Context& context) {
  const TeardownMarker docker_config{engine::Paths{}.drop_in};
  const TeardownMarker volumes{kClaimPath, was_mounted};
  const bool wipes = context.spec.wipe_data;
  const auto guarded = [&](std::unique_ptr<Reconciler> reconciler, const TeardownMarker& marker,
                           TeardownReconciler::Needs needs) {
    return std::make_unique<TeardownReconciler>(std::move(reconciler), marker, needs,
                                                context.docker_hung);
  };
  Reconcilers reconcilers;
  reconcilers.push_back(guarded(std::make_unique<packages::PackagesReconciler>(context),
                                docker_config, TeardownReconciler::Needs::Nothing));
  reconcilers.push_back(guarded(std::make_unique<mount::MountReconciler>(context),
                                wipes ? volumes : docker_config,
                                TeardownReconciler::Needs::Nothing));
  std::unique_ptr<Reconciler> member =
      guarded(make_galera_reconciler(context), docker_config, TeardownReconciler::Needs::Docker);
  if (wipes) member = std::make_unique<galera::WipeReconciler>(std::move(member), context.spec);
  reconcilers.push_back(std::move(member));
  for (auto& reconciler :
       make_reconcilers<proxy::ProxyReconciler, network::NetworkReconciler, swarm::SwarmReconciler,
                        consul::ConsulReconciler>(context)) {
    reconcilers.push_back(
        guarded(std::move(reconciler), docker_config, TeardownReconciler::Needs::Docker));
  }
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
