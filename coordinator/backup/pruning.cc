#include "coordinator/backup/pruning.h"

#include <unistd.h>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/backup.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/runtime/this_process.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {
namespace {

constexpr const char* kPruneLoginFile = "/login";
constexpr const char* kPruneHistoryFile = "/history.json";

std::string pruning_directory(const ClusterContext& context) {
  return context.state_dir + "/pruning";
}

Result<void> store_pruning_file(const ClusterContext& context, const std::string& name,
                                const std::string& text) {
  return store_copy(context.state_dir, pruning_directory(context) + name, text);
}

Result<void> store_prune_history(const ClusterContext& context, const PruneHistory& history) {
  return store_pruning_file(context, kPruneHistoryFile, dump_json(encode_json(history)));
}

Result<FileLock> lock_pruning_directory(const ClusterContext& context) {
  const std::string path = pruning_directory(context) + "/lock";
  if (::access(path.c_str(), F_OK) != 0) RETURN_IF_ERROR(store_pruning_file(context, "/lock", ""));
  auto lock = FileLock::try_acquire(path);
  if (lock) return lock;
  return Error{
      Code::Unavailable,
      "the coordinator is already pruning or repairing the backup repository",
      Reason::RepositoryLocked,
      {.evidence = {lock.error().message}, .fix = {"Run the command again when that has ended."}}};
}

Result<protocol::BackupJobResult> run_job_program(const ClusterContext& context,
                                                  protocol::BackupSettings settings,
                                                  const protocol::BackupJobRequest& request,
                                                  BackupCall call) {
  call.arguments = {"run"};
  call.input = dump_json(encode_json(request));
  call.timeout = std::chrono::years(1);  // The job ends itself if it makes no progress.
  ASSIGN_OR_RETURN(const auto document, run_backup_here(context, std::move(settings), call));
  ASSIGN_OR_RETURN(const auto status, decode_json<protocol::BackupJobStatus>(document));
  if (status.result) return *status.result;
  return Error{Code::Unavailable, "the job has not reported a result"};
}

}  // namespace

bool deletes_on_coordinator(const BackupConfig& backup) {
  return backup.prune || (backup.append_only && !backup.repository.starts_with('/'));
}

Result<void> copy_prune_login(const ClusterContext& context) {
  const bool is_wanted = context.config.backup.prune.has_value();
  const bool is_on_node = is_this_computer_a_node();
  if (is_wanted && is_on_node) print_stderr("skep: " + prune_on_node_error().message + ".\n");
  if (!is_wanted || is_on_node) {
    if (!read_prune_login(context)) return {};
    RETURN_IF_ERROR(remove_file(pruning_directory(context) + kPruneHistoryFile));
    return remove_file(pruning_directory(context) + kPruneLoginFile);
  }
  ASSIGN_OR_RETURN(const auto access, read_prune_inputs(context));
  if (!read_prune_history(context))
    RETURN_IF_ERROR(store_prune_history(context, {.configured = SystemClock().now().utc}));
  const Secret copy = protocol::encode_backup_settings({.backup = {.repository = access}});
  return store_pruning_file(context, kPruneLoginFile, copy.reveal());
}

Result<protocol::RepositoryAccess> read_prune_login(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto text,
                   read_required_file(pruning_directory(context) + kPruneLoginFile));
  ASSIGN_OR_RETURN(const auto copy, protocol::decode_backup_settings(text));
  return copy.backup.repository;
}

std::optional<PruneHistory> read_prune_history(const ClusterContext& context) {
  const auto text = read_required_file(pruning_directory(context) + kPruneHistoryFile);
  const auto history = decode_json<PruneHistory>(parse_json(text.value_or("")).value_or(nullptr));
  return text && history ? std::optional(*history) : std::nullopt;
}

std::optional<ActiveCondition> find_prune_warning(const ClusterContext& context, Utc now) {
  return assess_pruning(read_prune_history(context), is_this_computer_a_node(), now);
}

protocol::BackupSettings prune_settings(const ClusterContext& context, const Facts& facts,
                                        protocol::RepositoryAccess access) {
  const BackupConfig backup = applied_config(context).backup;
  access.append_only = backup.append_only || context.config.backup.append_only;
  return {.backup = {.repository = std::move(access),
                     .schedule = backup.schedule,
                     .keep = backup.keep,
                     .archive_binlogs = backup.binlog.enabled,
                     .restored_backup = facts.get(fact::kRestoredBackup)},
          .cluster = facts.get(fact::kClusterId),
          .state_uuid = facts.get(fact::kStateUuid)};
}

Result<protocol::BackupJobResult> run_job_here(const ClusterContext& context,
                                               protocol::BackupSettings settings,
                                               const protocol::BackupJobRequest& request,
                                               const BackupCall& call) {
  // A repair can be needed for a restore, which must not depend on where it is run.
  const bool is_repair = request.kind == protocol::BackupJobKind::Repair;
  if (context.config.backup.prune && !is_repair && is_this_computer_a_node())
    return prune_on_node_error();
  if (is_repair && ::access(context.state_dir.c_str(), F_OK) != 0)
    return run_job_program(context, std::move(settings), request, call);

  RETURN_IF_ERROR(create_state_directory(context));
  ASSIGN_OR_RETURN(const auto lock, lock_pruning_directory(context));
  settings.paths.spool = pruning_directory(context);
  settings.paths.cache = pruning_directory(context) + "/cache";
  auto result = run_job_program(context, std::move(settings), request, call);
  auto history = read_prune_history(context);
  const bool was_canceled = !result && call.cancel != nullptr && *call.cancel;
  if (!history || was_canceled) return result;
  const Result<void> outcome = result ? Result<void>{} : result.error();
  const Utc now = SystemClock().now().utc;
  if (is_repair) record_repair(*history, outcome, now);
  const bool still_blocks_pruning =
      result && !result->repaired.lost.empty() && !result->repaired.forgot_lost;
  if (!still_blocks_pruning) record_prune_job(*history, request, outcome, now);
  RETURN_IF_ERROR(store_prune_history(context, *history));
  return result;
}

}  // namespace skep::coordinator
