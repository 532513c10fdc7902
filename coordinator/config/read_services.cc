// Reads the sections that apply to every node: security, disks, resolv, engine, consul and galera.

#include <algorithm>
#include <string_view>

#include "common/strings.h"
#include "coordinator/config/host_name.h"
#include "coordinator/config/provider_schema.h"
#include "coordinator/config/readers.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::config {
namespace {

void read_version(Section& section, protocol::GaleraSpec& galera) {
  const Tree* value = section.find("version");
  std::string& series = galera.series;
  if (value == nullptr || !section.read_scalar(*value, section.full_key("version"), series)) return;
  const std::string tagged = protocol::series_of_image(galera.image);
  if (series.empty() || protocol::series_of_version(series) != series) {
    section.add_error(*value, "version",
                      "\"" + series + "\" is not a release series such as 10.11 or 11.8");
  } else if (!tagged.empty() && tagged != series) {
    section.add_error(*value, "version", "galera.image has MariaDB " + tagged + "; change both");
  }
}

void read_addresses(Section& section, const std::string& key, std::vector<std::string>& out) {
  read_validated_list(
      section, key, out, [](const std::string& text) { return parse_ipv4(text).has_value(); },
      "is not an IPv4 address such as 10.0.80.11");
}

void read_docker_share(Section& section, protocol::DiskSpec& disk) {
  const Tree* value = section.find("docker");
  std::string text;
  if (value == nullptr || !section.read_scalar(*value, section.full_key("docker"), text)) return;
  if (!text.ends_with('%')) {
    const auto bytes = parse_bytes(text);
    if (bytes) {
      disk.docker = *bytes;
    } else {
      section.add_error(*value, "docker",
                        bytes.error().message + " (a percentage such as 60% also works)");
    }
    return;
  }
  const unsigned percent = parse_integer<unsigned>(text.substr(0, text.size() - 1)).value_or(0);
  if (percent < 10 || percent > 90) {
    section.add_error(*value, "docker", "\"" + text + "\" is not a percentage between 10% and 90%");
    return;
  }
  disk.docker_percent = static_cast<std::uint8_t>(percent);
}

/// Docker's Enterprise Linux packages lack btrfs support. The agent would detect that too, but only
/// after the guests were paid for.
void check_file_system(Section& section, const std::string& el_os,
                       protocol::FileSystem file_system) {
  if (el_os.empty() || file_system != protocol::FileSystem::Btrfs) return;
  section.add_error(*section.find("file_system"), "file_system",
                    "Docker does not support btrfs on " + el_os + "; use xfs");
}

/// In layout `plain`, the option would also apply to MariaDB's files, which btrfs advises against.
void check_autodefrag(Section& section, const protocol::DiskSpec& disk) {
  const bool separate_btrfs =
      disk.layout == protocol::Layout::Lvm && disk.file_system == protocol::FileSystem::Btrfs;
  if (!disk.autodefrag || separate_btrfs) return;
  section.add_error(*section.find("autodefrag"), "autodefrag",
                    "needs `layout: lvm` and `file_system: btrfs`");
}

void read_server_limit(Section& consul, Config& config) {
  const Tree* value = consul.find("servers");
  if (value == nullptr) return;
  if (value->text == "3" || value->text == "5") {
    config.max_servers = *parse_integer<std::size_t>(value->text);
  } else {
    consul.add_error(*value, "servers",
                     "must be 3 or 5, which tolerate one or two failures; a cluster with fewer "
                     "nodes has fewer servers");
  }
}

void read_path(Section& section, const std::string& key, std::string& out) {
  const Tree* value = section.find(key);
  std::string text;
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), text)) return;
  const bool valid = text.size() > 1 && text.starts_with('/') && !text.ends_with('/') &&
                     text.find("..") == std::string::npos &&
                     text.find_first_of(" \t'\"\\$:") == std::string::npos;
  if (valid) {
    out = text;
  } else {
    section.add_error(*value, key,
                      "\"" + text + "\" is not a plain absolute path such as /opt/mysql");
  }
}

}  // namespace

void read_validated_list(Section& section, const std::string& key, std::vector<std::string>& out,
                         bool (*is_valid)(const std::string&), const std::string& complaint) {
  section.read_strings(key, out);
  const Tree* value = nullptr;
  std::erase_if(out, [&](const std::string& text) {
    if (is_valid(text)) return false;
    if (value == nullptr) value = section.find(key);
    const auto item =
        std::ranges::find_if(value->items, [&](const Tree& tree) { return tree.text == text; });
    section.add_error(item == value->items.end() ? *value : *item, key,
                      "\"" + text + "\" " + complaint);
    return true;
  });
}

void read_security(Section section, Config& config) {
  section.read_declared(security_settings(config));
  section.report_unknown_keys();
}

void read_disks(Section section, const ProviderSchema& provider, Config& config) {
  protocol::DiskSpec& disk = config.disk;
  section.read_declared(disk_settings(config));
  check_file_system(section, provider.os_without_btrfs(config), disk.file_system);
  check_autodefrag(section, disk);
  read_encryption(section, disk);
  read_docker_share(section, disk);
  read_path(section, "data_path", disk.mysql_path);
  section.report_unknown_keys();
}

void read_resolv(Section section, Config& config) {
  section.read_declared(resolv_settings(config));
  read_addresses(section, "upstream", config.resolv.upstream);
  section.report_unknown_keys();
}

void read_engine(Section section, const ProviderSchema& provider, Config& config) {
  protocol::EngineSpec& engine = config.engine;
  section.read_declared(engine_settings(config));
  read_engine_source(section, config);
  apply_storage_driver(section, provider, config);
  const Tree* size = section.find("log_max_size");
  std::string text;
  if (size != nullptr && section.read_scalar(*size, section.full_key("log_max_size"), text)) {
    const bool digits =
        text.size() > 1 && std::ranges::all_of(text.substr(0, text.size() - 1),
                                               [](char c) { return c >= '0' && c <= '9'; });
    if (digits && std::string_view("kmg").find(text.back()) != std::string_view::npos) {
      engine.log_max_size = text;
    } else {
      section.add_error(
          *size, "log_max_size",
          "\"" + text + "\" is not a Docker log size; use a number with k, m or g, such as 10m");
    }
  }
  read_daemon_settings(section, engine);
  section.report_unknown_keys();
}

void read_consul(Section section, Config& config) {
  section.read_declared(consul_settings(config));
  const Tree* datacenter = section.find("datacenter");
  if (datacenter != nullptr &&
      section.read_scalar(*datacenter, section.full_key("datacenter"), config.consul.datacenter) &&
      !is_host_name(config.consul.datacenter)) {
    section.add_error(*datacenter, "datacenter",
                      "\"" + config.consul.datacenter +
                          "\" is not a valid name (lower-case letters, digits and hyphens)");
  }
  read_server_limit(section, config);
  read_addresses(section, "recursors", config.consul.recursors);
  section.report_unknown_keys();
}

void check_client_port(Section& client, const std::string& key, std::uint16_t port) {
  constexpr std::pair<std::uint16_t, std::string_view> kReservedPorts[] = {
      {22, "SSH"},
      {53, "Consul"},
      {2376, "Docker"},
      {2377, "Docker Swarm"},
      {3376, "Docker Swarm"},
      {7946, "Docker Swarm"},
      {8300, "Consul"},
      {8301, "Consul"},
      {8302, "Consul"},
  };
  const Tree* value = client.find(key);
  for (const auto& [number, owner] : kReservedPorts) {
    if (value == nullptr || port != number) continue;
    client.add_error(
        *value, key,
        std::to_string(number) + " is used by " + std::string(owner) + "; choose a different port");
  }
}

void read_galera(Section section, Diagnostics& warnings, const options::FileSource& files,
                 Config& config) {
  protocol::GaleraSpec& galera = config.galera;
  const Settings settings = galera_settings(config);
  section.read_declared(settings);
  read_version(section, galera);
  const Tree* name = section.find("cluster_name");
  if (name != nullptr &&
      section.read_scalar(*name, section.full_key("cluster_name"), galera.cluster_name) &&
      (galera.cluster_name.size() > 32 || suggest_host_name(galera.cluster_name).empty())) {
    section.add_error(*name, "cluster_name",
                      "not a valid name (up to 32 letters, digits and hyphens)");
  }
  Section client = section.section("client");
  client.read_declared(settings);
  check_client_port(client, "port", galera.client_port);
  client.report_unknown_keys();
  read_options(section, warnings, files, config);
  read_init_scripts(section, config);
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
