#include "agent/backup/plan/catalog.h"

#include <algorithm>

namespace skep::backup {

const BackupRecord* Catalog::find_backup(std::string_view id) const {
  const auto found = std::ranges::find(backups, id, &BackupRecord::id);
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

bool Catalog::verified(const BackupRecord& backup) const {
  const VerificationRecord* last = last_verification(backup);
  return last != nullptr && last->passed;
}

bool Catalog::failed_verification(const BackupRecord& backup) const {
  const VerificationRecord* last = last_verification(backup);
  return last != nullptr && !last->passed;
}

}  // namespace skep::backup
