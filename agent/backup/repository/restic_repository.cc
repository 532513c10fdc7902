#include "agent/backup/repository/restic_repository.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "agent/backup/plan/catalog_parser.h"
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
  explicit ResticRepository(const protocol::BackupSettings& settings)
      : setup_(make_restic_setup(settings)),
        location_(settings.backup.repository.location),
        volume_(settings.paths.volume),
        node_(settings.node) {}

  Result<Catalog> catalog() override {
    RETURN_IF_ERROR(check_mounted());
    for (int attempt = 1;; ++attempt) {
      CatalogParser parser;
      const auto listed = read_from_restic(setup_, {"snapshots", "--no-lock"}, [&](int pipe) {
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
    return run({"init"});
  }

  Result<Snapshot> upload(const Record& record, const Producer& produce) override {
    Record stamped = record;
    Snapshot& snapshot = snapshot_of(stamped);
    snapshot = {.time = SystemClock().now().utc, .node = node_};
    const auto tags = encode_tags(stamped);
    if (!decode_tags(tags)) return Error{Code::Internal, "invalid record: " + join(tags, " ")};
    Json summary;
    RETURN_IF_ERROR(with_repository_lock(setup_, LockMode::Shared, [&]() -> Result<void> {
      // --force skips the search for a parent, which reads every snapshot.
      ASSIGN_OR_RETURN(
          const auto output,
          write_to_restic(setup_,
                          {"backup", "--force", "--no-scan", "--host=" + node_.value,
                           "--tag=" + join(tags, ","), "--stdin-filename=" + content_name(record)},
                          produce));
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
    std::vector<std::string> dump{"dump", snapshot_of(record).id.value, content_name(record)};
    bool started = false;
    const Consumer consume_once = [&](int pipe) {
      started = true;
      return consume(pipe);
    };
    if (std::holds_alternative<StreamRecord>(record)) {
      // The cache would hide damage from a verification.
      dump.emplace_back("--no-cache");
      // The lock keeps pruning from moving the data. A full or read-only repository has none.
      auto result =
          with_lock_marker(setup_, [&] { return read_from_restic(setup_, dump, consume_once); });
      if (started || result.error().reason == Reason::RepositoryUnreachable) return result;
    }
    dump.emplace_back("--no-lock");
    for (int attempt = 1;; ++attempt) {
      auto result = read_from_restic(setup_, dump, consume_once);
      if (started || !may_be_concurrent_removal(result.error()) || attempt == kUnlockedReadAttempts)
        return result;
    }
  }

  Result<void> forget(const std::vector<SnapshotId>& snapshots) override {
    for (auto next = snapshots.begin(); next != snapshots.end();) {
      std::vector<std::string> command{"forget"};
      for (; next != snapshots.end() && command.size() <= kMaxSnapshotsPerCall; ++next) {
        command.push_back(next->value);
      }
      auto result = run_exclusively(command);
      if (!result && result.error().code != Code::NotFound) return result;
    }
    return {};
  }

  /// Limits the copying, and with it the pause in archiving. The next call continues.
  Result<void> free_space() override {
    auto pruned = run_exclusively({"prune", "--max-repack-size=1G"});
    if (pruned || pruned.error().reason != Reason::RepositoryFull) return pruned;
    return run_exclusively({"prune", "--max-repack-size=0"});
  }

  Result<void> compact_index() override { return run_exclusively({"repair", "index"}); }

 private:
  bool is_path_on_node() const { return setup_.user && location_.starts_with('/'); }

  Result<void> check_mounted() const {
    if (!is_path_on_node()) return {};
    const auto mounts = read_file("/proc/self/mountinfo");
    return mounts ? check_own_mount(location_, volume_, mounts->value_or("")) : mounts.error();
  }

  Result<void> run(const std::vector<std::string>& command) const {
    const auto output = run_restic(setup_, command);
    return output ? Result<void>{} : output.error();
  }

  Result<void> run_exclusively(const std::vector<std::string>& command) const {
    return with_repository_lock(setup_, LockMode::Exclusive, [&] { return run(command); });
  }

  ResticSetup setup_;
  std::string location_;
  std::string volume_;
  NodeId node_;
};

}  // namespace

Result<std::unique_ptr<Repository>> open_repository(const protocol::BackupSettings& settings) {
  if (settings.backup.repository.location.starts_with("sftp:") &&
      !find_program("ssh", kResticSearchPath)) {
    return refusal(Reason::SshClientMissing, "an SFTP repository needs the ssh program",
                   {.fix = {"Install openssh-client (openssh-clients on Enterprise Linux) on "
                            "every data node."}});
  }
  if (!settings.paths.cache.empty()) {
    RETURN_IF_ERROR(make_directory_for(settings.paths.cache, settings.user));
  }
  return std::unique_ptr<Repository>(std::make_unique<ResticRepository>(settings));
}

}  // namespace skep::backup
