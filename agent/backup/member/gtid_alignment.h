// Makes the members' GTIDs equal. Each member counts them by itself, so a difference would last.

#pragma once

#include "agent/backup/plan/catalog.h"
#include "common/result.h"
#include "protocol/backup_settings.h"

namespace skep::backup {

/// Commits one transaction that makes all members continue from the same sequence number. That is
/// higher than any in `catalog`, so a GTID also identifies its timeline. Fails if the member
/// cannot commit.
Result<void> align_gtids(const protocol::BackupSettings& settings, const Catalog& catalog);

}  // namespace skep::backup
