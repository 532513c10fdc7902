#include "agent/backup/restore/target.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>

#include "agent/backup/catalog/evidence.h"
#include "agent/backup/catalog/ranges.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/strings.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup {
namespace {

/// reportable_error() keeps eight fixes, of which one or two are general.
constexpr std::size_t kMaxShownAlternatives = 6;

struct TargetCandidate {
  const BackupRecord* backup;
  Chain chain;
  protocol::ListedRange range;
};

std::string describe_range(const protocol::ListedRange& range) {
  return fmt::format("restorable: {} to {} (GTID {} to {})", format_rfc3339(range.from),
                     format_rfc3339(range.to), range.from_gtid, range.to_gtid);
}

enum class TargetSide { Before, Within, After };

/// Returns false for a GTID of another site, whose numbers say nothing about `range`.
bool is_comparable_with(const protocol::RestoreTarget& target, const protocol::ListedRange& range) {
  return target.to_gtid.empty() || domain_of(target.to_gtid) == domain_of(range.from_gtid);
}

TargetSide side_of(const protocol::RestoreTarget& target, const protocol::ListedRange& range) {
  const auto compare = [](auto value, auto from, auto to) {
    if (value < from) return TargetSide::Before;
    return value > to ? TargetSide::After : TargetSide::Within;
  };
  if (target.to_time) {
    return compare(std::chrono::floor<std::chrono::seconds>(*target.to_time), range.from, range.to);
  }
  return compare(sequence_of(target.to_gtid), sequence_of(range.from_gtid),
                 sequence_of(range.to_gtid));
}

Result<void> check_target_form(const Catalog& catalog, const protocol::RestoreTarget& target) {
  if (target.to_gtid.empty()) return {};
  const auto gtid = protocol::parse_gtid(target.to_gtid);
  if (!gtid || target.to_time) {
    return Error{Code::Invalid, "the target must be either a time or a GTID such as 700-7000-42"};
  }
  std::set<std::string> domains;
  for (const BackupRecord& backup : catalog.backups) {
    if (!backup.gtid.empty()) domains.insert(std::to_string(domain_of(backup.gtid)));
  }
  if (domains.empty() || domains.contains(std::to_string(gtid->domain))) return {};
  return refusal(Reason::RestoreTargetOutOfRange, "cannot restore to GTID " + target.to_gtid,
                 {fmt::format("The cluster's GTIDs start with {}.", join(domains, " or ")),
                  {},
                  {"Find the GTID with: skep backup events --match TEXT"}});
}

Error no_such_backup(const Catalog& catalog, const protocol::RestoreTarget& target) {
  if (catalog.backups.empty()) {
    return refusal(Reason::BackupNotFound, "the repository contains no backup",
                   {"", {}, {"Check backup.repository in skep.yaml."}});
  }
  return refusal(Reason::BackupNotFound,
                 target.backup.empty() ? "every backup has failed its verification"
                                       : "the repository contains no backup " + target.backup,
                 {"", {}, {"Name one of the backups that `skep backup list` shows."}});
}

void mention_hidden_segments(const Catalog& catalog, Explanation& explanation) {
  for (const GapRecord& gap : catalog.gaps | std::views::take(kMaxShownAlternatives)) {
    const auto hidden = std::ranges::count_if(
        catalog.behind_gaps, [&](const SegmentRecord& segment) { return gap.hides(segment); });
    if (hidden == 0) continue;
    const std::string id = gap.snapshot.short_id();
    explanation.evidence.push_back(
        fmt::format("snapshot {} from {} says that transaction {} is missing, and hides {}", id,
                    gap.snapshot.node.value, gap.sequence, plural(hidden, "binlog segment")));
    explanation.fix.push_back("skep backup prune --remove " + id + "  # only if it is forged");
  }
}

Error target_out_of_range(const Catalog& catalog, const protocol::RestoreTarget& target) {
  auto ranges = restorable_ranges(catalog);
  std::string message = "cannot restore to ";
  message += target.to_time ? format_rfc3339(*target.to_time) : "GTID " + target.to_gtid;
  if (const BackupRecord* named = catalog.find_backup(target.backup)) {
    message += " from backup " + target.backup;
    ranges.assign(named->fingerprint.empty() ? 0 : 1, range_of(catalog, *named));
  }
  Explanation explanation{"It is in a gap, for which there are no archived binlogs.",
                          {},
                          {"Choose a restorable point or a backup from `skep backup list`."}};
  std::set<TargetSide> sides;
  for (const protocol::ListedRange& range : ranges) {
    explanation.evidence.push_back(describe_range(range));
    if (is_comparable_with(target, range)) sides.insert(side_of(target, range));
  }
  if (ranges.empty()) {
    explanation.cause = "There are no archived binlogs to replay.";
  } else if (sides.empty()) {
    explanation.cause = "It belongs to another timeline.";
  } else if (!sides.contains(TargetSide::After)) {
    explanation.cause = "It is before the earliest restorable point.";
  } else if (!sides.contains(TargetSide::Before)) {
    explanation.cause = "It is after the last archived transaction.";
    explanation.fix.emplace_back("For the latest restorable point, name no backup and no target.");
  }
  mention_hidden_segments(catalog, explanation);
  return refusal(Reason::RestoreTargetOutOfRange, message, explanation);
}

Result<void> check_one_history(const std::vector<TargetCandidate>& candidates,
                               const std::string& gtid) {
  Explanation explanation{
      "GTIDs can repeat after a restore or a gap. Name the backup to start from.", {}, {}};
  std::set<Chain> chains;
  for (const auto& [backup, chain, range] : candidates) {
    if (!chains.insert(chain).second) continue;
    explanation.evidence.push_back(
        fmt::format("backup {}, {}", backup->id(), describe_range(range)));
    explanation.fix.push_back(fmt::format("skep restore {} --to-gtid {}", backup->id(), gtid));
  }
  if (chains.size() == 1) return {};
  return refusal(Reason::RestoreTargetAmbiguous, "GTID " + gtid + " occurs more than once",
                 explanation);
}

/// Widens the candidates' ranges to all that is archived, and moves those to the end that have
/// failed themselves. A record of a failure can be forged or out of date, and an attempt changes
/// nothing, so none keeps the operator from trying a point.
void disregard_failures(const Catalog& catalog, std::vector<TargetCandidate>& candidates) {
  for (TargetCandidate& candidate : candidates)
    candidate.range = range_of(catalog, *candidate.backup);
  std::ranges::stable_partition(candidates, [&](const TargetCandidate& candidate) {
    return failed_replay(catalog, *candidate.backup) == nullptr;
  });
}

/// Keeps the candidates that reach the latest point. They come newest first.
void keep_latest(std::vector<TargetCandidate>& candidates) {
  const BackupRecord& newest = *candidates.front().backup;
  TargetCandidate latest = candidates.front();
  for (const TargetCandidate& candidate : candidates) {
    // The times of such a backup cannot be compared with those of the newest.
    const bool is_misdated = candidate.backup->time > newest.time;
    if (candidate.chain == latest.chain && !is_misdated && candidate.range.to > latest.range.to) {
      latest = candidate;
    }
  }
  // An earlier backup may get past the transaction at which that one stops, in the same second.
  for (const TargetCandidate& candidate : candidates) {
    const bool is_further =
        sequence_of(candidate.range.to_gtid) > sequence_of(latest.range.to_gtid);
    if (latest.range.is_cut_short && candidate.chain == latest.chain && is_further)
      latest = candidate;
  }
  std::erase_if(candidates, [&](const TargetCandidate& candidate) {
    return candidate.chain != latest.chain || candidate.range.to_gtid != latest.range.to_gtid;
  });
}

Error ambiguous_backup(const std::vector<TargetCandidate>& candidates, const std::string& name) {
  Explanation explanation{"All but one are probably forged. Name the one to restore.", {}, {}};
  for (const TargetCandidate& candidate : candidates | std::views::take(kMaxShownAlternatives)) {
    const BackupRecord& backup = *candidate.backup;
    explanation.evidence.push_back(fmt::format("{}: of {} at {}, MariaDB {}", backup.id(),
                                               format_rfc3339(backup.time),
                                               to_string(backup.position), backup.series));
    explanation.fix.push_back("skep restore " + backup.id());
  }
  explanation.fix.emplace_back("skep backup prune --dry-run  # shows which were added last");
  return refusal(Reason::RestoreTargetAmbiguous,
                 fmt::format("{} backups have the ID {}", candidates.size(), name), explanation);
}

}  // namespace

Result<std::vector<const BackupRecord*>> choose_backups(const Catalog& catalog,
                                                        const protocol::RestoreTarget& target) {
  RETURN_IF_ERROR(check_target_form(catalog, target));
  std::vector<TargetCandidate> candidates;
  for (const BackupRecord& backup : catalog.backups) {
    if (target.backup.empty() ? !catalog.failed_verification(backup)
                              : backup.is_named(target.backup)) {
      candidates.push_back({&backup, chain_of(catalog, backup), restorable_range(catalog, backup)});
    }
  }
  if (candidates.empty()) return no_such_backup(catalog, target);
  if (!target.backup.empty() && candidates.size() > 1) {
    return ambiguous_backup(candidates, target.backup);
  }
  std::ranges::reverse(candidates);

  if (target.to_time || !target.to_gtid.empty()) {
    const auto leads_to_target = [&](const TargetCandidate& candidate) {
      return !candidate.backup->fingerprint.empty() &&
             is_comparable_with(target, candidate.range) &&
             side_of(target, candidate.range) == TargetSide::Within;
    };
    if (std::ranges::none_of(candidates, leads_to_target)) disregard_failures(catalog, candidates);
    std::erase_if(candidates, std::not_fn(leads_to_target));
    if (candidates.empty()) return target_out_of_range(catalog, target);
  } else {
    keep_latest(candidates);
  }
  if (!target.to_gtid.empty()) {
    RETURN_IF_ERROR(check_one_history(candidates, target.to_gtid));
  }
  std::vector<const BackupRecord*> backups;
  for (const TargetCandidate& candidate : candidates) {
    if (candidate.chain == candidates.front().chain) backups.push_back(candidate.backup);
  }
  return backups;
}

}  // namespace skep::backup
