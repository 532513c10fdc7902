#include "coordinator/config/config.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/config/host_list.h"
#include "coordinator/config/host_name.h"
#include "coordinator/config/insert_hosts.h"
#include "coordinator/config/provider_schema.h"
#include "coordinator/config/readers.h"
#include "coordinator/config/section.h"
#include "coordinator/config/tree.h"

namespace skep::coordinator {
namespace {

using config::Diagnostics;
using config::Location;
using config::Section;
using config::Subnets;
using config::Tree;

/// The name has to fit into disk labels and volume group metadata.
constexpr std::size_t kMaxClusterNameLength = 32;
/// The banner is part of every spec.
constexpr Bytes kMaxMotdSize = kib(4);

void read_cluster(Diagnostics& errors, Section& top, Config& config) {
  const Tree* cluster = top.find("cluster");
  if (cluster == nullptr) {
    errors.add(Location{}, "cluster", "missing; give the cluster a name, as in `cluster: vega`");
    return;
  }
  if (!top.read_scalar(*cluster, "cluster", config.cluster)) return;
  if (config::is_host_name(config.cluster) && config.cluster.size() <= kMaxClusterNameLength)
    return;
  const std::string suggestion =
      config::suggest_host_name(config.cluster.substr(0, kMaxClusterNameLength));
  errors.add(cluster->location, "cluster",
             "\"" + config.cluster +
                 "\" is not a valid name (up to 32 lower-case letters, digits and hyphens)" +
                 (suggestion.empty() ? "" : "; try " + suggestion));
}

void read_motd(Section& top, Config& config) {
  const Tree* value = top.find("motd");
  if (value == nullptr) return;
  const auto is_control = [](unsigned char c) { return c != '\n' && (c < 0x20 || c == 0x7f); };
  if (value->kind != Tree::Kind::Scalar || value->text.size() > kMaxMotdSize.count ||
      std::ranges::any_of(value->text, is_control)) {
    top.add_error(*value, "motd",
                  "expected up to " + format_bytes(kMaxMotdSize) +
                      " of text without tabs or other control characters");
    return;
  }
  config.motd = split_lines(value->text);
}

void read_replica_of(Section& top, Config& config) {
  const Tree* value = top.find("replica_of");
  if (value == nullptr) return;
  Section section = top.section("replica_of");
  section.read_declared(config::replica_of_settings(config));
  if (value->kind == Tree::Kind::Map && section.find("pairing_file") == nullptr)
    section.add_error(*value, "pairing_file", "missing; `skep replica add` writes that file");
  section.report_unknown_keys();
}

void fill_defaults(Config& config) {
  if (config.galera.cluster_name.empty()) config.galera.cluster_name = config.cluster;
  for (NodeConfig& node : config.nodes) {
    if (node.private_address.empty()) node.private_address = node.address;
  }
}

/// Selects the provider and reads its section. Other providers' sections are checked, but not used.
const config::ProviderSchema& read_provider(
    Section& top, std::span<const config::ProviderSchema* const> providers, Config& config,
    Subnets& subnets) {
  std::vector<std::string> names;
  for (const auto* provider : providers) names.push_back(provider->name());
  const config::ProviderSchema* selected = providers.front();
  top.read_choice("provider", names, [&](std::size_t n) { selected = providers[n]; });
  config.provider = selected->name();
  config.capabilities = selected->capabilities();
  for (const auto* provider : providers) {
    Config unused;
    provider->read_section(top, provider == selected ? config : unused, subnets);
  }
  if (const Tree* source = top.find("hosts_from"); source && config.capabilities.manages_machines)
    top.add_error(*source, "hosts_from", "applies only to existing hosts (`provider: hosts`)");
  return *selected;
}

}  // namespace

ParsedConfig config::parse(const std::string& path, const std::string& text,
                           std::span<const ProviderSchema* const> providers,
                           const options::FileSource& files) {
  ParsedConfig parsed;
  Config& config = parsed.config;
  config = default_config();
  config.path = path;
  Diagnostics errors;
  Diagnostics warnings;
  const ConfigText parts = split_config_text(text);
  config::ParsedTree yaml = config::parse_tree(parts.written);
  for (const config::SyntaxError& error : yaml.errors)
    errors.add(error.location, "", error.message);
  if (!yaml.errors.empty()) {  // Stop here, or every unparsed key would be reported as missing.
    parsed.errors = errors.sorted();
    return parsed;
  }

  Subnets subnets;
  Section top(errors, yaml.tree, "");
  read_cluster(errors, top, config);
  top.read_declared(general_settings(config));
  config.states_single_writer = top.find("single_writer") != nullptr;
  const ProviderSchema& provider = read_provider(top, providers, config, subnets);
  read_motd(top, config);
  const HostsFrom* source = find_hosts_from(config);
  if (source != nullptr) insert_hosts(errors, *source, parts.host_list, yaml.tree);
  const Tree* nodes = top.find("nodes");
  // A file with `hosts_from` has no nodes until its host list is known. The rest is still checked.
  if (nodes != nullptr || top.find("hosts_from") == nullptr)
    config::read_nodes(errors, nodes, provider, config);
  config::read_host_keys(top, config);
  config::read_ssh(top.section("ssh"), config);
  config::read_security(top.section("security"), config);
  config::read_network(top.section("network"), config, subnets);
  config::read_disks(top.section("disks"), provider, config);
  config::read_packages(top.section("packages"), config);
  config::read_http_proxy(top.section("http_proxy"), config);
  config::read_resolv(top.section("resolv"), config);
  config::read_engine(top.section("engine"), provider, config);
  config::read_consul(top.section("consul"), config);
  config::read_backup(top, config);
  read_replica_of(top, config);
  config::read_galera(top.section("galera"), warnings, files, config);
  config::read_client(top.section("client"), warnings, config);
  config::read_accounts(top, config);
  config::read_registries(top, config);
  config::read_classic(top.section("classic"), config);
  config::read_watch(top.section("watch"), config);
  config::read_auto_replace(top, warnings, config);
  config::read_console(top.section("console"), config);
  top.report_unknown_keys();
  config::check_nodes(errors, warnings, nodes, config);
  provider.finish(errors, config, subnets);
  config::check_subnets(errors, config, subnets);

  fill_defaults(config);
  if (nodes != nullptr) config::check_images(errors, warnings, *nodes, config);
  parsed.errors = errors.sorted();
  parsed.warnings = warnings.sorted();
  if (source != nullptr) {
    name_host_source(*source, nodes, parsed.errors);
    name_host_source(*source, nodes, parsed.warnings);
  }
  return parsed;
}

}  // namespace skep::coordinator
