#include "agent/backup/jobs/restored_copy.h"

#include <filesystem>
#include <thread>
#include <utility>

#include "agent/backup/archive/read_back.h"
#include "agent/backup/catalog/ownership.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/jobs/relay_replay.h"
#include "agent/backup/mariadb/backup_files.h"
#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/restore/fixed_settings.h"
#include "agent/backup/restore/verification.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "common/processes.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "protocol/backup/copy_size.h"

namespace skep::backup {
namespace {

/// Returns a row for each table that is partitioned by SYSTEM_TIME. Parallel workers deadlock when
/// one of them adds a partition to it, so trying would only cost a second download. This opens only
/// versioned tables, because opening a view can call an application's function.
constexpr std::string_view kFindHistoryPartitions = R"(
DELIMITER //
FOR t IN (SELECT table_schema, table_name FROM information_schema.tables
          WHERE table_type = 'SYSTEM VERSIONED') DO
  SELECT 1 FROM information_schema.partitions WHERE table_schema = t.table_schema
    AND table_name = t.table_name AND partition_method = 'SYSTEM_TIME' LIMIT 1;
END FOR)";

/// Only the series that made a backup can prepare it. An image that the repository names is never
/// pulled.
Result<std::string> choose_image(const protocol::ServerSettings& server,
                                 const BackupRecord& backup) {
  if (backup.series == server.series) return server.image;
  const auto found = run({.argv = {"docker", "image", "inspect", "--", backup.image}});
  if (found && found->status == 0) return backup.image;
  return refusal(Reason::BackupImageMissing,
                 "backup " + backup.id() + " needs MariaDB " + backup.series,
                 {.cause = "This node does not have the image " + backup.image + ".",
                  .fix = {"Load that image on the node, or name a backup of MariaDB " +
                          server.series + " from `skep backup list`."}});
}

Result<void> download_backup(const JobContext& job, const BackupRecord& backup,
                             RestoredCopy& copy) {
  ASSIGN_OR_RETURN(const auto tool,
                   copy.container->launch({"mbstream", "--extract", "--directory=/var/lib/mysql",
                                           "--parallel=" + std::to_string(copy.sizes.threads)}));
  auto downloaded = job.repository.download(StreamRecord{backup.stream}, [&](int pipe) {
    auto moved = move_stream(pipe, tool->input(), [&](Bytes done) {
      job.progress("downloading", done, backup.stream.size);
    });
    return moved || tool->wait() ? moved : tool->wait();
  });
  // An interrupted download also makes mbstream fail, which says nothing about the backup.
  if (downloaded) downloaded = tool->wait();
  return downloaded ? downloaded : blame_backup(downloaded.error());
}

Result<std::uint64_t> run_table_checks(RestoredCopy& copy) {
  RETURN_IF_ERROR(copy.start_server());
  ScratchServer& server = copy.server.value();
  const auto tables = server.query(kListTablesToCheck);
  if (!tables) return blame_backup(tables.error());
  const auto report = server.query(check_statements(*tables));
  if (!report) return blame_backup(report.error());
  RETURN_IF_ERROR(judge_check_report(*report));
  return tables->size();
}

/// Returns how many threads should replay on the copy.
Result<unsigned> start_replay_server(const JobContext& job, const RestorePlan& plan,
                                     RestoredCopy& copy) {
  job.progress("replaying", {}, {});
  // From any other position, the replay would skip or repeat transactions.
  RETURN_IF_ERROR(check_position(copy, plan.backup));
  if (auto started = copy.start_server(); !started) return copy.scratch->explain(started.error());
  const auto partitioned = copy.server.value().query(kFindHistoryPartitions);
  return partitioned && !partitioned->empty() ? 1 : copy.sizes.threads;
}

Result<void> replay_on_copy(const JobContext& job, const RestorePlan& plan, RestoredCopy& copy,
                            unsigned threads) {
  const auto replayed =
      replay_plan(job, plan, {*copy.scratch, copy.server.value(), threads, copy.last_applied});
  if (!replayed) return copy.scratch->explain(replayed.error());
  copy.result.transactions = *replayed;
  copy.result.gtid = plan.gtid;
  copy.result.time = plan.time;
  return {};
}

}  // namespace

Result<void> RestoredCopy::start_server() {
  if (server) return {};
  ASSIGN_OR_RETURN(server, ScratchServer::start(*container, *scratch, replay_server_options()));
  return {};
}

Bytes available_memory() {
  const std::string text = read_file("/proc/meminfo").value_or("").value_or("");
  return kib(
      parse_integer<std::uint64_t>(trim(text_between(text, "MemAvailable:", "kB"))).value_or(0));
}

Result<void> check_fixed_settings(const std::string& data, const std::vector<std::string>& member) {
  const auto options = read_file(data + "/backup-my.cnf", kib(64));
  if (options && *options) RETURN_IF_ERROR(check_page_size(**options, member));
  if (!folds_table_names(member)) return {};
  std::error_code ec;
  for (std::filesystem::recursive_directory_iterator entry(data, ec); !ec && entry != end(entry);
       entry.increment(ec)) {
    if (entry->path().extension() == ".frm")
      RETURN_IF_ERROR(check_name_is_folded(entry->path().lexically_relative(data).string()));
  }
  return {};
}

Result<void> prepare_backup(RestoredCopy& copy) {
  const std::string directory = copy.scratch->data() + "/";
  // If galera_info is missing, the tool writes InnoDB's position to it.
  const auto names = info_file_names("galera_info");
  for (const std::string& name : names) ::unlink((directory + name).c_str());
  const auto prepared =
      copy.container->run({"mariadb-backup", "--prepare", "--target-dir=/var/lib/mysql",
                           "--use-memory=" + std::to_string(copy.sizes.buffer_pool.count)});
  if (!prepared) return blame_backup(prepared.error());
  for (const std::string& name : names) {
    const auto text = read_file(directory + name, kib(1));
    if (text && *text) copy.stored = parse_galera_info(**text);
  }
  return {};
}

Findings findings_of(const JobContext& job) {
  static const SystemClock kClock;
  return {job.repository, job.settings, kClock,
          [&job](Bytes done) { job.progress("looking for the damage", done, {}); }};
}

Result<RestorePlan> plan_restore(const JobContext& job, const Catalog& catalog) {
  const std::string& from = job.request.from_cluster;
  // A seed's repository is always that of another cluster.
  if (!job.request.seeds_site || !from.empty())
    RETURN_IF_ERROR(check_may_restore(catalog, from.empty() ? job.settings.cluster_name : from));
  return findings_of(job).resolve(catalog, job.request.target);
}

Result<RestoredCopy> restore_copy(const JobContext& job, const RestorePlan& plan) {
  const BackupRecord& backup = plan.backup;
  const ScratchSizes sizes = restore_sizes(backup.data_size, plan.binlog_size(), available_memory(),
                                           std::thread::hardware_concurrency());
  const Bytes needed = protocol::restored_copy_size(backup.data_size, plan.binlog_size());
  const auto server = job.request.server.value_or(job.settings.server);
  ASSIGN_OR_RETURN(const auto image, choose_image(server, backup));
  ASSIGN_OR_RETURN(auto scratch, ScratchDirectory::create(job.settings.paths.volume, needed));
  ASSIGN_OR_RETURN(auto container, Container::start(*scratch, {.name = "skep-scratch",
                                                               .image = image,
                                                               .options = server.settings,
                                                               .sizes = sizes}));
  RestoredCopy copy{.scratch = std::move(scratch),
                    .container = std::move(container),
                    .sizes = sizes,
                    .result = describe_backup(backup)};
  const Tick started = SystemClock().now().tick;
  job.progress("downloading", {}, backup.stream.size);
  const auto downloaded = download_backup(job, backup, copy);
  if (!downloaded) return copy.scratch->explain(downloaded.error());
  RETURN_IF_ERROR(check_fixed_settings(copy.scratch->data(), server.settings));
  job.progress("preparing", {}, {});
  if (auto done = prepare_backup(copy); !done) return copy.scratch->explain(done.error());
  copy.restore_time = SystemClock().now().tick - started;
  return copy;
}

Result<void> roll_forward(const JobContext& job, const RestorePlan& plan, RestoredCopy& copy) {
  if (plan.segments.empty()) return {};
  ASSIGN_OR_RETURN(const unsigned threads, start_replay_server(job, plan, copy));
  auto replayed = replay_on_copy(job, plan, copy, threads);
  if (replayed || threads == 1 || replayed.error().reason != Reason::ReplayFailed) return replayed;

  // The workers have run ahead of the last commit, and a rollback does not undo all that they did:
  // sequences, history partitions, or a schema change that was under way. So this copy is dropped,
  // which also makes space for the next.
  log::warn("parallel_replay_failed",
            {{"error", replayed.error().message},
             {"evidence", join(replayed.error().explanation.evidence, "; ")}});
  std::exchange(copy, {});
  ASSIGN_OR_RETURN(copy, restore_copy(job, plan));
  RETURN_IF_ERROR(start_replay_server(job, plan, copy));
  copy.result.notes.emplace_back("The binlogs could not be replayed in parallel, only serially.");
  return replay_on_copy(job, plan, copy, 1);
}

Result<RestoredCopy> restore_to_plan(const JobContext& job, const RestorePlan& plan) {
  // Settings that no member has run with may be what a server fails on.
  const bool has_proven_settings = !job.request.server || job.request.server == job.settings.server;
  const auto is_evidence = [&](const Error& error) {
    return has_proven_settings || may_be_damage(error);
  };
  auto copy = restore_copy(job, plan);
  if (!copy && is_evidence(copy.error()))
    return findings_of(job).backup_failed(plan.backup, copy.error());
  if (!copy) return copy;
  const auto rolled = roll_forward(job, plan, *copy);
  if (rolled) return copy;
  if (!is_evidence(rolled.error())) return rolled.error();
  const std::uint64_t applied =
      copy->last_applied ? copy->last_applied->sequence : sequence_of(plan.backup.gtid);
  return findings_of(job).replay_failed(plan.backup, applied, sequence_of(plan.gtid),
                                        rolled.error());
}

Result<std::uint64_t> check_tables(const JobContext& job, RestoredCopy& copy) {
  job.progress("checking", {}, {});
  const auto tables = run_table_checks(copy);
  return tables ? tables : copy.scratch->explain(tables.error());
}

Result<void> check_position(const RestoredCopy& copy, const BackupRecord& backup) {
  if (copy.stored == backup.position) return {};
  return damaged_backup("backup " + backup.id() + " is not at its recorded position",
                        {"recorded: " + to_string(backup.position),
                         "found: " + (copy.stored ? to_string(*copy.stored) : "no position")});
}

protocol::BackupJobResult describe_backup(const BackupRecord& backup) {
  return {.backup = backup.id(),
          .position = backup.position,
          .gtid = backup.gtid,
          .time = backup.time,
          .series = backup.series,
          .size = backup.stream.size,
          .stored = backup.stream.stored,
          .data_size = backup.data_size};
}

}  // namespace skep::backup
