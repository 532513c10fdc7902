#include "coordinator/cluster/applied_config.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <optional>

#include "common/files.h"
#include "common/reasons/commands.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/host_list.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/security/security_settings.h"
#include "coordinator/policy/swarm/swarm.h"
#include "coordinator/providers/registry.h"
#include "coordinator/version.h"
#include "protocol/options/rules.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Readable by the group skep, whose members compare it with skep.yaml in `skep plan`.
constexpr std::uint32_t kAppliedConfigMode = 0640;

std::string machine_settings_path(const ClusterContext& context) {
  return context.state_dir + "/machines.yaml";
}

std::string applied_version_path(const ClusterContext& context) {
  return context.state_dir + "/applied.version";
}

/// Earlier releases lacked some settings. Until `skep up` applies their defaults, they have the
/// values that describe what that release did, and `skep plan` shows the difference.
void keep_behavior_of_applied_version(const ClusterContext& context, Config& applied) {
  const auto file = read_file(applied_version_path(context));
  if (!file) return;
  const std::string version = file->value_or("1.0.0");  // That one did not record it.
  if (version == kVersion) return;
  const bool is_1_0 = version.starts_with("1.0.");
  if (is_1_0 || version.starts_with("1.1.")) applied.backup.replay = false;
  if (!is_1_0) return;
  applied.slow_member = SlowMemberPolicy::Report;
  applied.watch.verify_data = Duration{0};
  applied.client.transaction_timeout = Duration{0};
}

/// Returns nullopt if the copy of skep.yaml at `path` is missing, unreadable or invalid.
std::optional<Config> read_config_copy(const ClusterContext& context, const std::string& path) {
  const auto text = read_file(path, Bytes{kMaxConfigSize.count + 1});
  if (!text || !*text) return std::nullopt;
  ParsedConfig parsed = parse_config(context.file, **text);
  // Another version of Skep may have accepted keys that this one rejects.
  if (!parsed.errors.empty()) return std::nullopt;
  resolve_paths(parsed.config, fs::path(context.state_dir).parent_path());
  return std::move(parsed.config);
}

/// Returns the host list in the copy of skep.yaml at `path`, or "".
std::string read_host_list_copy(const std::string& path) {
  const auto text = read_file(path, kMaxConfigSize);
  return text && *text ? config::split_config_text(**text).host_list : "";
}

Result<void> check_fixed_options(const ClusterContext& context, const Ledger& ledger) {
  if (!ledger.has(fact::kStateUuid) || !ledger.has(fact::kServerSettings)) return {};
  const auto changes = options::fixed_changes(ledger.get(fact::kServerSettings).settings,
                                              context.config.galera.settings);
  if (changes.empty()) return {};
  const auto& [name, from, to, reason] = changes.front();
  return Error{
      Code::Refused,
      "cannot change " + name + " from " + from + " to " + to +
          " once data exists: " + std::string(reason),
      Reason::ImmutableSetting,
      {.fix = {"Undo the change, or `skep import` a dump into a new cluster that has it."}}};
}

}  // namespace

Result<ClusterContext> load_applied_context(const std::string& config, ConfigFindings* findings) {
  std::error_code ec;
  const std::string found = config.empty() ? find_config(".") : config;
  const fs::path directory = fs::absolute(found, ec).lexically_normal().parent_path();
  ClusterContext context;
  context.file = found;
  context.state_dir = (directory / ".skep").string();
  const auto text = read_file(applied_config_path(context), Bytes{kMaxConfigSize.count + 1});
  if (found.empty() || !text || !*text) return load_context(config, findings);
  ParsedConfig parsed = parse_config(context.file, **text);
  // Another version of Skep may have accepted keys that this one rejects.
  if (!parsed.errors.empty()) return load_context(config, findings);
  context.config = std::move(parsed.config);
  context.text = **text;
  resolve_paths(context.config, directory);
  keep_behavior_of_applied_version(context, context.config);
  context.roster = read_roster(context);
  return context;
}

Result<void> save_applied_config(const ClusterContext& context) {
  if (!is_applied(context)) {
    RETURN_IF_ERROR(replace_file(applied_config_path(context), context.text, kAppliedConfigMode));
  }
  RETURN_IF_ERROR(replace_file(applied_version_path(context), kVersion, kAppliedConfigMode));
  return remove_file(machine_settings_path(context));
}

bool is_applied(const ClusterContext& context) {
  const auto text = read_file(applied_config_path(context), kMaxConfigSize);
  return text && *text == context.text;
}

bool can_read_applied_config(const ClusterContext& context) {
  return ::access(applied_config_path(context).c_str(), R_OK) == 0 || errno != EACCES;
}

Config applied_config(const ClusterContext& context) {
  auto applied = read_config_copy(context, applied_config_path(context));
  if (!applied) return context.config;
  keep_behavior_of_applied_version(context, *applied);
  return *std::move(applied);
}

std::string applied_host_list(const ClusterContext& context) {
  return config::with_host_keys_of(read_host_list_copy(applied_config_path(context)),
                                   read_host_list_copy(machine_settings_path(context)));
}

Result<void> save_machine_settings(const ClusterContext& context) {
  return replace_file(machine_settings_path(context), context.text, kAppliedConfigMode);
}

Config operating_config(const ClusterContext& context) {
  Config config = applied_config(context);
  const auto machines = read_config_copy(context, machine_settings_path(context));
  if (!machines || machines->provider != config.provider) return config;
  config.provider_settings = machines->provider_settings;
  config.jump_host = machines->jump_host;
  for (const auto& [address, key] : machines->host_keys) config.host_keys[address] = key;
  for (NodeConfig& node : config.nodes) {
    const auto found = std::ranges::find(machines->nodes, node.name, &NodeConfig::name);
    if (found != machines->nodes.end()) node.provider_settings = found->provider_settings;
  }
  return config;
}

Config teardown_config(const ClusterContext& context) {
  const Config& current = context.config;
  Config config = operating_config(context);
  if (config.provider != current.provider) return current;
  config.nodes = current.nodes;
  config.provider_settings = current.provider_settings;
  config.jump_host = current.jump_host;
  config.host_keys = current.host_keys;
  return config;
}

Result<void> check_config_change(const ClusterContext& context, const Ledger& ledger,
                                 bool rebuilds) {
  // open_ledger() checks this too, but the service opened its ledger before the file was edited.
  RETURN_IF_ERROR(check_cluster_name(ledger, context.config.cluster));
  RETURN_IF_ERROR(check_fixed_options(context, ledger));
  if (const auto& paired = ledger.facts().get(fact::kPairedSites); !paired.empty()) {
    const bool is_promotable = std::ranges::any_of(paired, &Pairing::promotable);
    RETURN_IF_ERROR(check_site_settings(context.config, is_promotable));
  }
  if (!rebuilds && !ledger.has(fact::kErasure)) {
    RETURN_IF_ERROR(check_swarm_kind_unchanged(context.config, ledger.facts()));
  }
  const Config before = applied_config(context);
  const Config& after = context.config;
  if (ledger.get(fact::kDown) == DownState::Done) return {};
  // A setting is fixed only once it is in use, so a subnet that Docker rejected can be corrected.
  struct FixedSetting {
    bool in_use;
    std::string key, old_value, new_value;
  };
  const auto mtu = [](const Config& config) {
    return config.mtu == 0 ? "automatic" : std::to_string(config.mtu);
  };
  const SecurityConfig security = effective_security(after.security, ledger.facts());
  const auto flag = [](bool value) { return value ? "true" : "false"; };
  const std::array<FixedSetting, 6> fixed{
      {{ledger.has(fact::kBootstrapGate), "galera.cluster_name", before.galera.cluster_name,
        after.galera.cluster_name},
       {ledger.has(fact::kQuorateGate), "consul.datacenter", before.consul.datacenter,
        after.consul.datacenter},
       {true, "security.tls", flag(security.tls), flag(after.security.tls)},
       {true, "security.consul_acls", flag(security.consul_acls), flag(after.security.consul_acls)},
       {ledger.has(fact::kNetworkId), "network.subnet", before.overlay_subnet,
        after.overlay_subnet},
       {ledger.has(fact::kNetworkId), "network.mtu", mtu(before), mtu(after)}}};
  for (const auto& [in_use, key, old_value, new_value] : fixed) {
    if (old_value == new_value || !in_use) continue;
    return Error{Code::Refused,
                 context.file + ": cannot change " + key + " from " + old_value + " to " +
                     new_value + " while the cluster is up",
                 Reason::ImmutableSetting,
                 {.fix = {"Restore the old value, or run `skep down` first."}}};
  }
  return {};
}

}  // namespace skep::coordinator
