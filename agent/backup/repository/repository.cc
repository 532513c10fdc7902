#include "agent/backup/repository/repository.h"

#include "agent/backup/repository/pipe_io.h"
#include "common/reasons/backup.h"

namespace skep::backup {

Result<Snapshot> Repository::add(const Record& record, std::string_view content) {
  // restic refuses empty input.
  return upload(record,
                [&](int pipe) { return write_fully(pipe, content.empty() ? "\n" : content); });
}

Result<std::string> Repository::read(const Record& record, Bytes max) {
  std::string content;
  RETURN_IF_ERROR(download(record, collect_into(content, max)));
  return content;
}

Result<Catalog> Repository::claim(const Claimant& claimant, bool may_initialize) {
  auto current = catalog();
  if (may_initialize && !current && current.error().reason == Reason::RepositoryNotFound) {
    RETURN_IF_ERROR(initialize());
    current = catalog();
  }
  if (!current) return current;
  ASSIGN_OR_RETURN(const auto owner, decide_claim(*current, claimant));
  if (!owner) return current;
  RETURN_IF_ERROR(add(*owner));
  // Another cluster may have made its claim at the same time.
  current = catalog();
  if (!current) return current;
  RETURN_IF_ERROR(decide_claim(*current, claimant));
  return current;
}

}  // namespace skep::backup
