#include "coordinator/policy/explain/setting_changes.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "common/strings.h"
#include "coordinator/config/period.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/spec/backup_spec.h"
#include "coordinator/policy/spec/server_settings.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/options/member_options.h"
#include "protocol/options/rules.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::coordinator {
namespace {

/// What it takes to apply a new value.
enum class ApplyBy : std::uint8_t {
  Online,
  RestartMariaDb,
  RestartConsul,
  RestartDocker,
  RestartProbe,
  RestartProxy,
  ClosePorts,
  ChangeRoles,
  NextMount,
  NewDisk,
  EmptyDocker,
  NewHost,
  ReplaceDocker,
  NewSpace,
  StoppedCluster,
  Rebuild,
  Upgrade,
  Downgrade,
};

struct Setting {
  ApplyBy apply;
  std::optional<std::string> value;  // nullopt if the key is not set.
  bool secret = false;
};

using Settings = std::map<std::string, Setting>;

/// Does not round, so that different sizes never look equal. Zero means "not set".
std::string exact_size(Bytes size) {
  if (size.count == 0) return "";
  if (size.count % gib(1).count == 0) return std::to_string(size.count / gib(1).count) + " GiB";
  if (size.count % mib(1).count == 0) return std::to_string(size.count / mib(1).count) + " MiB";
  return std::to_string(size.count) + " B";
}

void add_ssh_settings(const Config& config, Settings& all) {
  // Keys of one type begin alike, so only their ends are shown.
  const auto add_key = [&all](const std::string& name, const std::string& key) {
    constexpr std::size_t kShownBytes = 16;
    if (!key.empty()) all[name] = {ApplyBy::Online, "..." + last_bytes(key, kShownBytes)};
  };
  for (const auto& [address, key] : config.host_keys) add_key("host_keys." + address, key);
  const auto& jump = config.jump_host;
  if (!jump) return;
  all["ssh.jump_host"] = {ApplyBy::Online,
                          jump->user + "@" + jump->address + ":" + std::to_string(jump->port)};
  if (!jump->key.empty()) all["ssh.jump_host.key"] = {ApplyBy::Online, jump->key};
  add_key("ssh.jump_host.host_key", jump->host_key);
}

void add_daemon_settings(const protocol::EngineSpec& engine, Settings& all) {
  for (const auto& [key, value] : engine.settings) {
    const bool online = protocol::is_reloadable_daemon_key(key);
    all["engine.settings." + key] = {online ? ApplyBy::Online : ApplyBy::RestartDocker, value};
  }
}

void add_security_settings(const SecurityConfig& security, Settings& all) {
  all["security.tls"] = {ApplyBy::StoppedCluster, security.tls ? "true" : "false"};
  all["security.consul_acls"] = {ApplyBy::StoppedCluster, security.consul_acls ? "true" : "false"};
  all["security.certificate_lifetime"] = {ApplyBy::Online,
                                          format_period(security.certificate_lifetime)};
}

Settings list_package_settings(const Config& config) {
  const protocol::PackagesSpec& packages = config.packages;
  Settings all{
      {"packages.update", {ApplyBy::NewHost, packages.update ? "true" : "false"}},
      {"packages.extra", {ApplyBy::Online, join(packages.extra, ", ")}},
      {"engine.repository", {ApplyBy::Online, packages.engine_repository}},
      {"engine.repository_key", {ApplyBy::Online, packages.engine_repository_key}},
      {"http_proxy.url", {ApplyBy::RestartDocker, config.http_proxy.url.reveal(), /*secret=*/true}},
      {"http_proxy.no_proxy", {ApplyBy::RestartDocker, join(config.http_proxy.no_proxy, ", ")}}};
  std::erase_if(all, [](const auto& entry) { return entry.second.value->empty(); });
  for (const auto& [system, version] : packages.engine_versions) {
    const std::string key = system.empty() ? "engine.version" : "engine.version." + system;
    all[key] = {ApplyBy::ReplaceDocker, version};
  }
  return all;
}

/// An empty value counts as not set.
struct SettingAdder {
  Settings& all;
  void operator()(const char* key, ApplyBy apply, std::string_view value,
                  bool secret = false) const {
    if (!value.empty()) all[key] = {apply, std::string(value), secret};
  }
};

void add_database_settings(const Config& config, const protocol::ServerSettings& server,
                           Settings& all) {
  const SettingAdder add{all};
  const auto& galera = config.galera;
  add("galera.version", ApplyBy::Upgrade, server.series);
  add("galera.image", ApplyBy::RestartMariaDb, server.image);
  add("galera.client.port", ApplyBy::RestartMariaDb, std::to_string(galera.client_port));
  add("galera.buffer_pool", ApplyBy::RestartMariaDb, exact_size(galera.buffer_pool));
  add("galera.gcache", ApplyBy::RestartMariaDb, exact_size(galera.gcache));
  add("galera.cluster_name", ApplyBy::StoppedCluster, galera.cluster_name);
  add("galera.sentinel", ApplyBy::Online, galera.sentinel ? "true" : "false");
  add("galera.fast_failover", ApplyBy::Online, galera.fast_failover ? "true" : "false");
  for (const std::string& option : galera.settings) {
    const std::size_t equals = option.find('=');
    const std::string value = equals == std::string::npos ? "ON" : option.substr(equals + 1);
    // Some options, such as plugin_load_add, can be repeated.
    Setting& setting = all["galera.settings." + option.substr(0, equals)];
    setting = {ApplyBy::RestartMariaDb, setting.value ? *setting.value + ", " + value : value,
               setting.secret || options::may_be_secret(option)};
  }

  const auto& client = config.client;
  add("client.publish", galera.publish ? ApplyBy::RestartMariaDb : ApplyBy::ClosePorts,
      galera.publish ? "true" : "false");
  add("client.image", ApplyBy::RestartProxy, client.image);
  add("client.writer_port", ApplyBy::RestartProxy, std::to_string(client.writer_port));
  add("client.reader_port", ApplyBy::RestartProxy, std::to_string(client.reader_port));
  add("client.docker_bridge", ApplyBy::RestartProxy, client.bridge_address);
  add("client.virtual_ip", ApplyBy::RestartProxy, client.virtual_ip);
  if (const auto& allowed = config.allowed_clients)
    add("client.allow", ApplyBy::Online, allowed->empty() ? "[]" : join(*allowed, ", "));
  add("client.drain_timeout", ApplyBy::Online,
      std::to_string(client.drain_timeout.count() / 1000) + "s");
  add("client.transaction_timeout", ApplyBy::Online,
      std::to_string(client.transaction_timeout.count() / 1000) + "s");
  add("client.handover", ApplyBy::RestartProxy, client.exclusive_handover ? "exclusive" : "");
  add("client.tls.names", ApplyBy::Online, join(config.client_tls.names, ", "));
}

void add_auto_replace_settings(const AutoReplaceConfig& replace, Settings& all) {
  if (!replace.enabled()) return;
  const SettingAdder add{all};
  std::vector<std::string> spares;
  for (const SpareHost& spare : replace.spares) spares.push_back(spare.address);
  add("auto_replace.after", ApplyBy::Online, format_period(replace.after));
  add("auto_replace.per_day", ApplyBy::Online, std::to_string(replace.per_day));
  add("auto_replace.max_price", ApplyBy::Online, replace.max_price.text);
  add("auto_replace.spares", ApplyBy::Online, join(spares, ", "));
}

/// A node that is added or removed has a line of its own in the plan.
void add_zones(const Config& config, const Config& other, Settings& all) {
  for (const NodeConfig& node : config.nodes) {
    if (!node.zone.empty() && std::ranges::count(other.nodes, node.name, &NodeConfig::name) > 0)
      all["nodes." + node.name.value + ".zone"] = {ApplyBy::RestartMariaDb, node.zone};
  }
}

/// Returns the settings by their key in skep.yaml. A new key needs a line here.
Settings list_settings(const Config& config, const protocol::ServerSettings& server) {
  Settings all = list_package_settings(config);
  add_database_settings(config, server, all);
  const SettingAdder add{all};
  add("consul.image", ApplyBy::RestartConsul, config.consul.image);
  add("consul.recursors", ApplyBy::RestartConsul, join(config.consul.recursors, ", "));
  add("consul.servers", ApplyBy::ChangeRoles, std::to_string(config.max_servers));
  add("consul.register_containers", ApplyBy::Online,
      config.consul.register_containers ? "true" : "false");
  add("consul.datacenter", ApplyBy::StoppedCluster, config.consul.datacenter);

  const auto& engine = config.engine;
  add("engine.log_max_size", ApplyBy::RestartDocker, engine.log_max_size);
  add("engine.log_max_file", ApplyBy::RestartDocker, std::to_string(engine.log_max_file));
  add("engine.labels", ApplyBy::Online, join(engine.labels, ", "));
  add("engine.insecure_registries", ApplyBy::Online, join(engine.insecure_registries, ", "));
  add_daemon_settings(engine, all);
  add_security_settings(config.security, all);
  // The upstream resolvers are also part of Docker's daemon.json.
  add("resolv.upstream", ApplyBy::RestartDocker, join(config.resolv.upstream, ", "));
  add("resolv.search", ApplyBy::Online, join(config.resolv.search, ", "));
  add("network.firewall", ApplyBy::Online, config.firewall ? "true" : "false");
  add("network.subnet", ApplyBy::StoppedCluster, config.overlay_subnet);
  add("network.mtu", ApplyBy::StoppedCluster, config.mtu == 0 ? "" : std::to_string(config.mtu));
  add("network.probe_image", ApplyBy::RestartProbe, config.probe_image);

  const auto& disk = config.disk;
  add("engine.storage_driver", ApplyBy::EmptyDocker, protocol::to_string(disk.storage_driver));
  add("disks.layout", ApplyBy::NewDisk, protocol::to_string(disk.layout));
  add("disks.file_system", ApplyBy::NewDisk, protocol::to_string(disk.file_system));
  add("disks.docker", ApplyBy::NewSpace,
      disk.docker.count == 0 ? std::to_string(disk.docker_percent) + "%" : exact_size(disk.docker));
  add("disks.mysql", ApplyBy::NewSpace, exact_size(disk.mysql));
  add("disks.erase_random", ApplyBy::NewDisk, disk.erase_random ? "true" : "false");
  add("disks.autodefrag", ApplyBy::NextMount, disk.autodefrag ? "true" : "false");
  add("disks.data_path", ApplyBy::RestartMariaDb, disk.mysql_path);

  for (const auto& [host, account] : config.registries)
    all["registries." + host + ".user"] = {ApplyBy::Online, account.user};
  add_ssh_settings(config, all);
  for (const auto& [key, value] : list_backup_settings(config.backup))
    all[key] = {ApplyBy::Online, value};
  add("motd", ApplyBy::Online, join(config.motd, "\\n"));
  add("swarm", ApplyBy::Rebuild, to_string(config.swarm));
  add("slow_member", ApplyBy::Online, protocol::to_string(config.slow_member));
  add("drift", ApplyBy::Online, config.report_drift ? "report" : "repair");
  add("recover", ApplyBy::Online, config.recover == RecoveryMode::Automatic ? "auto" : "ask");
  add("console.listen", ApplyBy::Online, config.console.listen);
  add("console.certificate", ApplyBy::Online, config.console.certificate_file);
  add("console.key", ApplyBy::Online, config.console.key_file);
  add_auto_replace_settings(config.auto_replace, all);
  add("watch.standby", ApplyBy::Online, config.watch.standby ? "true" : "false");
  add("watch.metrics", ApplyBy::Online, config.watch.metrics);
  const Duration verify_data = config.watch.verify_data;
  add("watch.verify_data", ApplyBy::Online,
      verify_data == Duration{0} ? "off" : "every " + format_period(verify_data));
  add("watch.webhook", ApplyBy::Online, config.watch.webhook, /*secret=*/true);
  add("watch.slack", ApplyBy::Online, config.watch.slack, /*secret=*/true);
  add("watch.alertmanager", ApplyBy::Online, config.watch.alertmanager, /*secret=*/true);
  add("watch.heartbeat", ApplyBy::Online, config.watch.heartbeat, /*secret=*/true);
  add("watch.command", ApplyBy::Online, join(config.watch.command, " "), /*secret=*/true);
  return all;
}

/// Completes `line` with the effect that applying it has on the `serving` nodes.
PlanLine with_consequence(PlanLine line, ApplyBy apply, const std::vector<std::string>& serving) {
  const auto note = [&](const char* consequence) {
    line.consequence = consequence;
    return line;
  };
  const auto restart = [&](const std::string& service) {
    line.disruptive = !serving.empty();
    const char* kind = serving.size() == 1 ? "restart of " : "rolling restart of ";
    line.consequence = serving.empty() ? "applied as the nodes come up"
                                       : kind + service + ": " + join(serving, ", ");
  };
  switch (apply) {
    case ApplyBy::Online:
      return note("applied online");
    case ApplyBy::RestartMariaDb:
      restart("MariaDB");
      break;
    case ApplyBy::RestartConsul:
      restart("Consul");
      break;
    case ApplyBy::RestartDocker:
      restart("Docker and MariaDB");
      break;
    case ApplyBy::RestartProbe:
      restart("the network probe");
      break;
    case ApplyBy::RestartProxy:
      restart("the proxy");
      break;
    case ApplyBy::ChangeRoles:
      line.disruptive = !serving.empty();
      return note("Consul restarts where the role changes, and with classic managers also Docker");
    case ApplyBy::NextMount:
      return note("applies from the next reboot; see `skep restart --reboot`");
    case ApplyBy::ClosePorts:
      restart("MariaDB");
      if (line.disruptive) line.consequence.insert(0, "disconnects clients outside the overlay; ");
      break;
    case ApplyBy::NewDisk:
      return note("applies only to new disks");
    case ApplyBy::EmptyDocker:
      return note("existing nodes keep theirs until `skep replace` or `skep rebuild`");
    case ApplyBy::NewSpace:
      return note("applies only to new or enlarged disks");
    case ApplyBy::NewHost:
      return note("applies only to new hosts; see `skep restart --update-packages`");
    case ApplyBy::ReplaceDocker:
      restart("Docker and MariaDB where the version differs");
      if (line.action != PlanAction::RemoveSetting) break;
      line.disruptive = false;
      return note("the nodes keep their version");
    case ApplyBy::StoppedCluster:
      line.refused = !serving.empty();
      return note("refused unless stopped with `skep down`");
    case ApplyBy::Rebuild:
      line.refused = true;
      return note("refused: needs `skep rebuild`, which stops the database");
    case ApplyBy::Upgrade:
      restart("MariaDB");
      line.consequence = "major upgrade, after a backup; " + line.consequence;
      break;
    case ApplyBy::Downgrade:
      line.refused = true;
      return note("refused: MariaDB cannot be downgraded");
  }
  return line;
}

PlanLine describe_setting_change(const std::string& key, const Setting& before,
                                 const Setting& after) {
  const auto show = [&](const Setting& setting) -> std::string {
    if (before.secret || after.secret) return "(hidden)";
    return setting.value->empty() ? "\"\"" : *setting.value;
  };
  if (!before.value) return {PlanAction::AddSetting, key, show(after)};
  if (!after.value) return {PlanAction::RemoveSetting, key, show(before)};
  return {PlanAction::ChangeSetting, key, show(before) + " -> " + show(after)};
}

/// Only a node with a manager has a client certificate, and a new certificate restarts Docker.
void add_manager_image(const Config& applied, const Config& desired, Settings& before,
                       Settings& after) {
  if (desired.swarm != protocol::SwarmKind::Classic) return;
  const bool online = applied.classic.has_managers() == desired.classic.has_managers();
  const ApplyBy apply = online ? ApplyBy::Online : ApplyBy::RestartDocker;
  before["classic.manager_image"] = {apply, applied.classic.manager_image};
  after["classic.manager_image"] = {apply, desired.classic.manager_image};
}

void refuse_fixed_options(const protocol::ServerSettings& from, const protocol::ServerSettings& to,
                          std::vector<PlanLine>& changes) {
  for (const options::FixedChange& fixed : options::fixed_changes(from.settings, to.settings)) {
    for (PlanLine& line : changes) {
      if (!line.target.ends_with(fixed.name)) continue;
      line.consequence = "refused once data exists: " + std::string(fixed.reason);
      line.disruptive = false;
      line.refused = true;
    }
  }
}

}  // namespace

void add_setting_changes(const Config& applied, const Config& desired, std::vector<PlanLine>& lines,
                         const NodeId& writer, bool has_data) {
  const auto is_keep = [](const PlanLine& line) { return line.action == PlanAction::Keep; };
  const auto keep = std::ranges::find_if(lines, is_keep);
  auto serving = split_fields(keep == lines.end() ? "" : keep->target);
  if (serving.size() > 1 && std::erase(serving, writer.value) > 0)
    serving.push_back("then " + writer.value + " (writer)");

  const protocol::ServerSettings from = configured_settings(applied, "");
  const protocol::ServerSettings to = configured_settings(desired, from.series);
  Settings before = list_settings(applied, from);
  Settings after = list_settings(desired, to);
  add_manager_image(applied, desired, before, after);
  add_zones(applied, desired, before);
  add_zones(desired, applied, after);
  for (const auto& [key, setting] : before) after.try_emplace(key, Setting{setting.apply, {}});
  if (protocol::is_older_series(to.series, from.series))
    after["galera.version"].apply = has_data ? ApplyBy::Downgrade : ApplyBy::RestartMariaDb;
  if (server_count(desired.nodes.size(), applied.max_servers) ==
      server_count(desired.nodes.size(), desired.max_servers))
    after["consul.servers"].apply = ApplyBy::Online;
  // The default image follows from the version.
  if (from.series != to.series && desired.galera.image.empty()) after.erase("galera.image");
  // Options are rolled out together, so one that needs a restart takes the others with it.
  const bool online = !serving.empty() && !protocol::needs_restart(from, before_upgrade(from, to));
  const ApplyBy options = online ? ApplyBy::Online : ApplyBy::RestartMariaDb;
  for (auto& [key, setting] : after) {
    if (key.starts_with("galera.settings.")) setting.apply = options;
    if (key == "backup.binlog.enabled" && from.settings != to.settings) setting.apply = options;
  }

  std::vector<PlanLine> changes;
  for (const auto& [key, setting] : after) {
    if (before[key].value == setting.value) continue;
    changes.push_back(with_consequence(describe_setting_change(key, before[key], setting),
                                       setting.apply, serving));
  }
  // Reordering the options changes MariaDB's configuration file too.
  if (applied.galera.settings != desired.galera.settings &&
      std::ranges::is_permutation(applied.galera.settings, desired.galera.settings)) {
    changes.push_back(with_consequence({PlanAction::ChangeSetting, "galera.settings", "reordered"},
                                       options, serving));
  }
  if (has_data) refuse_fixed_options(from, to, changes);
  std::ranges::sort(changes, {}, &PlanLine::target);
  if (std::ranges::any_of(changes, &PlanLine::disruptive)) std::erase_if(lines, is_keep);
  lines.insert(lines.end(), changes.begin(), changes.end());
}

}  // namespace skep::coordinator
