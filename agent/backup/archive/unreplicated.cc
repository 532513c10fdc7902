#include "agent/backup/archive/unreplicated.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "agent/backup/archive/binlog_files.h"
#include "agent/backup/binlog/writer.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

Error incomplete_binlogs(std::string evidence) {
  return refusal(Reason::BinlogGap, "this member's binlogs may lack unreplicated transactions",
                 {.cause = "Binlogs have been purged, or lost in a crash or an SST.",
                  .evidence = {std::move(evidence)},
                  .fix = {"Try another member.",
                          "skep backup events  # lists the transactions that have been archived"}});
}

/// Finds the transactions to export. Only its end shows whether one is internal, and it can be too
/// large to keep in memory until then.
///
/// Unlike follow_history(), it goes on where the numbers jump or go back, as they can after the
/// outage that has led to a promotion.
class UnreplicatedSearch {
 public:
  UnreplicatedSearch(std::uint32_t domain, std::uint64_t replicated)
      : domain_(domain), replicated_(replicated) {}

  Result<void> run(const std::string& directory) {
    ASSIGN_OR_RETURN(auto files, list_binlogs(directory));
    std::ranges::reverse(files);
    for (const std::uint32_t file : files) {
      auto read = search_file(directory, file);
      if (read) continue;
      // A power cut can leave garbage at the end of a file.
      if (read.error().code != Code::Corrupt || file == files.back())
        return std::move(read).error().within(binlog_name(file));
      follows_garbage_ = true;
    }
    if (!previous_) return incomplete_binlogs("they have no transaction of the cluster");
    return {};
  }

  /// The offsets at which the transactions begin, by file.
  const std::map<std::uint32_t, std::vector<std::uint64_t>>& found() const { return found_; }
  /// The format description event of the newest file.
  const std::string& format() const { return format_; }

 private:
  Result<binlog::Ending> search_file(const std::string& directory, std::uint32_t file) {
    binlog::Visitor visitor{.domain = domain_};
    visitor.on_format = [&](const std::string& event) { format_ = event; };
    visitor.on_transaction = [&](const binlog::Transaction& transaction) -> Result<binlog::Next> {
      if (transaction.is_of_cluster()) RETURN_IF_ERROR(add(transaction, file));
      return binlog::Next::Continue;
    };
    BinlogPosition position{.file = file};
    return read_binlog(directory, position, visitor);
  }

  Result<void> add(const binlog::Transaction& transaction, std::uint32_t file) {
    const std::uint64_t sequence = transaction.gtid.sequence;
    const bool may_lack_previous = !previous_ || follows_garbage_;
    if (may_lack_previous && sequence > std::max(previous_.value_or(0), replicated_) + 1)
      return incomplete_binlogs("they lack what precedes GTID " + to_string(transaction.gtid));
    const bool is_unreplicated = has_passed_ || sequence > replicated_;
    if (is_unreplicated && !transaction.internal) found_[file].push_back(transaction.begin);
    has_passed_ = has_passed_ || sequence >= replicated_;
    previous_ = sequence;
    follows_garbage_ = false;
    return {};
  }

  std::uint32_t domain_;
  std::uint64_t replicated_;
  std::optional<std::uint64_t> previous_;  // The number of the cluster's last transaction so far.
  bool has_passed_ = false;                // All further transactions are unreplicated.
  bool follows_garbage_ = false;
  std::map<std::uint32_t, std::vector<std::uint64_t>> found_;
  std::string format_;
};

/// Copies the transactions of `file` that begin at `offsets`, which is sorted and not empty.
Result<void> copy_transactions_at(const std::string& directory, std::uint32_t file,
                                  const std::vector<std::uint64_t>& offsets,
                                  binlog::Writer& writer) {
  binlog::Visitor visitor;
  visitor.on_format = [&](const std::string& format) { writer.set_format(format); };
  visitor.on_bytes = [&](const binlog::Transaction& transaction, std::string_view bytes) {
    const bool is_wanted = std::ranges::binary_search(offsets, transaction.begin);
    return is_wanted ? writer.write(bytes) : Result<void>{};
  };
  visitor.on_transaction = [&](const binlog::Transaction& transaction) {
    return transaction.begin == offsets.back() ? binlog::Next::Stop : binlog::Next::Continue;
  };
  BinlogPosition position{.file = file};
  ASSIGN_OR_RETURN(const auto ending, read_binlog(directory, position, visitor));
  if (ending == binlog::Ending::Stopped) return {};
  return incomplete_binlogs(binlog_name(file) + " has changed");
}

}  // namespace

Result<std::uint64_t> export_unreplicated(const std::string& directory, std::uint32_t domain,
                                          std::uint64_t replicated, const binlog::Sink& sink) {
  UnreplicatedSearch search(domain, replicated);
  RETURN_IF_ERROR(search.run(directory));
  binlog::Writer writer(sink);
  if (search.found().empty()) writer.set_format(search.format());
  std::uint64_t count = 0;
  for (const auto& [file, offsets] : search.found()) {
    RETURN_IF_ERROR(copy_transactions_at(directory, file, offsets, writer));
    count += offsets.size();
  }
  RETURN_IF_ERROR(writer.flush());
  return count;
}

}  // namespace skep::backup
