// Streams mariadb-backup into the repository, and then records the backup.

#include <algorithm>
#include <filesystem>
#include <future>
#include <thread>

#include "agent/backup/archive/anchor.h"
#include "agent/backup/catalog/evidence.h"
#include "agent/backup/jobs/ddl_log_filter.h"
#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/mbstream.h"
#include "agent/backup/jobs/restored_copy.h"
#include "agent/backup/jobs/upload_spool.h"
#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/member/gtid_alignment.h"
#include "agent/backup/member/member_sql.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/scratch/container.h"
#include "agent/clients/server_state.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// mariadb-backup cannot release its locks while its output is blocked. Until it takes them, near
/// its end, only restic's own limit applies.
constexpr Duration kUploadStallTimeout{120'000};
/// Even the smallest redo log lasts this long.
constexpr Duration kSpoolAfter{3'000};
constexpr Duration kBackupExitDelay{5'000};
/// The donor of an IST is finished sooner, and does not need the backup lock.
constexpr Duration kMaxDonorWait{5'000};

std::vector<std::string> backup_command() {
  // By default, the member would stay paused for up to a second until the redo log is read again.
  return {"mariadb-backup", "--backup",          "--galera-info",         "--stream=mbstream",
          "--user=mysql",   "--target-dir=/tmp", "--log-copy-interval=50"};
}

Error backup_interrupted(std::string message) {
  return {Code::Unavailable,
          std::move(message),
          Reason::BackupInterrupted,
          {.fix = {"Run `skep backup create` when `skep status` shows the member as Synced."}}};
}

/// Values of wsrep_local_state. A backup desyncs the member when it takes its locks.
constexpr std::string_view kSyncedState = "4";
constexpr std::string_view kDesyncedState = "2";

Result<std::string> member_state(const protocol::BackupSettings& settings) {
  const auto rows = run_sql(settings.paths.socket, {"SHOW STATUS LIKE 'wsrep_local_state'"});
  if (!rows) return backup_interrupted("the member does not answer: " + rows.error().message);
  return rows->empty() ? "" : rows->front().back();
}

Result<void> check_member_synced(const protocol::BackupSettings& settings) {
  ASSIGN_OR_RETURN(const auto state, member_state(settings));
  // A member that the operator has desynced still applies all write sets.
  if (state == kSyncedState || state == kDesyncedState) return {};
  return backup_interrupted("the member is not Synced");
}

std::string member_socket_directory(const protocol::BackupSettings& settings) {
  return std::filesystem::path(settings.paths.socket).parent_path();
}

/// Unlike wsrep_local_state, the status file tells a donor from a member that a backup desynced.
bool is_donor(const protocol::BackupSettings& settings) {
  const auto status = read_file(member_socket_directory(settings) + "/" +
                                std::string(agent::database::kStatusFileName));
  return status && contains(status->value_or(""), R"("state": "DONOR")");
}

struct BackupRun {
  const JobContext& job;
  Bytes expected_size;
  std::string data_directory;
  std::string ddl_log;  // From make_ddl_log_fifo().
  StreamSummary stream{};
  Utc time{};  // When the position passed. No transaction in the backup is newer.
  Tick last_not_donor{};
  /// Searched for as soon as the binlog position passes, because the member may purge that binlog
  /// before the upload ends. It has its own thread, since the member is still locked.
  std::future<Result<Anchor>> anchor{};

  Result<void> observe(const StreamSummary& so_far) {
    const Now now = SystemClock().now();
    job.progress("copying", so_far.size, so_far.size < expected_size ? expected_size : Bytes{});
    if (so_far.binlog && !anchor.valid()) {
      anchor = std::async(std::launch::async, find_anchor, data_directory, job.settings.domain(),
                          so_far.binlog->file, so_far.binlog->offset);
    }
    if (so_far.position) {
      if (time == Utc{}) time = now.utc;
      return {};
    }
    if (so_far.size.count == 0 || !is_donor(job.settings)) last_not_donor = now.tick;
    if (now.tick - last_not_donor < kMaxDonorWait) return {};
    return backup_interrupted("the backup was stopped because an SST is waiting for this member");
  }

  Result<void> produce(Container& container, int pipe) {
    ASSIGN_OR_RETURN(const auto tool, container.launch(backup_command()));
    const auto is_unlocked = [this] { return member_state(job.settings) == kSyncedState; };
    const auto forwarded = forward_mbstream(tool->output(), pipe, kUploadStallTimeout, is_unlocked,
                                            [this](const auto& so_far) { return observe(so_far); });
    const bool cut_off = !forwarded && forwarded.error().code == Code::Corrupt;
    if (forwarded || (cut_off && tool->exits_within(kBackupExitDelay))) {
      if (auto ended = tool->wait(); !ended) return explain_backup_failure(ended.error());
    }
    if (!forwarded) return forwarded.error();
    stream = *forwarded;
    if (stream.position && stream.position->uuid == job.settings.state_uuid) return {};
    return backup_interrupted("the member has no position in the cluster's history");
  }

  Result<void> produce_with_spool(Container& container, const ScratchDirectory& scratch,
                                  int output) {
    // As much again stays free for the binlogs, which cannot be uploaded either.
    const SpoolSettings spool{scratch.control(), kSpoolAfter,
                              [&](Bytes size) { return scratch.check_fits(size).has_value(); }};
    ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
    std::stop_source stop;
    auto moving = std::async(std::launch::async, [&] {
      const Descriptor input = std::move(pipe.read);
      return move_with_spool(input.get(), output, spool, stop.get_token());
    });
    std::stop_source ended;
    auto serving =
        std::async(std::launch::async, serve_ddl_log, ddl_log, data_directory, ended.get_token());
    auto produced = produce(container, pipe.write.get());
    container.kill();  // After a failure, this releases the member at once.
    ended.request_stop();
    if (produced) produced = serving.get();
    pipe.write.close();
    if (produced) return moving.get();
    stop.request_stop();
    return produced;
  }
};

/// Leaves an empty location to the backup node at first, because two processes that initialize it
/// at the same time would each store a different key.
Result<Catalog> await_repository(const JobContext& job) {
  constexpr int kMaxWaits = 20;
  const Claimant claimant = claimant_of(job.settings);
  for (int waits = 0; waits < kMaxWaits; ++waits) {
    auto catalog = job.repository.catalog();
    if (catalog) {
      if (const auto claim = decide_claim(*catalog, claimant); claim && !*claim) return catalog;
      break;
    }
    if (catalog.error().reason != Reason::RepositoryNotFound) return catalog;
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
  return job.repository.claim(claimant);
}

bool has_damaged_backup(const Catalog& catalog) {
  return std::ranges::any_of(open_failures(catalog), [](const auto& failure) {
    return failure.reason == Reason::RepositoryCorrupted;
  });
}

/// restic does not upload what its index lists, so a new backup would share the damaged data. Only
/// the coordinator can repair an append-only repository.
///
/// Reading all data can take a day, during which recent points are not restorable. That is worth it
/// only if a backup is damaged, because backups share no data with binlogs.
void repair_first(const JobContext& job, const Catalog& catalog) {
  if (job.settings.backup.repository.append_only) return;
  const auto on_phase = [&](std::string_view phase) { job.progress(phase, {}, {}); };
  const auto repaired =
      job.repository.repair({.reads_data = has_damaged_backup(catalog), .on_phase = on_phase});
  if (!repaired) log::warn("repair_failed", {{"error", one_line(repaired.error())}});
}

/// Fails if `stream` shares damaged data. It must not become a backup then, because a restore would
/// prefer it to the older ones that work. Other errors say nothing about it.
Result<void> read_back(const JobContext& job, const Snapshot& stream) {
  Bytes done;
  auto read = job.repository.download(StreamRecord{stream}, [&](int pipe) {
    return read_chunks(pipe, [&](std::string_view chunk) {
      done.count += chunk.size();
      job.progress("reading back", done, stream.size);
      return Result<void>{};
    });
  });
  if (read || read.error().reason != Reason::RepositoryCorrupted) return {};
  read.error().explanation.cause =
      "The new backup reuses damaged data, and so would the next one. It was not recorded.";
  return read;
}

}  // namespace

Result<protocol::BackupJobResult> create_backup(const JobContext& job) {
  const protocol::BackupSettings& settings = job.settings;
  const std::string data = settings.paths.volume + "/data";
  job.progress("connecting", {}, {});
  RETURN_IF_ERROR(check_member_synced(settings));
  ASSIGN_OR_RETURN(const auto catalog, await_repository(job));
  if (job.request.after_damage) repair_first(job, catalog);
  // The backup is valid without this. Other members may then be unable to continue its archive.
  if (const auto aligned = align_gtids(settings, catalog); !aligned)
    log::warn("gtid_alignment_failed", {{"error", aligned.error().message}});
  ASSIGN_OR_RETURN(const auto scratch, ScratchDirectory::create(settings.paths.volume, Bytes{}));
  ASSIGN_OR_RETURN(const auto ddl_log, make_ddl_log_fifo(*scratch, data));
  ASSIGN_OR_RETURN(const auto container,
                   Container::start(*scratch, {.name = "skep-backup",
                                               .image = settings.server.image,
                                               .options = settings.server.settings,
                                               .member_data = data,
                                               .member_socket = member_socket_directory(settings),
                                               .ddl_log = ddl_log}));
  BackupRun copy{job, catalog.backups.empty() ? Bytes{} : catalog.backups.back().stream.size, data,
                 ddl_log};
  const auto uploaded = job.repository.upload(StreamRecord{}, [&](int pipe) {
    return copy.produce_with_spool(*container, *scratch, pipe);
  });
  if (!uploaded) return scratch->explain(uploaded.error());
  if (job.request.after_damage || has_damaged_backup(catalog))
    RETURN_IF_ERROR(read_back(job, *uploaded));

  job.progress("recording", {}, {});
  BackupRecord backup{.stream = *uploaded,
                      .time = copy.time,
                      .position = copy.stream.position.value(),
                      .series = settings.server.series,
                      .image = settings.server.image,
                      .data_size = copy.stream.size,
                      .resync = settings.backup.last_resync,
                      .min_rank = next_rank(catalog, copy.time)};
  const Result<Anchor> anchor = copy.anchor.valid() ? copy.anchor.get() : Anchor{};
  if (anchor) anchor->apply_to(backup);
  RETURN_IF_ERROR(job.repository.add(backup));
  auto result = describe_backup(backup);
  if (!anchor)
    result.notes.push_back("Binlogs cannot be replayed on this backup: " + anchor.error().message);
  return result;
}

}  // namespace skep::backup
