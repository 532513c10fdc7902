// skep backup: creates, lists, verifies and prunes backups, repairs their repository, and searches
// the binlog archive.

#include "common/reasons/backup.h"

#include <algorithm>
#include <functional>

#include "common/json_codec.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cli/backup_client.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cli/time_argument.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/policy/explain/setting_changes.h"
#include "coordinator/render/backup/events.h"
#include "coordinator/render/backup/job.h"
#include "coordinator/render/backup/list.h"

namespace skep::coordinator {
namespace {

struct BackupOutput {
  std::string text;
  Json json;
};

using BackupAction = std::function<Result<BackupOutput>(const BackupClient&, const Config&)>;

/// Connects to `node`, or to the most suitable one if it is empty, and prints what `action`
/// returns.
Result<int> with_backup_client(const Invocation& invocation, const ClusterContext& context,
                               const std::string& node, const BackupAction& action) {
  const std::string& cluster = context.config.cluster;
  if (list_backup_settings(applied_config(context).backup) !=
      list_backup_settings(context.config.backup))
    print_stderr("skep: the nodes do not have the changes to `backup` yet. Run `skep up`.\n");
  ASSIGN_OR_RETURN(auto client, BackupClient::connect(invocation, context));
  if (!node.empty()) {
    RETURN_IF_ERROR(client.select(node));
  }
  ASSIGN_OR_RETURN(const auto output, action(client, context.config));
  if (!invocation.json) return print_or_fail(output.text);
  print_json(json_envelope(invocation.command, cluster, SystemClock().now().utc, output.json));
  return 0;
}

template <typename Answer>
Result<Answer> flush_and_query(const BackupClient& client, const BackupCall& call) {
  client.flush();
  ASSIGN_OR_RETURN(const auto document, client.query(call));
  return decode_json<Answer>(document);
}

Result<protocol::EventQuery> make_event_query(const BackupEventsOptions& options) {
  protocol::EventQuery query{.match = options.match, .limit = options.limit};
  for (const auto& [text, bound] :
       {std::pair(options.since, &query.since), std::pair(options.until, &query.until)}) {
    if (text.empty()) continue;
    ASSIGN_OR_RETURN(const auto time, parse_time_argument(text, SystemClock().now().utc));
    *bound = time;
  }
  if (query.until && query.since > query.until)
    return Error{Code::Invalid, "--since is later than --until"};
  return query;
}

/// The nodes cannot do this in an append-only repository.
void merge_segments(const BackupClient& client) {
  const auto merged = client.run_deleting({.kind = protocol::BackupJobKind::Merge});
  if (!merged)
    print_stderr("skep: cannot merge the binlog segments: " + sanitize(merged.error().message) +
                 "\n");
}

/// A repair removes exclusive locks, so it must not overlap with the jobs that take one.
Result<protocol::RepositoryRepairRequest> make_repair_request(const BackupClient& client,
                                                              bool forgets_lost) {
  using enum protocol::BackupJobKind;
  const auto jobs = client.running_jobs();
  if (std::ranges::count(jobs, Prune) + std::ranges::count(jobs, Merge) == 0)
    return protocol::RepositoryRepairRequest{.forgets_lost = forgets_lost,
                                             .has_other_jobs = !jobs.empty()};
  return Error{Code::Unavailable,
               "a node is pruning the backup repository",
               Reason::RepositoryLocked,
               {.fix = {"Run the command again when that has ended. A prune that is locked out "
                        "ends within two minutes."}}};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupCreateOptions& options) {
  const auto create = [](BackupClient client, const Config&) -> Result<BackupOutput> {
    client.avoid_writer();
    ASSIGN_OR_RETURN(const auto result, client.run({.kind = protocol::BackupJobKind::Create}));
    return BackupOutput{backup_created_text(client.node(), result),
                        render_json(backup_job_fields, client.node(), result)};
  };
  return with_backup_client(invocation, context, options.node, create);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupVerifyOptions& options) {
  const auto check = [&](const BackupClient& client, const Config&) -> Result<BackupOutput> {
    ASSIGN_OR_RETURN(const auto result, client.run({.kind = protocol::BackupJobKind::Verify,
                                                    .target = {.backup = options.backup}}));
    return BackupOutput{backup_verified_text(client.node(), result),
                        render_json(backup_job_fields, client.node(), result)};
  };
  return with_backup_client(invocation, context, options.node, check);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupPruneOptions& options) {
  const auto prune = [&](const BackupClient& client, const Config& config) -> Result<BackupOutput> {
    ASSIGN_OR_RETURN(const auto result, client.run_deleting({.kind = protocol::BackupJobKind::Prune,
                                                             .dry_run = options.dry_run,
                                                             .remove = options.remove,
                                                             .accept = options.accept}));
    const bool has_pruned = !options.dry_run && options.remove.empty() && options.accept.empty();
    if (has_pruned && deletes_on_coordinator(config.backup)) merge_segments(client);
    return BackupOutput{prune_text(result.pruned), render_json(prune_fields, result.pruned)};
  };
  return with_backup_client(invocation, context, "", prune);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupRepairOptions& options) {
  const auto repair = [&](const BackupClient& client, const Config&) -> Result<BackupOutput> {
    ASSIGN_OR_RETURN(const auto request, make_repair_request(client, options.forget_lost));
    ASSIGN_OR_RETURN(
        const auto result,
        client.run_deleting({.kind = protocol::BackupJobKind::Repair, .repair = request}));
    return BackupOutput{repository_repair_text(result.repaired),
                        render_json(repository_repair_fields, result.repaired)};
  };
  return with_backup_client(invocation, context, "", repair);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupListOptions& /*options*/) {
  const auto read = [&](const BackupClient& client, const Config& config) -> Result<BackupOutput> {
    ASSIGN_OR_RETURN(const auto list,
                     flush_and_query<protocol::BackupList>(client, {.arguments = {"list"}}));
    const Utc now = SystemClock().now().utc;
    return BackupOutput{backup_list_text(list, config.cluster, now, result_style(invocation)),
                        render_json(backup_list_fields, list)};
  };
  return with_backup_client(invocation, context, "", read);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const BackupEventsOptions& options) {
  ASSIGN_OR_RETURN(const auto query, make_event_query(options));
  const std::string restore = retry_command({.command = "restore", .config = invocation.config});
  const auto search = [&](const BackupClient& client, const Config&) -> Result<BackupOutput> {
    ASSIGN_OR_RETURN(const auto found, flush_and_query<protocol::ArchivedEvents>(
                                           client, {{"events"}, dump_json(encode_json(query))}));
    return BackupOutput{backup_events_text(found, restore, result_style(invocation)),
                        render_json(backup_events_fields, found)};
  };
  return with_backup_client(invocation, context, "", search);
}

}  // namespace skep::coordinator
