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

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Readable by the group skep, whose members compare it with skep.yaml in `skep plan`.
constexpr std::uint32_t kAppliedConfigMode = 0640;

/// "r:5000/skep/mariadb:10.11-2" -> "10.11"; empty: its tag names none.
std::string release_series(const std::string& image) {
  constexpr std::string_view kDigits = "0123456789";
  const std::size_t colon = image.find(':', image.rfind('/') + 1);
  if (colon == std::string::npos) return "";
  const std::string tag = image.substr(colon + 1);
  const std::size_t dot = tag.find('.');
  if (dot == 0 || dot == std::string::npos || tag.find_first_not_of(kDigits) != dot) return "";
  return tag.substr(0, tag.find_first_not_of(kDigits, dot + 1));
}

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
  if (!parsed.errors.empty())
    return load_context(invocation);  // written by a build that knew other keys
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
  // Written by a build that knew other keys: what the operator has now is the best there is.
  if (!parsed.errors.empty()) return context.config;
  resolve_paths(parsed.config, fs::path(context.state_dir).parent_path());
  return std::move(parsed.config);
}

Result<void> check_config_change(const ClusterContext& context, const Ledger& ledger) {
  // A service has had its ledger open since before the YAML was edited.
  if (auto same = check_cluster_name(ledger, context.config.cluster); !same) return same;
  const Config before = applied_config(context);
  const Config& after = context.config;
  // Data outlive a `down`; the history ends with them.
  const bool has_data = ledger.has(fact::kStateUuid);
  const std::string data_series = release_series(before.galera.image);
  const std::string image_series = release_series(after.galera.image);
  if (has_data && !data_series.empty() && !image_series.empty() && data_series != image_series) {
    return Error{Code::Refused,
                 context.file + ": galera.image is of MariaDB " + image_series +
                     ", and the data are of " + data_series +
                     "; nothing was changed. Skep does not run mariadb-upgrade: dump, a new "
                     "cluster, restore",
                 Reason::UpgradeNotSupported};
  }
  if (ledger.get(fact::kDown) == DownState::Done) return {};
  // Each from the fact on by which it stands: a subnet that hosts refuse can still be another.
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
                 context.file + ": " + key + " is " + old_value +
                     " for as long as the cluster stands, and not " + new_value +
                     "; nothing was changed. Write that again, or `skep down` first",
                 Reason::ImmutableSetting};
  }
  return {};
}

}  // namespace skep::coordinator
