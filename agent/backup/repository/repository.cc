#include "agent/backup/repository/repository.h"

#include "agent/backup/repository/pipe_io.h"
#include "common/reason.h"

namespace skep::backup {

Result<Snapshot> Repository::add(const Record& record, std::string_view content) {
  // restic refuses empty input.
  return upload(record,
                [&](int pipe) { return write_fully(pipe, content.empty() ? "\n" : content); });
}

Result<std::string> Repository::read(const Record& record, Bytes max) {
  std::string content;
  auto result = download(record, collect_into(content, max));
  if (!result) return std::move(result).error();
  return content;
}

Result<Catalog> Repository::claim(const Claimant& claimant) {
  auto current = catalog();
  if (!current && current.error().reason == Reason::RepositoryNotFound) {
    if (auto created = initialize(); !created) return std::move(created).error();
    current = catalog();
  }
  if (!current) return current;
  const auto owner = decide_claim(*current, claimant);
  if (!owner) return owner.error();
  if (!*owner) return current;
  if (auto added = add(**owner); !added) return std::move(added).error();
  // Another cluster may have made its claim at the same time.
  current = catalog();
  if (!current) return current;
  if (auto won = decide_claim(*current, claimant); !won) return std::move(won).error();
  return current;
}

}  // namespace skep::backup
