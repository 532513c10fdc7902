#include "agent/backup/catalog/catalog.h"

#include <algorithm>

#include "common/sha256.h"

namespace skep::backup {
namespace {

/// Following a forged rank beyond this could use up the times that a record can hold.
constexpr auto kMaxRankLead = std::chrono::years(100);

}  // namespace

std::string unique_id_suffix(const BackupRecord& backup) {
  return "-" + sha256(backup.snapshot.id.value + backup.stream.id.value).substr(0, 16);
}

bool BackupRecord::is_named(std::string_view name) const {
  const std::string short_id = stream.short_id();
  return name.starts_with(short_id) &&
         (name == short_id || name == short_id + unique_id_suffix(*this));
}

bool GapRecord::hides(const SegmentRecord& segment) const {
  return segment.chain == chain && segment.last >= sequence && segment.timeline == timeline;
}

Utc next_rank(const Catalog& catalog, Utc now) {
  Utc latest{};
  const auto follow = [&](Utc rank) {
    if (rank < now + kMaxRankLead) latest = std::max(latest, rank);
  };
  for (const BackupRecord& backup : catalog.backups) follow(backup.rank());
  for (const GapRecord& gap : catalog.gaps) follow(gap.rank());
  for (const VerificationRecord& each : catalog.verifications) follow(each.rank());
  for (const SegmentRecord& segment : catalog.segments) {
    follow(segment.chain);
    follow(segment.end_time());
  }
  return latest + Duration{1};
}

const BackupRecord* Catalog::find_backup(std::string_view id) const {
  const auto found =
      std::ranges::find_if(backups, [&](const BackupRecord& each) { return each.is_named(id); });
  return found == backups.end() ? nullptr : &*found;
}

const VerificationRecord* Catalog::last_verification(const BackupRecord& backup) const {
  const auto found = std::ranges::find(verifications.rbegin(), verifications.rend(), backup.id(),
                                       &VerificationRecord::backup);
  return found == verifications.rend() ? nullptr : &*found;
}

const OwnerRecord* Catalog::owner() const {
  return owners.empty() ? nullptr : &owners.back();
}

bool Catalog::is_misdated(const BackupRecord& backup) const {
  return std::ranges::any_of(backups, [&](const BackupRecord& other) {
    return other.rank() > backup.rank() && other.time < backup.time;
  });
}

bool Catalog::verified(const BackupRecord& backup) const {
  const VerificationRecord* last = last_verification(backup);
  return last != nullptr && last->passed;
}

bool Catalog::failed_verification(const BackupRecord& backup) const {
  const VerificationRecord* last = last_verification(backup);
  return last != nullptr && !last->passed;
}

}  // namespace skep::backup
