#include "coordinator/backup/seed_point.h"

#include <algorithm>

#include "common/json_codec.h"
#include "common/reasons/backup.h"
#include "coordinator/backup/program.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

constexpr const char* kBundleOnNode = "/opt/skep";

std::string latest_target_input() {
  return dump_json(encode_json(protocol::RestoreTarget{}));
}

}  // namespace

Result<protocol::ResolvedTarget> find_seed_point(const ClusterContext& context,
                                                 const protocol::RepositoryAccess& repository) {
  const protocol::BackupSettings settings{.backup = {.repository = repository}};
  const BackupCall call{.arguments = {"resolve"}, .input = latest_target_input()};
  ASSIGN_OR_RETURN(const auto output, run_backup_here(context, settings, call));
  return decode_json<protocol::ResolvedTarget>(output);
}

Result<protocol::ResolvedTarget> find_seed_point_on_node(
    const ClusterContext& context, const protocol::RepositoryAccess& repository) {
  const auto node = std::ranges::find(context.config.nodes, NodeRole::Data, &NodeConfig::role);
  if (node == context.config.nodes.end()) return Error{Code::Invalid, "there is no data node"};
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, node->name.value));
  const Secret settings = protocol::encode_backup_settings({.backup = {.repository = repository},
                                                            .cluster_name = context.config.cluster,
                                                            .paths = {.bundle = kBundleOnNode}});
  const BackupCall call{.arguments = {"--config", "-", "resolve"},
                        .input = settings.reveal() + latest_target_input()};
  ASSIGN_OR_RETURN(const auto output, run_backup_on_node(context, machine, call));
  return decode_json<protocol::ResolvedTarget>(output);
}

bool may_be_reachable_from_nodes(const Config& config, const std::string& location,
                                 const Error& error) {
  if (config.capabilities.on_this_computer) return false;
  const bool is_directory_missing_here =
      location.starts_with('/') && error.reason == Reason::RepositoryNotFound;
  return error.reason == Reason::RepositoryUnreachable ||
         error.reason == Reason::RepositoryNotMounted || is_directory_missing_here;
}

}  // namespace skep::coordinator
