#include "agent/backup/retention/suspects.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "agent/backup/binlog/fingerprint.h"
#include "agent/backup/catalog/ranges.h"
#include "agent/backup/restic/snapshot_tags.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/sha256.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// A record appears within this time of its date. Only a stream takes longer.
constexpr Duration kMaxUploadDelay = std::chrono::hours(1);
/// The end of a stream may wait in a node's spool after its data was consistent.
constexpr Duration kMaxBackupDelay = std::chrono::hours(12);
/// reportable_error() keeps eight lines of evidence, and the last one counts the rest.
constexpr std::size_t kMaxShownSuspects = 7;
constexpr std::size_t kMinNameDigits = 8;
/// A forger can match the eight digits that restic shows.
constexpr std::size_t kShownIdDigits = 16;

/// What the known segments of one chain establish.
struct KnownChain {
  std::map<std::uint64_t, std::string_view> fingerprints;  // At their boundaries.
  std::set<NodeId> nodes;                                  // That have uploaded them.
  std::uint64_t settled = 0;  // No upload that ends at or before this number is still under way.
  Utc end_time{};
};

/// Each check marks snapshots that are not known. The first cause for a snapshot stands.
class Inspection {
 public:
  Inspection(const Catalog& catalog, const KnownSnapshots& known, Utc now)
      : catalog_(catalog), known_(known), now_(now) {}

  void check_rewrites() {
    for (const Snapshot& snapshot : catalog_.rewritten) {
      mark(snapshot, "is a rewritten " + snapshot.original.value.substr(0, kShownIdDigits));
    }
  }

  void check_backup_ids() {
    std::map<std::string, std::vector<const BackupRecord*>> rivals_by_id;
    for (const BackupRecord& backup : catalog_.backups) {
      if (!backup.id_suffix.empty()) rivals_by_id[backup.stream.short_id()].push_back(&backup);
    }
    for (const auto& [id, rivals] : rivals_by_id) check_rivals(rivals);
  }

  void check_times() {
    for (const auto& [snapshot, tag] : catalog_.snapshots) {
      if (snapshot.time > now_ + kMaxUploadDelay) mark(snapshot, "is dated in the future");
      if (is_long_past(snapshot.time) && tag != kind_tag(StreamRecord{})) {
        mark(snapshot, "was not there at " + format_rfc3339(known_.latest));
      }
    }
    for (const BackupRecord& backup : catalog_.backups) {
      const bool fits_upload = backup.time <= backup.snapshot.time + kMaxUploadDelay &&
                               backup.time + kMaxBackupDelay >= backup.snapshot.time;
      if (!fits_upload) mark(backup.snapshot, "claims data of " + format_rfc3339(backup.time));
    }
  }

  /// Members notice a missing transaction within a minute of its upload.
  void check_gaps() {
    for (const GapRecord& gap : catalog_.gaps) {
      const auto is_old_and_hidden = [&](const SegmentRecord& segment) {
        return gap.hides(segment) && segment.snapshot.time + kMaxUploadDelay < gap.snapshot.time;
      };
      if (std::ranges::any_of(catalog_.behind_gaps, is_old_and_hidden)) {
        mark(gap.snapshot, "hides binlogs that were archived long before it");
      }
    }
  }

  void check_segments() {
    std::map<Chain, KnownChain> chains;
    for (const SegmentRecord& segment : catalog_.segments) {
      if (!is_known(segment.snapshot)) continue;
      KnownChain& chain = chains[chain_of(segment)];
      chain.fingerprints[segment.first - 1] = segment.previous_fingerprint;
      chain.fingerprints[segment.last] = segment.last_fingerprint;
      chain.nodes.insert(segment.snapshot.node);
      chain.end_time = std::max(chain.end_time, segment.end_time());
      if (is_long_past(segment.snapshot.time))
        chain.settled = std::max(chain.settled, segment.last);
    }
    for (const SegmentRecord& segment : catalog_.segments) {
      if (is_known(segment.snapshot)) continue;
      const auto own = chains.lower_bound(chain_of(segment));
      if (own != chains.end() && own->first == chain_of(segment)) {
        check_continues(segment, own->second);
      } else if (own != chains.begin() && std::prev(own)->first.timeline == segment.timeline &&
                 std::prev(own)->second.end_time > segment.chain + kMaxUploadDelay) {
        mark(segment.snapshot, "starts a new archive in the middle of a known one");
      }
    }
  }

  std::vector<Suspect> suspects() && {
    std::vector<Suspect> ordered;
    for (const TaggedSnapshot& each : catalog_.snapshots) {
      if (auto found = marked_.extract(each.snapshot.id)) {
        ordered.emplace_back(std::move(found.mapped())).what = each;
      }
    }
    return ordered;
  }

 private:
  bool is_known(const Snapshot& snapshot) const { return known_.ids.contains(snapshot.id); }

  /// Returns whether what was uploaded at `time` would be known. If the clock has been set back
  /// since then, nothing can be said.
  bool is_long_past(Utc time) const {
    return known_.latest <= now_ && time + kMaxUploadDelay < known_.latest;
  }

  void mark(const Snapshot& snapshot, std::string cause, bool is_disputed = false) {
    if (is_known(snapshot)) return;
    const auto [entry, is_first] = marked_.try_emplace(snapshot.id);
    if (is_first || (entry->second.is_disputed && !is_disputed)) {
      entry->second = {.cause = std::move(cause), .is_disputed = is_disputed};
    }
  }

  void check_rivals(const std::vector<const BackupRecord*>& rivals) {
    const bool is_disputed = std::ranges::none_of(rivals, [&](const BackupRecord* backup) {
      return is_known(backup->snapshot) && is_known(backup->stream);
    });
    for (const auto part : {&BackupRecord::snapshot, &BackupRecord::stream}) {
      const bool is_shared = std::ranges::all_of(rivals, [&](const BackupRecord* backup) {
        return (backup->*part).id == (rivals.front()->*part).id;
      });
      if (is_shared) continue;
      for (const BackupRecord* backup : rivals) {
        mark(backup->*part, "makes " + backup->id() + ", which has the ID of another backup",
             is_disputed);
      }
    }
  }

  /// A new segment reaches beyond the old ones, and repeats only what its own node has uploaded.
  void check_continues(const SegmentRecord& segment, const KnownChain& chain) {
    const auto differs = [&](std::uint64_t sequence, const std::string& fingerprint) {
      const auto found = chain.fingerprints.find(sequence);
      return found != chain.fingerprints.end() &&
             !binlog::is_same_transaction(found->second, fingerprint);
    };
    if (differs(segment.first - 1, segment.previous_fingerprint) ||
        differs(segment.last, segment.last_fingerprint)) {
      mark(segment.snapshot, "has other transactions than the known binlogs");
    }
    const bool is_stranger = !chain.nodes.contains(segment.snapshot.node);
    if ((is_stranger ? segment.first : segment.last) <= chain.settled) {
      mark(segment.snapshot, "repeats binlogs that were archived long before it");
    }
  }

  const Catalog& catalog_;
  const KnownSnapshots& known_;
  Utc now_;
  std::map<SnapshotId, Suspect> marked_;
};

std::set<SnapshotId> undisputed_ids(const std::vector<Suspect>& suspects) {
  std::set<SnapshotId> ids;
  for (const Suspect& suspect : suspects) {
    if (!suspect.is_disputed) ids.insert(suspect.what.snapshot.id);
  }
  return ids;
}

/// The name changes with the set, so that a command affects only what the operator has seen.
std::string name_of_set(const std::set<SnapshotId>& ids) {
  std::string text;
  for (const SnapshotId& id : ids) text += id.value;
  return "suspects-" + sha256(text).substr(0, kShownIdDigits);
}

Result<SnapshotId> find_by_prefix(const Catalog& catalog, const std::string& name) {
  std::vector<SnapshotId> matches;
  for (const auto& [snapshot, tag] : catalog.snapshots) {
    if (name.size() >= kMinNameDigits && snapshot.id.value.starts_with(name)) {
      matches.push_back(snapshot.id);
    }
  }
  if (matches.size() == 1) return matches.front();
  Error error{Code::Invalid,
              fmt::format("{} names {} of Skep. Nothing was changed", name,
                          matches.empty() ? "no snapshot" : "several snapshots"),
              Reason::None,
              {.fix = {"skep backup prune --dry-run  # shows the suspects as they are now"}}};
  for (const SnapshotId& id : matches | std::views::take(kMaxShownSuspects)) {
    error.explanation.evidence.push_back(id.value);
  }
  return error;
}

}  // namespace

KnownSnapshots all_known(const Catalog& catalog, Utc now) {
  KnownSnapshots known;
  for (const auto& [snapshot, tag] : catalog.snapshots) {
    known.ids.insert(snapshot.id);
    if (snapshot.time <= now) known.latest = std::max(known.latest, snapshot.time);
  }
  return known;
}

std::vector<Suspect> find_suspects(const Catalog& catalog, const KnownSnapshots& known,
                                   bool append_only, Utc now) {
  Inspection inspection(catalog, known, now);
  inspection.check_rewrites();
  inspection.check_backup_ids();
  if (append_only) {
    inspection.check_times();
    inspection.check_gaps();
    inspection.check_segments();
  }
  return std::move(inspection).suspects();
}

Error tampering_error(const std::vector<Suspect>& suspects) {
  Explanation explanation{.cause =
                              "Someone has added them with a node's login, or a clock is wrong."};
  for (const Suspect& suspect : suspects | std::views::take(kMaxShownSuspects)) {
    const Snapshot& snapshot = suspect.what.snapshot;
    explanation.evidence.push_back(
        fmt::format("{} ({} from {}, {}) {}{}", snapshot.id.value.substr(0, kShownIdDigits),
                    suspect.what.tag, snapshot.node.value, format_rfc3339(snapshot.time),
                    suspect.cause, suspect.is_disputed ? "; it may be the genuine one" : ""));
  }
  if (suspects.size() > kMaxShownSuspects) {
    explanation.evidence.push_back(fmt::format("and {} more", suspects.size() - kMaxShownSuspects));
  }
  explanation.fix = {"Check the clocks. If they are right, revoke the nodes' login first."};
  const auto ids = undisputed_ids(suspects);
  if (!ids.empty()) {
    const std::string name = name_of_set(ids);
    explanation.fix.push_back("skep backup prune --remove " + name + "  # if they are forged");
    explanation.fix.push_back("skep backup prune --accept " + name + "  # if they are genuine");
  }
  if (ids.size() < suspects.size()) {
    explanation.fix.emplace_back(
        "Of backups with the same ID, find the genuine one with `skep backup verify BACKUP`. Then "
        "remove the others with `skep backup prune --remove SNAPSHOT`.");
  }
  return refusal(Reason::RepositoryTampered,
                 fmt::format("pruning has stopped, because {} may be forged",
                             plural(suspects.size(), "snapshot")),
                 explanation);
}

Result<std::set<SnapshotId>> find_named(const Catalog& catalog,
                                        const std::vector<Suspect>& suspects,
                                        const std::vector<std::string>& names) {
  const auto undisputed = undisputed_ids(suspects);
  std::set<SnapshotId> named;
  for (const std::string& name : names) {
    if (name == name_of_set(undisputed)) {
      named.insert(undisputed.begin(), undisputed.end());
      continue;
    }
    ASSIGN_OR_RETURN(const auto id, find_by_prefix(catalog, name));
    named.insert(id);
  }
  return named;
}

}  // namespace skep::backup
