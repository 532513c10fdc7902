#include "coordinator/api/http/limited_stream.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <vector>

#include "common/check.h"

namespace skep::coordinator {
namespace {

/// A client that has not sent its request in this time gives way if others wait for a worker.
constexpr Duration kRequestGracePeriod{1'000};
constexpr Duration kBacklogCheckInterval{100};

}  // namespace

LimitedStream::LimitedStream(int connection, int listener, const HttpLimits& limits,
                             const TlsContext& tls)
    : connection_(connection),
      listener_(listener),
      limits_(limits),
      bytes_left_(limits.request_size.count),
      request_deadline_(SystemClock().now().tick + limits.timeout),
      bio_(BIO_new_socket(connection, BIO_NOCLOSE)) {
  CHECK(bio_ != nullptr, "out of memory");
  if (!tls) return;
  BIO* filter = BIO_new_ssl(tls.get(), /*client=*/0);  // The first read performs the handshake.
  CHECK(filter != nullptr, "out of memory");
  bio_.reset(BIO_push(filter, bio_.release()));
}

LimitedStream::~LimitedStream() {
  bio_.reset();
  ERR_clear_error();  // This thread's next connection would take these errors for its own.
  // Closing with unread input resets the connection, and the client may lose the response.
  std::vector<char> unread(limits_.request_size.count);
  ::recv(connection_, unread.data(), unread.size(), 0);
}

ssize_t LimitedStream::read(char* data, std::size_t size) {
  if (bytes_left_ == 0) return -1;
  std::size_t received = 0;
  while (BIO_read_ex(bio_.get(), data, std::min(size, bytes_left_), &received) != 1) {
    const Tick now = SystemClock().now().tick;
    if (BIO_should_retry(bio_.get()) == 0 || now >= request_deadline_) return -1;
    const Tick accepted_at = request_deadline_ - limits_.timeout;
    pollfd backlog{.fd = listener_};  // Without events, it reports only a shutdown.
    if (now - accepted_at >= kRequestGracePeriod) backlog.events = POLLIN;
    if (::poll(&backlog, 1, 0) > 0) return -1;
    wait_to_retry(std::min(request_deadline_, now + kBacklogCheckInterval));
  }
  bytes_left_ -= received;
  return static_cast<ssize_t>(received);
}

ssize_t LimitedStream::write(const char* data, std::size_t size) {
  const Tick deadline = SystemClock().now().tick + limits_.timeout;
  for (std::size_t sent = 0; sent < size;) {
    std::size_t written = 0;
    if (BIO_write_ex(bio_.get(), data + sent, size - sent, &written) == 1) {
      sent += written;
    } else if (!wait_to_retry(deadline)) {
      return -1;
    }
  }
  return static_cast<ssize_t>(size);
}

bool LimitedStream::wait_to_retry(Tick deadline) const {
  if (BIO_should_retry(bio_.get()) == 0) return false;
  const short event = BIO_should_read(bio_.get()) != 0 ? POLLIN : POLLOUT;
  std::array watched{pollfd{.fd = connection_, .events = event}, pollfd{.fd = listener_}};
  for (;;) {
    const Duration left = deadline - SystemClock().now().tick;
    if (left.count() <= 0) return false;
    const int ready = ::poll(watched.data(), watched.size(), static_cast<int>(left.count()));
    if (ready >= 0 || errno != EINTR) return ready > 0 && watched[1].revents == 0;
  }
}

}  // namespace skep::coordinator
