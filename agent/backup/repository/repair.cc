#include "agent/backup/repository/repair.h"

#include <algorithm>
#include <filesystem>
#include <span>
#include <thread>

#include "agent/backup/repository/integrity.h"
#include "agent/backup/repository/locks.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/raw_files.h"
#include "agent/backup/repository/restic_calls.h"
#include "agent/backup/restic/errors.h"
#include "common/reasons/backup.h"
#include "common/sha256_hasher.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// The upload of a binlog segment releases its lock sooner.
constexpr Duration kShortLockTime{5'000};
/// A damaged index hides damaged packs, and the last round confirms the result.
constexpr int kMaxRepairRounds = 3;
/// restic copies the packs to the local disk first.
constexpr std::size_t kMaxPacksPerSalvage = 16;
constexpr std::size_t kMaxSuspectsPerCall = 2'000;
/// Every encrypted file has a nonce and a MAC. Source: restic manual, "References".
constexpr Bytes kEncryptionOverhead{32};

/// Returns the error for files that only the server's administrator can remove.
Error remove_by_hand(const Error& cause, std::string what) {
  if (cause.code != Code::Invalid) return cause;
  Error error = repository_error(Reason::RepositoryCorrupted, {cause.message});
  error.explanation.fix = {
      "On the repository's server, move " + std::move(what) + " out of the repository.",
      "skep backup repair"};
  return error;
}

class Repair {
 public:
  Repair(Repository& repository, const ResticSetup& setup, const protocol::BackupSettings& settings,
         const RepairOptions& options)
      : repository_(repository),
        setup_(setup),
        files_(settings),
        options_(options),
        distrusts_index_(settings.backup.repository.append_only && !options.by_operator) {}

  Result<RepairOutcome> run() {
    if (options_.by_operator) {
      options_.on_phase("checking keys and locks");
      RETURN_IF_ERROR(remove_blocking_keys());
      RETURN_IF_ERROR(remove_locks());
      RETURN_IF_ERROR(remove_unreadable_snapshots());
    }
    ASSIGN_OR_RETURN(const bool is_sound, repair_data());
    if (is_sound) return outcome_;
    options_.on_phase("finding what is lost");
    RETURN_IF_ERROR(find_lost());
    if (!outcome_.lost.empty()) return outcome_;
    Error error = repository_error(Reason::RepositoryCorrupted, outcome_.actions);
    if (distrusts_index_) return error;  // The operator's repair can do more.
    error.explanation.cause = "restic still finds errors, which Skep cannot repair.";
    error.explanation.fix = {"Set backup.repository to an empty location, and keep the old one.",
                             "skep up"};
    return error;
  }

 private:
  /// restic tries the key files in turn, and gives up at a malformed one or after twenty. Keys for
  /// other passwords cannot be told from forged ones, so none is removed while it finds ours.
  Result<void> remove_blocking_keys() {
    const auto opened = run_restic(setup_, {"cat", "config", "--no-lock"});
    if (opened) return {};
    const ReasonCode reason = opened.error().reason;
    const bool may_be_key = reason == Reason::RepositoryCorrupted ||
                            reason == Reason::RepositoryFailed ||
                            reason == Reason::RepositoryStalled;
    if (!may_be_key) return opened.error();
    const auto keys = files_.list("keys");
    if (!keys) return remove_by_hand(keys.error(), "the files in keys/ that you did not add");
    const auto own =
        std::ranges::find_if(*keys, [&](const RawFile& key) { return is_own_key(key.name); });
    if (own == keys->end()) return opened.error();
    if (run_restic(setup_, {"cat", "config", "--no-lock"})) return {};  // The server had failed.
    for (const RawFile& key : *keys) {
      if (key.name != own->name) RETURN_IF_ERROR(files_.remove("keys", key.name));
    }
    note_removal(plural(keys->size() - 1, "key file") + " other than that of Skep's password");
    return {};
  }

  /// restic tries the hinted key first, and then the others, so it must say which one has fit.
  bool is_own_key(const std::string& key) const {
    const auto keys = run_restic(setup_, {"key", "list", "--no-lock", "--key-hint=" + key});
    const std::string id = keys ? text_between(*keys, R"("current":true,"id":")", "\"") : "";
    return !id.empty() && key.starts_with(id);
  }

  Result<std::vector<std::string>> list_locks() const {
    ASSIGN_OR_RETURN(const auto output, run_restic(setup_, {"list", "locks", "--no-lock"}));
    return split_lines(output);
  }

  /// Neither the time nor the owner in a lock can be believed. But Skep holds a lock for long only
  /// in a job, and an exclusive one only in a prune, during which no repair starts.
  Result<void> remove_locks() {
    ASSIGN_OR_RETURN(auto locks, list_locks());
    if (locks.empty()) return {};
    std::this_thread::sleep_for(kShortLockTime);
    ASSIGN_OR_RETURN(const auto later, list_locks());
    std::erase_if(locks, [&](const std::string& id) { return !contains(later, id); });
    if (locks.empty()) return {};
    if (options_.has_other_jobs && run_restic(setup_, {"cat", "config"})) {
      outcome_.actions.push_back(
          "Kept " + plural(locks.size(), "shared lock") +
          ", because a job is running. If a prune stays locked out, repeat this.");
      return {};
    }
    RETURN_IF_ERROR(run_restic(setup_, {"unlock", "--remove-all"}));
    outcome_.actions.push_back("Removed " + plural(locks.size(), "lock") + ".");
    return {};
  }

  /// restic crashes on these, without naming them.
  Result<void> remove_truncated_snapshots() {
    auto files = files_.list("snapshots");
    if (!files)
      return remove_by_hand(files.error(), "the files in snapshots/ that have less than 32 bytes");
    std::erase_if(*files, [](const RawFile& file) { return file.size >= kEncryptionOverhead; });
    for (const RawFile& file : *files) RETURN_IF_ERROR(files_.remove("snapshots", file.name));
    if (!files->empty()) note_removal(plural(files->size(), "truncated snapshot file"));
    return {};
  }

  Result<void> remove_unreadable_snapshots() {
    auto listed = repository_.catalog();
    if (!listed && is_restic_crash(listed.error())) {
      RETURN_IF_ERROR(remove_truncated_snapshots());
      listed = repository_.catalog();
    }
    ASSIGN_OR_RETURN(const auto catalog, std::move(listed));
    if (catalog.unreadable.empty()) return {};
    for (const SnapshotId& id : catalog.unreadable) {
      if (const auto removed = files_.remove("snapshots", id.value); !removed)
        return remove_by_hand(removed.error(), "snapshots/" + id.value);
    }
    note_removal(plural(catalog.unreadable.size(), "snapshot file") + " that could not be decoded");
    return {};
  }

  void note_removal(const std::string& what) {
    const std::string copies = files_.set_aside_directory();
    outcome_.actions.push_back("Removed " + what + "." +
                               (copies.empty() ? "" : " Copies are in " + copies + "."));
  }

  /// Returns whether restic finds no error afterwards.
  Result<bool> repair_data() {
    const CheckDepth depth = options_.reads_data ? CheckDepth::Data : CheckDepth::Structure;
    for (int round = 1;; ++round) {
      options_.on_phase(round == 1 ? "checking the data" : "checking the result");
      ASSIGN_OR_RETURN(auto found, check_repository(setup_, depth));
      if (found.errors == 0) return true;
      const bool is_index_rebuilt = round > 1;
      if (round == kMaxRepairRounds || (is_index_rebuilt && found.damaged_packs.empty()))
        return false;
      options_.on_phase("repairing");
      // Salvaging keeps only the blobs that the index names, so a forged index must not lead it to
      // a sound pack. But only the old index knows the blobs of a pack that has lost its header.
      if (!is_index_rebuilt || distrusts_index_)
        std::erase_if(found.damaged_packs, [&](const std::string& id) { return !is_altered(id); });
      RETURN_IF_ERROR(salvage(found.damaged_packs));
      RETURN_IF_ERROR(
          with_repository_lock(setup_, LockMode::Exclusive, [&] { return rebuild_index(setup_); }));
      if (!is_index_rebuilt) outcome_.actions.emplace_back("Rebuilt the index from the data.");
    }
  }

  /// A pack is named by its digest. Appending to the repository cannot alter one.
  bool is_altered(const std::string& pack) const {
    Sha256 digest;
    const auto read = read_from_restic(setup_, {"cat", "pack", pack, "--no-lock"}, [&](int pipe) {
      return read_chunks(pipe, [&](std::string_view chunk) {
        digest.add(chunk);
        return Result<void>{};
      });
    });
    return read && digest.finish() != pack;
  }

  /// Copies the intact blobs of `packs` into new ones, and deletes them.
  Result<void> salvage(std::span<const std::string> packs) {
    if (packs.empty()) return {};
    ResticSetup salvaging = setup_;
    salvaging.directory = setup_.cache + "/salvage";
    for (auto rest = packs; !rest.empty();) {
      const auto batch = rest.first(std::min(rest.size(), kMaxPacksPerSalvage));
      rest = rest.subspan(batch.size());
      std::vector<std::string> command{"repair", "packs"};
      command.insert(command.end(), batch.begin(), batch.end());
      RETURN_IF_ERROR(with_repository_lock(setup_, LockMode::Exclusive, [&]() -> Result<void> {
        std::error_code ec;
        std::filesystem::remove_all(salvaging.directory, ec);
        RETURN_IF_ERROR(make_restic_directory(salvaging.directory, setup_.user));
        const auto salvaged = run_restic(salvaging, command);
        std::filesystem::remove_all(salvaging.directory, ec);
        return salvaged ? Result<void>{} : salvaged.error();
      }));
    }
    outcome_.actions.push_back("Salvaged what was intact in " +
                               plural(packs.size(), "damaged data file") + ".");
    return {};
  }

  /// Examines the snapshots `ids`, or all of them if it is empty.
  Result<IncompleteSnapshots> find_incomplete(std::span<const std::string> ids) const {
    std::vector<std::string> command{"repair", "snapshots", "--dry-run", "--quiet=false",
                                     setup_.many_connections};
    command.insert(command.end(), ids.begin(), ids.end());
    IncompleteSnapshots found;
    RETURN_IF_ERROR(follow_restic(setup_, command, [&](std::string_view line) {
      found.add(line);
      return true;
    }));
    return found;
  }

  Result<void> find_lost() {
    ASSIGN_OR_RETURN(const auto found, find_incomplete({}));
    const auto suspects = found.suspects();
    return suspects.empty() ? Result<void>{} : confirm_lost(suspects);
  }

  /// Bisects `suspects` by restic's count, which a forged snapshot cannot imitate.
  Result<void> confirm_lost(std::span<const std::string> suspects) {
    if (suspects.size() <= kMaxSuspectsPerCall) {
      const auto found = find_incomplete(suspects);
      if (!found && found.error().reason != Reason::RepositoryFailed) return found.error();
      if (found && found->count() == suspects.size()) {
        for (const std::string& id : suspects) outcome_.lost.emplace_back(id);
        return {};
      }
      if (suspects.size() == 1 || (found && found->count() == 0)) return {};
    }
    RETURN_IF_ERROR(confirm_lost(suspects.first(suspects.size() / 2)));
    return confirm_lost(suspects.subspan(suspects.size() / 2));
  }

  Repository& repository_;
  const ResticSetup& setup_;
  RawFiles files_;
  const RepairOptions& options_;
  /// A hostile node can cause an automatic repair, and forge an index just after it was rebuilt.
  bool distrusts_index_;
  RepairOutcome outcome_;
};

}  // namespace

Result<RepairOutcome> repair_restic(Repository& repository, const ResticSetup& setup,
                                    const protocol::BackupSettings& settings,
                                    const RepairOptions& options) {
  return Repair(repository, setup, settings, options).run();
}

}  // namespace skep::backup
