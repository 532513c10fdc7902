#include "agent/backup/repository/restic_repository.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>
#include <tuple>

#include "agent/backup/plan/catalog_parser.h"
#include "agent/backup/plan/prune_steps.h"
#include "agent/backup/plan/restic_errors.h"
#include "agent/backup/plan/snapshot_tags.h"
#include "agent/backup/repository/leftover_locks.h"
#include "agent/backup/repository/locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_calls.h"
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

bool may_be_concurrent_removal(const Error& error) {
  return error.code == Code::NotFound || error.reason == Reason::RepositoryCorrupted;
}

Result<void> make_directory_for(const std::string& path, std::optional<std::uint32_t> user) {
  RETURN_IF_ERROR(make_directory(path, 0700));
  if (user && ::lchown(path.c_str(), *user, *user) != 0) return errno_error(path);
  return {};
}

class ResticRepository : public Repository {
 public:
  ResticRepository(const protocol::BackupSettings& settings, Duration outage_limit,
                   ResticCache cache)
      : setup_(make_restic_setup(settings, outage_limit, cache)),
        location_(settings.backup.repository.location),
        volume_(settings.paths.volume),
        node_(settings.node) {}

  Result<Catalog> catalog() override {
    RETURN_IF_ERROR(check_mounted());
    const std::vector<std::string> list{"snapshots", "--no-lock",
                                        many_connections_option(location_)};
    for (int attempt = 1;; ++attempt) {
      CatalogParser parser;
      const auto listed = read_from_restic(setup_, list, [&](int pipe) {
        return read_chunks(pipe, [&](std::string_view chunk) { return parser.add(chunk); });
      });
      if (listed) return std::move(parser).finish();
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
        std::ignore = make_directory_for(location_, setup_.user);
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
    if (!std::holds_alternative<StreamRecord>(record))
      command.push_back(many_connections_option(location_));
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
                                  many_connections_option(location_)};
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
      if (started || result.error().reason == Reason::RepositoryUnreachable) return result;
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
    for (auto next = snapshots.begin(); next != snapshots.end();) {
      std::vector<std::string> command{"forget", many_connections_option(location_)};
      for (; next != snapshots.end() && command.size() < kMaxSnapshotsPerCall; ++next) {
        command.push_back(next->value);
      }
      const auto result = run_exclusively(command);
      if (!result && result.error().code != Code::NotFound) return result.error();
    }
    return {};
  }

  Result<void> free_space() override {
    for (Bytes limit = kFirstRepackSize;;) {
      const auto report = prune(limit);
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
    RETURN_IF_ERROR(run_exclusively({"repair", "index", many_connections_option(location_)}));
    return {};
  }

 private:
  bool is_path_on_node() const { return setup_.user && location_.starts_with('/'); }

  Result<void> check_mounted() const {
    if (!is_path_on_node()) return {};
    const auto mounts = read_file("/proc/self/mountinfo");
    return mounts ? check_own_mount(location_, volume_, mounts->value_or("")) : mounts.error();
  }

  Result<std::string> prune(Bytes repack_limit) {
    return run_exclusively(
        {"prune", "--quiet=false", "--max-repack-size=" + std::to_string(repack_limit.count)});
  }

  /// Returns the command's output. It first lets the uploads catch up after the previous command.
  Result<std::string> run_exclusively(const std::vector<std::string>& command) {
    const SystemClock clock;
    const Tick resume_at = last_exclusive_.end + pause_after_exclusive(last_exclusive_.duration);
    std::this_thread::sleep_for(resume_at - clock.now().tick);
    std::string output;
    RETURN_IF_ERROR(with_repository_lock(setup_, LockMode::Exclusive, [&]() -> Result<void> {
      const Tick start = clock.now().tick;
      ASSIGN_OR_RETURN(output, run_restic(setup_, command));
      last_exclusive_ = {.end = clock.now().tick, .duration = clock.now().tick - start};
      return {};
    }));
    return output;
  }

  ResticSetup setup_;
  std::string location_;
  std::string volume_;
  NodeId node_;
  struct {
    Tick end{};
    Duration duration{};
  } last_exclusive_;
};

}  // namespace

Result<std::unique_ptr<Repository>> open_repository(const protocol::BackupSettings& settings,
                                                    Duration outage_limit, ResticCache cache) {
  if (settings.backup.repository.location.starts_with("sftp:") &&
      !find_program("ssh", kResticSearchPath)) {
    return refusal(Reason::SshClientMissing, "an SFTP repository needs the ssh program",
                   {.fix = {"Install openssh-client (openssh-clients on Enterprise Linux) on "
                            "every data node."}});
  }
  if (!settings.paths.cache.empty()) {
    RETURN_IF_ERROR(make_directory_for(settings.paths.cache, settings.user));
    std::error_code ignored;
    if (cache == ResticCache::Empty)
      std::filesystem::remove_all(settings.paths.cache + "/" + kEmptyCacheName, ignored);
  }
  return std::unique_ptr<Repository>(
      std::make_unique<ResticRepository>(settings, outage_limit, cache));
}

}  // namespace skep::backup
