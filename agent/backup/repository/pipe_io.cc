#include "agent/backup/repository/pipe_io.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace skep::backup {

Error errno_error(std::string_view what) {
  return Error{Code::Unavailable, std::strerror(errno)}.within(what);
}

Result<Pipe> make_bulk_pipe() {
  auto pipe = make_pipe();
  if (pipe) ::fcntl(pipe->read.get(), F_SETPIPE_SZ, static_cast<int>(mib(1).count));
  return pipe;
}

Result<void> write_fully(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(descriptor, bytes.data(), bytes.size());
    if (count < 0 && errno != EINTR) return errno_error("cannot write");
    if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return {};
}

Result<void> read_chunks(int descriptor,
                         const std::function<Result<void>(std::string_view)>& sink) {
  std::string buffer(kib(256).count, '\0');
  while (true) {
    const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
    if (count == 0) return {};
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return errno_error("cannot read");
    RETURN_IF_ERROR(sink({buffer.data(), static_cast<std::size_t>(count)}));
  }
}

Result<void> move_stream(int from, int to, const std::function<void(Bytes)>& on_progress) {
  for (Bytes total;;) {
    const auto moved = TEMP_FAILURE_RETRY(::splice(from, nullptr, to, nullptr, mib(1).count, 0));
    if (moved < 0) return errno_error("splice");
    if (moved == 0) return {};
    total.count += static_cast<std::uint64_t>(moved);
    on_progress(total);
  }
}

std::function<Result<void>(int)> collect_into(std::string& text, Bytes max) {
  return [&text, max](int descriptor) {
    return read_chunks(descriptor, [&](std::string_view chunk) -> Result<void> {
      text += chunk;
      if (text.size() <= max.count) return {};
      return Error{Code::Corrupt, "the input is larger than " + format_bytes(max)};
    });
  };
}

}  // namespace skep::backup
