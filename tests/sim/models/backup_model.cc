#include "tests/sim/models/backup_model.h"

#include "agent/clients/backup_service.h"
#include "common/json_codec.h"
#include "protocol/backup/status.h"
#include "protocol/encoding/fields.h"

namespace skep::sim {

std::optional<agent::EffectResult> BackupModel::handle(const agent::Effect& effect) {
  const auto* read = std::get_if<agent::ReadFile>(&effect);
  if (read != nullptr && read->path.starts_with(agent::backup_service::kRunDirectory))
    return agent::EffectResult(status_file());
  const auto* tool = std::get_if<agent::RunTool>(&effect);
  if (tool == nullptr || tool->argv[0] != protocol::kBackupProgram) return std::nullopt;
  if (tool->argv[1] == "cancel") {
    cancel(tool->argv[2]);
    return agent::EffectResult(agent::ToolResult{});
  }
  const auto status = submit(*decode_json<protocol::BackupJobRequest>(*parse_json(tool->input)));
  return agent::EffectResult(agent::ToolResult{.out = dump_json(encode_json(status))});
}

protocol::BackupJobStatus BackupModel::submit(const protocol::BackupJobRequest& request) {
  if (!host_.is_active(agent::backup_service::kUnit))
    return {.error = protocol::backup_service_down(node_)};
  if (!jobs_.contains(request.id)) {
    jobs_[request.id] = {.ends = env_.queue.now() + env_.rng.between(Duration(0), Duration(8'000)),
                         .status = {.progress = {.phase = "running"}}};
  }
  Job& job = jobs_.at(request.id);
  if (job.status.finished() || env_.queue.now() < job.ends) return job.status;
  protocol::BackupJobResult result{.backup = "4f9c21ab", .time = env_.queue.clocks().utc};
  if (request.kind == protocol::BackupJobKind::Stage) result.position = galera_.stage_copy(node_);
  job.status.result = std::move(result);
  return job.status;
}

void BackupModel::cancel(const std::string& id) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end() || job->second.status.finished()) return;
  job->second.status.error = Error{Code::Unavailable, "the job was canceled"};
}

/// Every agent reads it every 2 s, so it is not built with the codec. The election of a backup node
/// is not modeled, so every service claims that role.
agent::FileContents BackupModel::status_file() const {
  if (!host_.is_active(agent::backup_service::kUnit)) return {};
  return {R"({"status":{"alive":true,"is_backup_node":true},"written_ms":)" +
          std::to_string(env_.queue.now().time_since_epoch().count()) + "}"};
}

}  // namespace skep::sim
