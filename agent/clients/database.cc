#include "agent/clients/database.h"

#include "agent/clients/galera_tls.h"
#include "agent/clients/option_file.h"
#include "agent/clients/sst_guard.h"
#include "common/machine_name.h"
#include "common/strings.h"

namespace skep::agent::database {
namespace {

using protocol::HostFacts;
using protocol::NodeSpec;

// A shutdown can take minutes if many pages are dirty (galera.md 7.2).
constexpr std::uint32_t kStopSeconds = 600;
// If a machine dies, its sessions keep their locks and its donor stays busy until TCP gives up.
// That takes 15 minutes with the default of 15 retries, and 25 s with 6.
constexpr std::string_view kTcpRetries = "6";

std::string series_environment(const NodeSpec& spec) {
  return std::string(kSeriesVariable) + "=" + spec.galera.series;
}

std::string user_environment() {
  return std::string(kDatabaseUserVariable) + "=" + std::to_string(kDatabaseUser);
}

/// The start program begins as root, because MariaDB must not be able to write the control files.
/// MariaDB itself has no capabilities.
std::vector<std::string> start_capabilities() {
  return {"CHOWN", "DAC_OVERRIDE", "SETGID", "SETUID"};
}

docker::Mount read_only(std::string_view source, std::string target) {
  return {.source = std::string(source), .target = std::move(target), .read_only = true};
}

std::vector<docker::Mount> member_mounts(const NodeSpec& spec) {
  std::vector<docker::Mount> mounts{
      {.source = data_directory(spec), .target = "/var/lib/mysql"},
      {.source = control_directory(spec), .target = "/skep/control"},
      {.source = spec.disk.mysql_path, .target = "/skep/volume"},
      {.source = std::string(kSocketDirectory), .target = "/run/mysqld"},
      read_only(kConfigPath, "/etc/mysql/conf.d/skep.cnf"),
      read_only(kStartProgram, std::string(kEntrypoint)),
      read_only(kNotifyProgram, "/skep/notify")};
  for (const std::string_view method : kSstMethods)
    mounts.push_back(read_only(kStartProgram, std::string(kSstGuardPrefix).append(method)));
  return with_tls_mounts(spec.tls, std::move(mounts));
}

std::vector<docker::PublishedPort> published_ports(const NodeSpec& spec) {
  if (!spec.galera.publish) return {};
  return {{.container_port = protocol::kOverlayClientPort,
           .address = spec.self().private_address,
           .port = spec.galera.client_port}};
}

}  // namespace

std::string monitor_user(const protocol::NodeSpec& spec) {
  const protocol::SiteNumber site = spec.site_number();
  return site == 0 ? "skep_monitor" : "skep_monitor_" + std::to_string(site);
}

std::string container_name(const NodeSpec& spec) {
  return "db-" + configured_name(spec.node).value;
}
std::string data_directory(const NodeSpec& spec) {
  return spec.disk.mysql_path + "/data";
}
std::string control_directory(const NodeSpec& spec) {
  return spec.disk.mysql_path + "/control";
}
std::string control_file(const NodeSpec& spec, std::string_view name) {
  return control_directory(spec) + "/" + std::string(name);
}

ReplaceFile write_ahead_marker(const NodeSpec& spec, const Ahead& ahead) {
  return {.path = data_directory(spec) + "/" + std::string(kAheadName), .text = serialize(ahead)};
}

std::string config_fingerprint(const NodeSpec& spec, const HostFacts& host) {
  return docker::fingerprint(static_config_text(spec, host) + spec.galera.image + "\n" +
                             spec.galera.series + "\n" + spec.disk.mysql_path + "\n" +
                             spec.network.name + (spec.galera.publish ? "\n" : " only\n"));
}

docker::ContainerSpec member_container(const NodeSpec& spec, const HostFacts& host) {
  const auto& self = spec.self();
  return {.image = spec.galera.image,
          .entrypoint = {std::string(kEntrypoint)},
          .environment = {series_environment(spec), std::string(kSstGuardEnvironment),
                          user_environment()},
          .mounts = member_mounts(spec),
          .network = spec.network.name,
          .address = self.overlay_address,
          .published = published_ports(spec),
          .stop_seconds = kStopSeconds,
          .sysctls = {{"net.ipv4.tcp_retries2", std::string(kTcpRetries)}},
          .labels = {{std::string(docker::kConfigLabel), config_fingerprint(spec, host)}},
          .capabilities = start_capabilities(),
          .hostname = container_name(spec)};
}

docker::ContainerSpec recovery_container(const NodeSpec& spec, std::uint64_t generation) {
  return {.image = spec.galera.image,
          .entrypoint = {std::string(kEntrypoint)},
          .command = {"recover"},
          .environment = {series_environment(spec), user_environment()},
          .mounts = {{.source = data_directory(spec), .target = "/var/lib/mysql"},
                     read_only(kConfigPath, "/etc/mysql/conf.d/skep.cnf"),
                     read_only(kStartProgram, std::string(kEntrypoint)),
                     read_only(kNotifyProgram, "/skep/notify")},
          .stop_seconds = kStopSeconds,
          .labels = {{std::string(kGenerationLabel), std::to_string(generation)}},
          .capabilities = start_capabilities()};
}

std::optional<Position> recovered_position(const std::vector<std::string>& log) {
  constexpr std::string_view kPrefix = "recovered ";
  for (auto line = log.rbegin(); line != log.rend(); ++line) {
    if (!line->starts_with(kPrefix)) continue;
    return parse_position(std::string_view(*line).substr(kPrefix.size()));
  }
  return std::nullopt;
}

bool is_synced_line(std::string_view line) {
  return line.find("Synchronized with group, ready for connections") != std::string_view::npos;
}

}  // namespace skep::agent::database
