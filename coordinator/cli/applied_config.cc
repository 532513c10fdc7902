#include "coordinator/cli/applied_config.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>

#include "common/files.h"
#include "common/reason.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/setting_changes.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Readable by the group skep, whose members compare it with skep.yaml in `skep plan`.
constexpr std::uint32_t kAppliedConfigMode = 0640;

}  // namespace

std::variant<std::unique_ptr<ClusterContext>, int> load_applied_context(
    const Invocation& invocation) {
  std::error_code ec;
  const std::string found = invocation.config.empty() ? find_config(".") : invocation.config;
  const fs::path directory = fs::absolute(found, ec).lexically_normal().parent_path();
  auto context = std::make_unique<ClusterContext>();
  context->file = found;
  context->state_dir = (directory / ".skep").string();
  const auto text = read_file(applied_config_path(*context), Bytes{kMaxConfigSize.count + 1});
  if (found.empty() || !text || !*text) return load_context(invocation);
  ParsedConfig parsed = parse_config(context->file, **text);
  // Another version of Skep may have accepted keys that this one rejects.
  if (!parsed.errors.empty()) return load_context(invocation);
  context->config = std::move(parsed.config);
  context->text = **text;
  resolve_paths(context->config, directory);
  return context;
}

Result<void> save_applied_config(const ClusterContext& context) {
  return replace_file(applied_config_path(context), context.text, kAppliedConfigMode);
}

bool is_applied(const ClusterContext& context) {
  const auto text = read_file(applied_config_path(context), kMaxConfigSize);
  return text && *text == context.text;
}

bool can_read_applied_config(const ClusterContext& context) {
  return ::access(applied_config_path(context).c_str(), R_OK) == 0 || errno != EACCES;
}

Config applied_config(const ClusterContext& context) {
  const auto text = read_file(applied_config_path(context), Bytes{kMaxConfigSize.count + 1});
  if (!text || !*text) return context.config;
  ParsedConfig parsed = parse_config(context.file, **text);
  // Another version of Skep may have accepted keys that this one rejects.
  if (!parsed.errors.empty()) return context.config;
  resolve_paths(parsed.config, fs::path(context.state_dir).parent_path());
  return std::move(parsed.config);
}

Result<void> check_config_change(const ClusterContext& context, const Ledger& ledger) {
  // open_ledger() checks this too, but the service opened its ledger before the file was edited.
  if (auto same = check_cluster_name(ledger, context.config.cluster); !same) return same;
  const Config before = applied_config(context);
  const Config& after = context.config;
  // The state UUID survives `down`, and is cleared only when the data is deleted.
  const bool has_data = ledger.has(fact::kStateUuid);
  const std::string data_series = mariadb_series(before.galera.image);
  const std::string image_series = mariadb_series(after.galera.image);
  if (has_data && !data_series.empty() && !image_series.empty() && data_series != image_series) {
    return Error{
        Code::Refused,
        context.file + ": cannot change galera.image from MariaDB " + data_series + " to " +
            image_series,
        Reason::UpgradeNotSupported,
        {.cause = "Skep does not run mariadb-upgrade. Nothing was changed.",
         .fix = {"Restore the old image, or dump the data and load it into a new cluster."}}};
  }
  if (ledger.get(fact::kDown) == DownState::Done) return {};
  // A setting is fixed only once it is in use, so a subnet that Docker rejected can be corrected.
  struct FixedSetting {
    bool in_use;
    std::string key, old_value, new_value;
  };
  const std::array<FixedSetting, 3> fixed{{{ledger.has(fact::kBootstrapGate), "galera.cluster_name",
                                            before.galera.cluster_name, after.galera.cluster_name},
                                           {ledger.has(fact::kQuorateGate), "consul.datacenter",
                                            before.consul.datacenter, after.consul.datacenter},
                                           {ledger.has(fact::kNetworkId), "network.subnet",
                                            before.overlay_subnet, after.overlay_subnet}}};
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
