// Keeps the members' GTIDs equal. Each member counts them by itself, and any client can
// move that count with wsrep_gtid_seq_no. See agent/reconcilers/galera/member/binlog.md.

#pragma once

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

/// Commits a transaction that makes all members continue from the same sequence number, which
/// nothing in `catalog` uses. A GTID therefore also identifies its timeline and chain. Fails if the
/// member cannot commit.
Result<void> align_gtids(const protocol::BackupSettings& settings, const Catalog& catalog);

}  // namespace skep::backup
