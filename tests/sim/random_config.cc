#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace coordinator;

namespace {

constexpr std::uint64_t kOwnHosts = 25;
constexpr std::uint64_t kNarrowOverlay = 10;
constexpr std::uint64_t kAsksToRecover = 15;
constexpr std::uint64_t kReportsDrift = 10;

/// Most write nothing under disks: in skep.yaml.
protocol::DiskSpec draw_disks(Chance& chance) {
  protocol::DiskSpec disk;
  if (chance.percent(60)) return disk;
  if (chance.percent(50)) disk.file_system = protocol::FileSystem::Xfs;
  if (chance.percent(20)) disk.layout = protocol::Layout::Plain;
  if (chance.percent(40)) disk.docker = gib(3);
  if (chance.percent(40)) disk.mysql = gib(4);
  return disk;
}

}  // namespace

std::string address_of(std::size_t index) {
  return "10.77.0." + std::to_string(11 + index);
}

Config draw_config(Chance& chance, const std::vector<NodeId>& nodes) {
  Config config;
  config.path = "skep.yaml";
  config.cluster = "vega";
  for (const NodeId& node : nodes) config.nodes.push_back({.name = node});
  config.consul.image = "consul:1.15";
  config.galera.image = "skep/mariadb:10.11";
  config.galera.cluster_name = "vega";
  config.probe_image = "docker.io/busybox:1.36";
  if (chance.percent(kOwnHosts)) {
    config.provider = ProviderKind::Hosts;
    config.private_subnet = "10.77.0.0/24";
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      config.nodes[i].address = config.nodes[i].private_address = address_of(i);
    }
  }
  if (chance.percent(kNarrowOverlay)) config.overlay_subnet = "10.78.0.0/25";
  if (chance.percent(kAsksToRecover)) config.recover = RecoverBy::Asking;
  config.disk = draw_disks(chance);
  config.report_drift = chance.percent(kReportsDrift);
  return config;
}

}  // namespace skep::sim
