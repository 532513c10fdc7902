#include "agent/clients/backup_service.h"

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/service_users.h"
#include "agent/effects/results.h"
#include "common/json_codec.h"
#include "protocol/encoding/fields.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::backup_service {

bool is_wanted(const protocol::NodeSpec& spec) {
  return spec.backup.enabled() && !spec.down && !spec.is_arbitrator();
}

protocol::BackupSettings settings_of(const protocol::NodeSpec& spec) {
  if (!is_wanted(spec)) return {};
  const auto members = std::ranges::count_if(
      spec.peers, [](const protocol::Peer& peer) { return !peer.arbitrator && !peer.excluded; });
  // If all members have the same defect, any backup is better than none.
  const auto is_among_few = [&](const std::vector<NodeId>& nodes) {
    return std::ranges::count(nodes, spec.node) > 0 && std::ssize(nodes) < members;
  };
  const bool is_unfit =
      is_among_few(spec.endpoint.differing) || is_among_few(spec.endpoint.corrupt);
  protocol::BackupSettings settings{.backup = spec.backup,
                                    .cluster_name = spec.cluster_name,
                                    .cluster = spec.cluster,
                                    .node = spec.node,
                                    .state_uuid = spec.galera.state_uuid,
                                    .server = protocol::server_settings(spec.galera),
                                    .members = static_cast<std::uint32_t>(members),
                                    .standby = spec.self().drained || spec.paused || is_unfit,
                                    .user = kBackupUser,
                                    .paths = {.bundle = "/opt/skep",
                                              .cache = kCacheDirectory,
                                              .spool = kSpoolDirectory,
                                              .run = kRunDirectory,
                                              .volume = spec.disk.mysql_path,
                                              .socket = std::string(database::kSocket)},
                                    .site = spec.site_number()};
  if (spec.site) {
    for (const protocol::PairedSite& paired : spec.site->paired)
      settings.paired_sites.push_back(paired.number);
  }
  for (const auto& [name, value] : proxy_environment(spec.http_proxy, {spec.private_subnet}))
    settings.proxy_environment[name] = Secret(value);
  return settings;
}

RunTool submit_job(const protocol::BackupJobRequest& request) {
  return {.argv = {protocol::kBackupProgram, "submit"}, .input = dump_json(encode_json(request))};
}

Result<protocol::BackupJobStatus> read_job_status(const EffectResult& result) {
  ASSIGN_OR_RETURN(const auto tool, as<ToolResult>(result));
  const auto json = parse_json(tool.out);
  if (json) return decode_json<protocol::BackupJobStatus>(*json);
  return tool.status == 0 ? json.error() : tool_output(result).error();
}

RunTool cancel_job(const std::string& id) {
  return {.argv = {protocol::kBackupProgram, "cancel", id}};
}

}  // namespace skep::agent::backup_service
