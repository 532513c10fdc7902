#include "agent/backup/jobs/ddl_log_filter.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <thread>

#include "agent/backup/mariadb/ddl_log.h"
#include "agent/backup/repository/pipe_io.h"

namespace skep::backup {
namespace {

/// The member is paused while mariadb-backup waits for the log.
constexpr Duration kDdlReaderCheckInterval{20};
/// An entry has four names of at most 320 bytes.
constexpr std::size_t kMaxDdlEntryBytes = 4'096;

Result<void> copy_needed_ddl_entries(const std::string& data_directory, int output) {
  const std::string path = data_directory + "/" + kDdlLogName;
  // The directory belongs to the server's user, who could put a link or a FIFO there.
  const Descriptor log(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!log.is_open()) return errno_error(path);
  const auto exists = [&](const std::string& file) {
    return ::access((data_directory + "/" + file).c_str(), F_OK) == 0;
  };
  std::string line;
  return read_chunks(log.get(), [&](std::string_view bytes) -> Result<void> {
    for (const char c : bytes) {
      line += c;
      if (line.size() > kMaxDdlEntryBytes) return Error{Code::Corrupt, path + " is malformed"};
      if (c != '\n') continue;
      if (is_needed_ddl_entry(line.substr(0, line.size() - 1), exists)) {
        RETURN_IF_ERROR(write_fully(output, line));
      }
      line.clear();
    }
    return {};
  });
}

}  // namespace

Result<std::string> make_ddl_log_fifo(const ScratchDirectory& scratch,
                                      const std::string& data_directory) {
  // The file appears with the right owner or not at all, and never replaces that of an SST.
  const std::string empty = scratch.control() + "/empty";
  const std::string log = data_directory + "/" + kDdlLogName;
  ASSIGN_OR_RETURN(const auto file, create_database_file(empty, ""));
  if (::link(empty.c_str(), log.c_str()) != 0 && errno != EEXIST) return errno_error(log);
  ::unlink(empty.c_str());

  std::string fifo = scratch.control() + "/" + kDdlLogName;
  if (::mkfifo(fifo.c_str(), 0600) != 0 || ::chmod(fifo.c_str(), 0644) != 0) {
    return errno_error(fifo);
  }
  return fifo;
}

Result<void> serve_ddl_log(const std::string& fifo, const std::string& data_directory,
                           const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const Descriptor output(::open(fifo.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
    if (output.is_open()) {
      if (::fcntl(output.get(), F_SETFL, 0) != 0) return errno_error(fifo);
      return copy_needed_ddl_entries(data_directory, output.get());
    }
    if (errno != ENXIO) return errno_error(fifo);
    std::this_thread::sleep_for(kDdlReaderCheckInterval);
  }
  return {};
}

}  // namespace skep::backup
