#include "agent/backup/repository/restic_repository.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>
#include <tuple>

#include "agent/backup/repository/integrity.h"
#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/repair.h"
#include "agent/backup/repository/restic_calls.h"
#include "agent/backup/restic/catalog_parser.h"
#include "agent/backup/restic/errors.h"
#include "agent/backup/restic/reports.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "agent/backup/retention/prune_steps.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/spawn.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// Without a lock, a file can vanish between being listed and being read.
constexpr int kUnlockedReadAttempts = 3;
/// Keeps the command line, and the time that uploads have to wait, short.
constexpr std::size_t kMaxSnapshotsPerCall = 2'000;
constexpr Duration kPauseCheckInterval{500};

bool may_be_concurrent_removal(const Error& error) {
  return error.code == Code::NotFound || error.reason == Reason::RepositoryCorrupted;
}

class ResticRepository : public Repository {
 public:
  ResticRepository(const protocol::BackupSettings& settings, ResticSetup setup)
      : settings_(settings),
        setup_(std::move(setup)),
        location_(settings.backup.repository.location),
        node_(settings.node) {}

  Result<Catalog> catalog() override {
    RETURN_IF_ERROR(check_mounted());
    const std::vector<std::string> list{"snapshots", "--no-lock", setup_.many_connections};
    for (int attempt = 1;; ++attempt) {
      CatalogParser parser;
      // Anyone who may append can add an undecodable file. That must not prevent a restore.
      UnreadableSnapshots unreadable;
      ResticSetup listing = setup_;
      listing.accepts_error = [&](std::string_view line) { return unreadable.add(line); };
      const auto listed = read_from_restic(listing, list, [&](int pipe) {
        return read_chunks(pipe, [&](std::string_view chunk) { return parser.add(chunk); });
      });
      if (listed) {
        Catalog parsed = std::move(parser).finish();
        for (const SnapshotId& id : unreadable.ids()) parsed.unreadable.push_back(id);
        unreadable_ = parsed.unreadable;
        return parsed;
      }
      if (listed.error().code != Code::NotFound || attempt == kUnlockedReadAttempts) {
        return listed.error();
      }
    }
  }

  Result<void> initialize() override {
    RETURN_IF_ERROR(check_mounted());
    if (is_path_on_node()) {
      const auto entries = list_directory(location_);
      // A share may deny this to root and still let restic write.
      if (entries && (!*entries || (*entries)->empty())) {
        std::ignore = make_restic_directory(location_, setup_.user);
      }
    }
    RETURN_IF_ERROR(run_restic(setup_, {"init"}));
    return {};
  }

  Result<Snapshot> upload(const Record& record, const Producer& produce) override {
    Record stamped = record;
    Snapshot& snapshot = snapshot_of(stamped);
    snapshot = {.time = SystemClock().now().utc, .node = node_};
    const auto tags = encode_tags(stamped);
    if (!decode_tags(tags)) return Error{Code::Internal, "invalid record: " + join(tags, " ")};
    // --force skips the search for a parent, which reads every snapshot.
    std::vector<std::string> command{"backup",
                                     "--force",
                                     "--no-scan",
                                     "--host=" + node_.value,
                                     "--tag=" + join(tags, ","),
                                     "--stdin-filename=" + content_name(record)};
    // A new node has to fetch the whole index. In a long upload, each connection takes 16 MiB.
    if (!std::holds_alternative<StreamRecord>(record)) command.push_back(setup_.many_connections);
    Json summary;
    RETURN_IF_ERROR(with_repository_lock(setup_, LockMode::Shared, [&]() -> Result<void> {
      ASSIGN_OR_RETURN(const auto output, write_to_restic(setup_, command, produce));
      for (const auto& line : split_lines(output)) summary = parse_json(line).value_or(summary);
      return {};
    }));
    snapshot.id = SnapshotId(json_string(summary, "snapshot_id"));
    snapshot.size = {static_cast<std::uint64_t>(json_int(summary, "total_bytes_processed"))};
    snapshot.stored = {static_cast<std::uint64_t>(json_int(summary, "data_added_packed"))};
    if (is_snapshot_id(snapshot.id.value)) return snapshot;
    return repository_error(Reason::RepositoryFailed, {"restic reported no snapshot"});
  }

  Result<void> download(const Record& record, const Consumer& consume) override {
    std::vector<std::string> dump{"dump", snapshot_of(record).id.value, content_name(record),
                                  setup_.many_connections};
    bool started = false;
    const Consumer consume_once = [&](int pipe) {
      started = true;
      return consume(pipe);
    };
    std::optional<Error> locked_out;
    if (std::holds_alternative<StreamRecord>(record)) {
      // The cache would hide damage from a verification.
      dump.emplace_back("--no-cache");
      // The lock keeps pruning from moving the data. A full or read-only repository has none.
      auto result =
          with_lock_marker(setup_, [&] { return read_from_restic(setup_, dump, consume_once); });
      // No other failure ends the download here, because a forged lock may have caused it.
      if (started) return result;
      if (result.error().reason == Reason::RepositoryLocked) locked_out = result.error();
    }
    dump.emplace_back("--no-lock");
    for (int attempt = 1;; ++attempt) {
      auto result = read_from_restic(setup_, dump, consume_once);
      if (result || !may_be_concurrent_removal(result.error())) return result;
      // The prune that has the lock has probably moved the data.
      if (locked_out && result.error().code != Code::NotFound) return *locked_out;
      if (started || attempt == kUnlockedReadAttempts) return result;
    }
  }

  Result<void> forget(const std::vector<SnapshotId>& snapshots) override {
    // The choice was made without these records.
    if (!unreadable_.empty()) return unreadable_snapshots_error(unreadable_);
    for (auto next = snapshots.begin(); next != snapshots.end();) {
      std::vector<std::string> command{"forget", setup_.many_connections};
      for (; next != snapshots.end() && command.size() < kMaxSnapshotsPerCall; ++next) {
        command.push_back(next->value);
      }
      const auto result = run_exclusively(command);
      if (!result && result.error().code != Code::NotFound) return result.error();
    }
    return {};
  }

  Result<void> free_space() override {
    const bool distrusts_nodes =
        settings_.on_coordinator || settings_.backup.repository.append_only;
    // A rebuilt index would no longer know the blobs of a truncated pack.
    if (distrusts_nodes) RETURN_IF_ERROR(require_sound(CheckDepth::Structure));
    for (Bytes limit = distrusts_nodes ? kFirstGuardedRepackSize : kFirstRepackSize;;) {
      const auto report = distrusts_nodes ? prune_without_trust(limit) : prune(limit);
      if (!report && report.error().reason == Reason::RepositoryFull && limit.count > 0) {
        limit = {};  // Deleting whole files needs almost no space.
        continue;
      }
      if (!report) return report.error();
      const auto next = next_repack_size(limit, *report, last_exclusive_.duration);
      if (!next) return {};
      limit = *next;
    }
  }

  Result<void> compact_index() override {
    RETURN_IF_ERROR(run_exclusively({"repair", "index", setup_.many_connections}));
    return {};
  }

  Result<RepairOutcome> repair(const RepairOptions& options) override {
    RETURN_IF_ERROR(check_mounted());
    return repair_restic(*this, setup_, settings_, options);
  }

 private:
  bool is_path_on_node() const { return setup_.user && location_.starts_with('/'); }

  Result<void> check_mounted() const {
    if (!is_path_on_node()) return {};
    const auto mounts = read_file("/proc/self/mountinfo");
    return mounts ? check_own_mount(location_, settings_.paths.volume, mounts->value_or(""))
                  : mounts.error();
  }

  static std::string repack_option(Bytes limit) {
    return "--max-repack-size=" + std::to_string(limit.count);
  }

  Result<std::string> prune(Bytes repack_limit) {
    return run_exclusively({"prune", "--quiet=false", repack_option(repack_limit)});
  }

  /// Duplicates are normal after an interrupted backup, and are safe to remove once they have been
  /// read. Appending can only add to their number, so an equal number means the same ones. They are
  /// then all removed in one step, or the next prune would have to read everything again.
  Result<std::string> prune_without_trust(Bytes repack_limit) {
    GuardedPrune step;
    const auto prune_with = [&](const std::string& option, std::uint64_t allowed_duplicates) {
      return exclusively([&]() -> Result<void> {
        ASSIGN_OR_RETURN(step, prune_guarded(setup_, {option}, allowed_duplicates));
        return {};
      });
    };
    RETURN_IF_ERROR(prune_with(repack_option(repack_limit), 0));
    const std::uint64_t verified = step.duplicates;
    if (verified == 0) return step.report;
    RETURN_IF_ERROR(require_sound(CheckDepth::Data));
    RETURN_IF_ERROR(prune_with("--max-unused=0", verified));
    if (step.duplicates <= verified) return std::string();
    return repository_error(Reason::RepositoryFailed,
                            {"copies of existing data were added during the prune, which stopped"});
  }

  Result<void> require_sound(CheckDepth depth) const {
    ASSIGN_OR_RETURN(const auto found, check_repository(setup_, depth));
    if (found.errors == 0) return {};
    return repository_error(
        Reason::RepositoryCorrupted,
        {"a check found " + plural(found.errors, "error") + ", so no data was deleted"});
  }

  /// Returns the command's output.
  Result<std::string> run_exclusively(const std::vector<std::string>& command) {
    std::string output;
    RETURN_IF_ERROR(exclusively([&]() -> Result<void> {
      ASSIGN_OR_RETURN(output, run_restic(setup_, command));
      return {};
    }));
    return output;
  }

  /// First lets the uploads catch up after the previous exclusive command.
  Result<void> exclusively(const std::function<Result<void>()>& command) {
    const SystemClock clock;
    const Tick resume_at = last_exclusive_.end + pause_after_exclusive(last_exclusive_.duration);
    while (clock.now().tick < resume_at) {
      if (setup_.on_busy) setup_.on_busy();
      std::this_thread::sleep_for(kPauseCheckInterval);
    }
    return with_repository_lock(setup_, LockMode::Exclusive, [&]() -> Result<void> {
      const Tick start = clock.now().tick;
      RETURN_IF_ERROR(command());
      last_exclusive_ = {.end = clock.now().tick, .duration = clock.now().tick - start};
      return {};
    });
  }

  protocol::BackupSettings settings_;
  ResticSetup setup_;
  std::string location_;
  NodeId node_;
  std::vector<SnapshotId> unreadable_;  // As of the last catalog.
  struct {
    Tick end{};
    Duration duration{};
  } last_exclusive_;
};

}  // namespace

Result<std::unique_ptr<Repository>> open_repository(const protocol::BackupSettings& settings,
                                                    Duration outage_limit, ResticCache cache,
                                                    std::function<void()> on_busy) {
  if (settings.backup.repository.location.starts_with("sftp:") &&
      !find_program("ssh", kResticSearchPath)) {
    return refusal(Reason::SshClientMissing, "an SFTP repository needs the ssh program",
                   {.fix = {"Install openssh-client (openssh-clients on Enterprise Linux) on "
                            "every data node."}});
  }
  if (!settings.paths.cache.empty()) {
    RETURN_IF_ERROR(make_restic_directory(settings.paths.cache, settings.user));
    std::error_code ignored;
    if (cache == ResticCache::Empty)
      std::filesystem::remove_all(settings.paths.cache + "/" + kEmptyCacheName, ignored);
  }
  ResticSetup setup = make_restic_setup(settings, outage_limit, cache);
  setup.on_busy = std::move(on_busy);
  return std::unique_ptr<Repository>(
      std::make_unique<ResticRepository>(settings, std::move(setup)));
}

}  // namespace skep::backup
