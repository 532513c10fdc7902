#include "agent/reconcile/registry.h"

#include "agent/reconcile/teardown_reconciler.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/images/settings.h"
#include "agent/reconcilers/docker/network/reconciler.h"
#include "agent/reconcilers/docker/swarm/reconciler.h"
#include "agent/reconcilers/galera/member/reconciler.h"
#include "agent/reconcilers/galera/member/wipe.h"
#include "agent/reconcilers/galera/position/reconciler.h"
#include "agent/reconcilers/host/connectivity/reconciler.h"
#include "agent/reconcilers/host/identity/reconciler.h"
#include "agent/reconcilers/host/packages/purge.h"
#include "agent/reconcilers/host/packages/reconciler.h"
#include "agent/reconcilers/host/resolv/reconciler.h"
#include "agent/reconcilers/host/time/reconciler.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"

namespace skep::agent {
namespace {

template <typename... Each>
Rooms made(const Context& context) {
  Rooms rooms;
  rooms.reserve(sizeof...(Each) + 1);
  (rooms.push_back(std::make_unique<Each>(context)), ...);
  return rooms;
}

/// The way up.  Only the last room knows of images and settings that wait for their turn.
Rooms climbing(const Context& context) {
  Context standing = context;
  if (context.made) standing.spec = context.standing();
  standing.later = context.made && standing.spec != context.spec;
  Rooms rooms = made<identity::IdentityRoom,      //
                     time::TimeRoom,              //
                     packages::PackagesRoom,      //
                     partition::PartitionRoom,    //
                     lvm::LvmRoom,                //
                     filesystem::FilesystemRoom,  //
                     mount::MountRoom,            //
                     resolv::ResolvRoom,          //
                     engine::EngineRoom,          //
                     images::ImagesRoom,          //
                     census::CensusRoom,          //
                     reach::ReachRoom,            //
                     consul::ConsulRoom,          //
                     swarm::SwarmRoom,            //
                     network::NetworkRoom,        //
                     galera::GaleraRoom>(standing);
  rooms.push_back(std::make_unique<images::SettingsRoom>(context));
  return rooms;
}

bool was_mounted(const std::string& text) {
  const auto claim = read_claim(text);
  return claim && claim->step(kMountStep) == Progress::Made;
}

/// `down`: those that have something to take off, in reverse.  Before them comes what the engine
/// cannot start without, since what runs in it could not be taken off else: its package, which
/// somebody may have removed, and after a boot the mount.  Data that are to go may have outlived
/// the layers, by a `down` that kept them.
Rooms descending(const Context& context) {
  const Mark layer{engine::Paths{}.drop_in};
  const Mark volumes{kClaimPath, was_mounted};
  const bool wipes = context.spec.wipe_data;
  const auto within = [&](std::unique_ptr<Room> room, const Mark& mark, LayerRoom::Needs needs) {
    return std::make_unique<LayerRoom>(std::move(room), mark, needs, context.engine_hangs);
  };
  Rooms rooms;
  rooms.push_back(
      within(std::make_unique<packages::PackagesRoom>(context), layer, LayerRoom::Needs::Nothing));
  rooms.push_back(within(std::make_unique<mount::MountRoom>(context), wipes ? volumes : layer,
                         LayerRoom::Needs::Nothing));
  std::unique_ptr<Room> member =
      within(std::make_unique<galera::GaleraRoom>(context), layer, LayerRoom::Needs::Engine);
  if (wipes) member = std::make_unique<galera::WipeRoom>(std::move(member), context.spec);
  rooms.push_back(std::move(member));
  for (auto& room : made<network::NetworkRoom, swarm::SwarmRoom, consul::ConsulRoom>(context)) {
    rooms.push_back(within(std::move(room), layer, LayerRoom::Needs::Engine));
  }
  rooms.push_back(std::make_unique<resolv::ResolvRoom>(context));
  rooms.push_back(std::make_unique<packages::PurgeRoom>(
      within(std::make_unique<engine::EngineRoom>(context), layer, LayerRoom::Needs::NoMark),
      context));
  return rooms;
}

}  // namespace

Rooms catalogue(const Context& context) {
  return context.spec.down ? descending(context) : climbing(context);
}

}  // namespace skep::agent
