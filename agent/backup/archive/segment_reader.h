// Reads the transactions of an archived segment.

#pragma once

#include "agent/backup/binlog/transactions.h"
#include "agent/backup/repository/repository.h"

namespace skep::backup {

/// Downloads `segment` until `visitor` stops. Fails like the repository or `visitor`, and with
/// Reason::BinlogArchiveMismatch if the content is not what the record describes.
Result<void> read_segment(Repository& repository, const SegmentRecord& segment,
                          const binlog::Visitor& visitor);

}  // namespace skep::backup
