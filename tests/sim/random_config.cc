#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace coordinator;

namespace {

constexpr std::uint64_t kHostsProviderPercent = 25;
constexpr std::uint64_t kNarrowOverlayPercent = 10;
constexpr std::uint64_t kManualRecoveryPercent = 15;
constexpr std::uint64_t kReportDriftPercent = 10;

/// Most runs use the default disk settings.
protocol::DiskSpec random_disk_spec(Rng& rng) {
  protocol::DiskSpec disk;
  if (rng.percent(60)) return disk;
  if (rng.percent(50)) disk.file_system = protocol::FileSystem::Xfs;
  if (rng.percent(20)) disk.layout = protocol::Layout::Plain;
  if (rng.percent(40)) disk.docker = gib(3);
  if (rng.percent(40)) disk.mysql = gib(4);
  return disk;
}

}  // namespace

std::string machine_address(std::size_t index) {
  return "10.77.0." + std::to_string(11 + index);
}

Config random_config(Rng& rng, const std::vector<NodeId>& nodes) {
  Config config;
  config.path = "skep.yaml";
  config.cluster = "vega";
  for (const NodeId& node : nodes) config.nodes.push_back({.name = node});
  config.consul.image = "consul:1.15";
  config.galera.image = "skep/mariadb:10.11";
  config.galera.cluster_name = "vega";
  config.probe_image = "docker.io/busybox:1.36";
  if (rng.percent(kHostsProviderPercent)) {
    config.provider = ProviderKind::Hosts;
    config.private_subnet = "10.77.0.0/24";
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      config.nodes[i].address = config.nodes[i].private_address = machine_address(i);
    }
  }
  if (rng.percent(kNarrowOverlayPercent)) config.overlay_subnet = "10.78.0.0/25";
  if (rng.percent(kManualRecoveryPercent)) config.recover = RecoveryMode::Manual;
  config.disk = random_disk_spec(rng);
  config.report_drift = rng.percent(kReportDriftPercent);
  return config;
}

}  // namespace skep::sim
