#include "agent/backup/jobs/mbstream.h"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "agent/backup/mariadb/mbstream_format.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/scratch/tool.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// mariadb-backup has about one for each of its threads.
constexpr std::size_t kMaxOpenFiles = 100'000;

Error malformed_stream() {
  return {Code::Corrupt,
          "the output of mariadb-backup is truncated or has an unknown format",
          Reason::BackupToolFailed,
          {.fix = {"Run `skep backup create` again."}}};
}

Error stalled_upload(Duration timeout) {
  return {Code::TimedOut,
          "the repository accepted no data for " + format_duration(timeout),
          Reason::RepositoryUnreachable,
          {.cause = "The backup was stopped so that it does not keep the member locked.",
           .fix = {"Check the repository's server, then run `skep backup create`."}}};
}

/// Forwards all that it reads. After an error, every call does nothing.
struct Forwarder {
  int from;
  int to;
  Duration stall_timeout;
  std::function<bool()> may_wait;
  PathCheck check_path;
  StreamSummary summary{};
  Result<void> state{};

  void fail(Error error) {
    if (state) state = std::move(error);
  }

  bool at_end() const {
    pollfd entry{.fd = from, .events = POLLIN, .revents = 0};
    return TEMP_FAILURE_RETRY(::poll(&entry, 1, -1)) > 0 && (entry.revents & POLLIN) == 0;
  }

  bool can_write() {
    while (state && !becomes_ready(to, POLLOUT, stall_timeout)) {
      if (!may_wait()) fail(stalled_upload(stall_timeout));
    }
    return state.has_value();
  }

  /// Accounts for the result of a system call, and returns the number of bytes.
  std::size_t count(ssize_t result) {
    if (result <= 0) fail(result == 0 ? malformed_stream() : errno_error("backup stream"));
    const std::size_t size = result > 0 ? static_cast<std::size_t>(result) : 0;
    summary.size.count += size;
    return size;
  }

  void skip(std::uint64_t size) {
    while (size > 0 && can_write()) {
      size -= count(TEMP_FAILURE_RETRY(::splice(from, nullptr, to, nullptr, size, 0)));
    }
  }

  std::string text(std::uint64_t size, const PathCheck& check = {}) {
    if (size > PIPE_BUF) fail(malformed_stream());
    std::string bytes(state ? size : 0, '\0');
    for (std::size_t done = 0; done < size && state;) {
      done += count(TEMP_FAILURE_RETRY(::read(from, &bytes[done], size - done)));
    }
    if (state && check) state = check(bytes);
    if (can_write()) state = write_fully(to, bytes);
    return bytes;
  }

  std::uint64_t number(std::size_t size) { return chunk_number(text(size)); }
  std::string path() { return text(number(4), check_path); }

  /// Forwards a payload, and appends it to `kept` up to a limit.
  void keep(std::uint64_t size, std::string& kept) {
    const std::uint64_t part = std::min<std::uint64_t>(size, PIPE_BUF - kept.size());
    kept += text(part);
    skip(size - part);
  }
};

void forward_payload(Forwarder& stream, const std::string& path) {
  const std::uint64_t size = stream.number(8);
  stream.skip(8 + 4);  // The offset and the checksum.
  if (contains(info_file_names("galera_info"), path)) {
    stream.summary.position = parse_galera_info(stream.text(size));
  } else if (contains(info_file_names("binlog_info"), path)) {
    stream.summary.binlog = parse_binlog_info(stream.text(size));
  } else if (contains(info_file_names("info"), path)) {
    stream.keep(size, stream.summary.info);
  } else if (path == "backup-my.cnf") {
    stream.keep(size, stream.summary.options);
  } else {
    stream.skip(size);
  }
}

void forward_chunk(Forwarder& stream) {
  if (stream.text(kChunkMagic.size()) != kChunkMagic) stream.fail(malformed_stream());
  stream.skip(1);  // The flags.
  const auto type = static_cast<ChunkType>(stream.number(1));
  const std::string path = stream.path();
  std::set<std::string>& open_files = stream.summary.open_files;
  if (type == ChunkType::Payload) open_files.insert(path);
  if (type != ChunkType::Payload && type != ChunkType::Seek) open_files.erase(path);
  if (open_files.size() > kMaxOpenFiles) stream.fail(malformed_stream());
  switch (type) {
    case ChunkType::Payload:
      return forward_payload(stream, path);
    case ChunkType::Rename:
      stream.path();
      return;
    case ChunkType::Seek:
      return stream.skip(8);
    case ChunkType::Remove:
    case ChunkType::End:
      return;
  }
  stream.fail(malformed_stream());
}

}  // namespace

Result<StreamSummary> forward_mbstream(int from, int to, Duration stall_timeout,
                                       const std::function<bool()>& may_wait,
                                       const StreamObserver& observe, const PathCheck& check_path) {
  Forwarder stream{.from = from,
                   .to = to,
                   .stall_timeout = stall_timeout,
                   .may_wait = may_wait,
                   .check_path = check_path};
  while (stream.state && !stream.at_end()) {
    stream.state = observe(stream.summary);
    forward_chunk(stream);
  }
  if (!stream.state) return stream.state.error();
  return stream.summary;
}

}  // namespace skep::backup
