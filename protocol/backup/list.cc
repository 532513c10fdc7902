#include "protocol/backup/list.h"

#include "common/reasons/backup.h"

namespace skep::protocol {

bool ListedFailure::is_repository_damage() const {
  return reason == Reason::RepositoryCorrupted || reason == Reason::BinlogArchiveDamaged;
}

}  // namespace skep::protocol
