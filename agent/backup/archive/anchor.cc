#include "agent/backup/archive/anchor.h"

#include "agent/backup/archive/binlog_files.h"

namespace skep::backup {

void Anchor::apply_to(BackupRecord& backup) const {
  backup.gtid = gtid;
  backup.fingerprint = fingerprint;
  backup.imported_gtid = imported_gtid;
}

Result<Anchor> find_anchor(const std::string& data_directory, std::uint32_t domain,
                           const std::string& file, std::uint64_t offset) {
  const std::uint32_t newest = binlog_number(file.substr(file.rfind('/') + 1)).value_or(0);
  std::string imported_gtid;
  for (std::uint32_t number = newest; number > 0; --number) {
    std::optional<binlog::Transaction> last;
    std::string imported_here;
    const auto visit = [&](const binlog::Transaction& transaction) {
      if (number == newest && transaction.end > offset) return binlog::Next::Stop;
      if (transaction.is_of_cluster()) {
        last = transaction;
        imported_here.clear();
      } else if (!transaction.is_local()) {
        imported_here = to_string(transaction.gtid);
      }
      return binlog::Next::Continue;
    };
    BinlogPosition position{.file = number};
    auto read = read_binlog(data_directory, position, {.on_transaction = visit, .domain = domain});
    if (!read) return std::move(read).error().within(binlog_name(number));
    if (imported_gtid.empty()) imported_gtid = imported_here;
    if (!last) continue;
    return Anchor{.gtid = to_string(last->gtid),
                  .fingerprint = complete_fingerprint(data_directory, number, *last),
                  .imported_gtid = imported_gtid};
  }
  return Error{Code::NotFound, "the binlogs contain no transaction of the cluster"};
}

}  // namespace skep::backup
