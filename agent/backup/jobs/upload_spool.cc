#include "agent/backup/jobs/upload_spool.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/scratch/tool.h"
#include "common/descriptor.h"

namespace skep::backup {
namespace {

constexpr std::size_t kSpoolPiece = kib(256).count;
/// The space of what has been sent is freed in steps of this size.
constexpr off_t kSpoolFreeStep = mib(64).count;
constexpr Duration kSpoolInputWait{100};

/// A queue of bytes in a sparse file, between two pipes.
struct Spool {
  int from;
  int to;
  Descriptor file;
  off_t begin = 0;
  off_t end = 0;
  bool input_ended = false;
  std::string buffer = std::string(kSpoolPiece, '\0');

  Bytes size() const { return {static_cast<std::uint64_t>(end - begin)}; }

  Result<void> pass_through() {
    if (!becomes_ready(from, POLLIN, kSpoolInputWait)) return {};
    const ssize_t moved = ::splice(from, nullptr, to, nullptr, kSpoolPiece, 0);
    if (moved < 0 && errno != EAGAIN) return errno_error("backup stream");
    input_ended = moved == 0;
    return {};
  }

  Result<void> receive(std::size_t limit, Duration wait) {
    if (input_ended || !becomes_ready(from, POLLIN, wait)) return {};
    const ssize_t received = ::read(from, buffer.data(), limit);
    if (received < 0) return errno_error("backup stream");
    input_ended = received == 0;
    end += received;
    return write_fully(file.get(), {buffer.data(), static_cast<std::size_t>(received)});
  }

  Result<void> catch_up() {
    const ssize_t stored = ::pread(file.get(), buffer.data(), buffer.size(), begin);
    if (stored <= 0) return errno_error("cannot read the spooled backup");
    const ssize_t sent = ::write(to, buffer.data(), static_cast<std::size_t>(stored));
    if (sent < 0) return errno == EAGAIN ? Result<void>{} : errno_error("backup stream");
    begin += sent;
    if (begin % kSpoolFreeStep < sent)
      ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, begin);
    if (begin == end) return {};
    return receive(static_cast<std::size_t>(sent) / 2 + 1, Duration{0});
  }
};

}  // namespace

Result<void> move_with_spool(int from, int to, const SpoolSettings& settings,
                             const std::stop_token& stop) {
  Spool spool{from, to,
              Descriptor(::open(settings.directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600))};
  if (!spool.file.is_open()) return errno_error(settings.directory);
  ::fcntl(to, F_SETFL, O_NONBLOCK);
  for (bool spooling = false; !spool.input_ended || spool.size().count > 0;) {
    if (stop.stop_requested()) return Error{Code::Unavailable, "the upload was stopped"};
    const bool accepts = becomes_ready(to, POLLOUT, spooling ? Duration{0} : settings.stall_time);
    spooling = !accepts && !spool.input_ended && settings.may_grow(spool.size());
    if (spooling) RETURN_IF_ERROR(spool.receive(kSpoolPiece, kSpoolInputWait));
    if (accepts) RETURN_IF_ERROR(spool.size().count > 0 ? spool.catch_up() : spool.pass_through());
  }
  return {};
}

}  // namespace skep::backup
