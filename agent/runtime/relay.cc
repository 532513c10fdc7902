#include "agent/runtime/relay.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>
#include <utility>

#include "common/descriptor.h"
#include "common/files.h"

namespace skep::agent {
namespace {

Error errno_error(const std::string& what) {
  return Error{Code::Unavailable, what + ": " + std::strerror(errno)};
}

/// Removes the socket file on destruction, unless a newer relay has replaced it.
class SocketFileGuard {
 public:
  explicit SocketFileGuard(std::string path) : path_(std::move(path)), file_(file_id(path_)) {}
  SocketFileGuard(const SocketFileGuard&) = delete;
  SocketFileGuard& operator=(const SocketFileGuard&) = delete;
  ~SocketFileGuard() {
    if (file_ == file_id(path_)) ::unlink(path_.c_str());
  }

 private:
  using FileId = std::pair<dev_t, ino_t>;
  static FileId file_id(const std::string& path) {
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 ? FileId{info.st_dev, info.st_ino} : FileId{};
  }

  std::string path_;
  FileId file_;
};

Result<Descriptor> listen_on(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path)
    return Error{Code::Invalid, path + ": socket path is too long"};
  std::memcpy(address.sun_path, path.c_str(), path.size());
  Descriptor listening(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!listening.is_open()) return errno_error("socket");
  ::unlink(path.c_str());
  // Create the socket with mode 0600. Changing the umask is safe, as there is no other thread.
  const mode_t before = ::umask(0177);
  const int bound =
      ::bind(listening.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
  ::umask(before);
  if (bound != 0 || ::listen(listening.get(), 1) != 0) return errno_error(path);
  return listening;
}

/// Copies the available bytes. Returns false if either side has closed.
bool forward_bytes(int from, int to) {
  std::array<char, 16384> buffer;
  const ssize_t bytes_read = ::read(from, buffer.data(), buffer.size());
  if (bytes_read < 0) return errno == EINTR;
  return bytes_read > 0 && write_all(to, {buffer.data(), static_cast<std::size_t>(bytes_read)});
}

Error superseded_error() {
  return {Code::Refused, "a newer coordinator manages this node"};
}

Result<void> forward_until_closed(int agent, int in, int out,
                                  const std::function<bool()>& is_superseded) {
  constexpr int kCheckIntervalMs = 1'000;
  std::array<pollfd, 2> fds{pollfd{agent, POLLIN, 0}, pollfd{in, POLLIN, 0}};
  while (!is_superseded()) {
    if (::poll(fds.data(), fds.size(), kCheckIntervalMs) < 0 && errno != EINTR) return {};
    if (fds[0].revents != 0 && !forward_bytes(agent, out)) return {};
    if (fds[1].revents != 0 && !forward_bytes(in, agent)) return {};
  }
  return superseded_error();
}

}  // namespace

Result<void> relay(const std::string& path, int in, int out, Duration timeout,
                   const std::function<bool()>& is_superseded) {
  if (is_superseded()) return superseded_error();
  RETURN_IF_ERROR(make_directory(path.substr(0, path.rfind('/'))));
  ASSIGN_OR_RETURN(auto listening, listen_on(path));
  const SocketFileGuard guard(path);
  // Also watch `in`, which hangs up when the SSH session closes.
  std::array<pollfd, 2> fds{pollfd{listening.get(), POLLIN, 0}, pollfd{in, 0, 0}};
  const int ready = ::poll(fds.data(), fds.size(), static_cast<int>(timeout.count()));
  if (ready == 0) return Error{Code::TimedOut, "the agent did not connect to " + path};
  if (ready < 0) return errno_error(path);
  if (fds[0].revents == 0)
    return Error{Code::Unavailable, "stdin was closed before the agent connected"};
  const Descriptor agent(::accept4(listening.get(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!agent.is_open()) return errno_error(path);
  listening.close();
  return forward_until_closed(agent.get(), in, out, is_superseded);
}

}  // namespace skep::agent
