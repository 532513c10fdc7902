#include "agent/backup/archive/binlog_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "agent/backup/repository/pipe_io.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// How far to look back for a transaction with an Xid. Each start of a member adds empty files.
constexpr std::uint32_t kMaxFilesBeforeXid = 16;

/// Returns the fingerprint of the cluster's last transaction up to `end`, or else `previous`.
std::string last_fingerprint(const std::string& directory, std::uint32_t domain, std::uint32_t file,
                             std::uint64_t end, std::string previous) {
  binlog::Visitor visitor{.previous_fingerprint = previous, .domain = domain};
  visitor.on_transaction = [&](const binlog::Transaction& transaction) {
    if (transaction.is_of_cluster()) previous = transaction.fingerprint;
    return transaction.end < end ? binlog::Next::Continue : binlog::Next::Stop;
  };
  BinlogPosition position{.file = file};
  (void)read_binlog(directory, position, visitor);  // The file may be gone, or end with garbage.
  return previous;
}

}  // namespace

std::string binlog_name(std::uint32_t file) {
  return fmt::format("{}.{:06}", protocol::kBinlogName, file);
}

std::optional<std::uint32_t> binlog_number(std::string_view name) {
  const auto number = parse_integer<std::uint32_t>(name.substr(name.rfind('.') + 1));
  return number && name == binlog_name(*number) ? number : std::nullopt;
}

Result<std::vector<std::uint32_t>> list_binlogs(const std::string& directory) {
  ASSIGN_OR_RETURN(const auto names, list_directory(directory));
  std::vector<std::uint32_t> files;
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    if (const auto number = binlog_number(name)) files.push_back(*number);
  }
  std::ranges::sort(files, std::greater{});
  return files;
}

Result<binlog::Ending> read_binlog(const std::string& directory, BinlogPosition& position,
                                   const binlog::Visitor& visitor) {
  const std::string path = directory + "/" + binlog_name(position.file);
  // The directory belongs to the server's user, who could put a link or a FIFO there.
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.is_open() && errno == ENOENT) return Error{Code::NotFound, "the file was removed"};
  struct stat status {};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) return errno_error(path);

  binlog::EventReader events([&](std::uint64_t at, std::span<char> buffer) -> Result<std::size_t> {
    const ssize_t count = ::pread(file.get(), buffer.data(), buffer.size(), static_cast<off_t>(at));
    if (count < 0) return errno_error(path);
    return static_cast<std::size_t>(count);
  });
  ASSIGN_OR_RETURN(const auto started, events.read_format());
  const std::string identity = std::to_string(status.st_ino) + events.format();
  if (position.offset > 0) {
    if (identity != position.identity || std::cmp_less(status.st_size, position.offset)) {
      return Error{Code::NotFound, "the file was replaced"};
    }
    events.seek(position.offset);
  }
  if (!started) return binlog::Ending::Input;
  position.identity = identity;

  binlog::Visitor advancing = visitor;
  advancing.on_transaction = [&](const binlog::Transaction& transaction) {
    position.offset = transaction.end;
    return visitor.on_transaction(transaction);
  };
  return binlog::read_transactions(events, advancing);
}

std::string complete_fingerprint(const std::string& directory, std::uint32_t file,
                                 const binlog::Transaction& transaction) {
  if (binlog::seqno_of(transaction.fingerprint) != 0) return transaction.fingerprint;
  const std::uint32_t domain = transaction.gtid.domain;
  std::string previous;
  std::uint32_t next = file;
  while (binlog::seqno_of(previous) == 0 && next > 1 && file - next < kMaxFilesBeforeXid) {
    previous = last_fingerprint(directory, domain, --next, UINT64_MAX, "");
  }
  while (++next < file) previous = last_fingerprint(directory, domain, next, UINT64_MAX, previous);
  const std::string complete = last_fingerprint(directory, domain, file, transaction.end, previous);
  return binlog::is_same_transaction(complete, transaction.fingerprint) ? complete
                                                                        : transaction.fingerprint;
}

}  // namespace skep::backup
