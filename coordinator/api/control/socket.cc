#include "coordinator/api/control/socket.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <list>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/json.h"
#include "common/json_codec.h"
#include "common/spawn.h"
#include "coordinator/api/control/limits.h"

namespace skep::coordinator {
namespace {

/// Further clients wait in the listen backlog.
constexpr std::size_t kMaxClients = 64;
/// Further connections are closed at once, so that the group cannot keep root waiting, nor one
/// member the others.
constexpr std::ptrdiff_t kMaxClientsOfGroup = 32;
constexpr std::ptrdiff_t kMaxClientsOfMember = 16;
/// Keeps a flood of connections from starving the event loop.
constexpr int kMaxAcceptsPerPump = 256;
/// The kernel allows 65,536 groups per user, but about ten is typical.
constexpr std::size_t kMaxPeerGroups = 1'024;

constexpr const char* kSocketName = "control.sock";
constexpr const char* kRefusalKey = "refusal";

Error socket_error(const std::string& what) {
  return Error{Code::Unavailable, what + ": " + std::strerror(errno)};
}

/// sun_path holds only 107 characters, so the path goes through a descriptor of the directory.
struct SocketAddress {
  Descriptor directory;
  sockaddr_un name{};
};

Result<SocketAddress> socket_address(const std::string& directory) {
  SocketAddress address;
  address.directory = Descriptor(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!address.directory.is_open()) return socket_error(directory);
  address.name.sun_family = AF_UNIX;
  const std::string path =
      "/proc/self/fd/" + std::to_string(address.directory.get()) + "/" + kSocketName;
  path.copy(static_cast<char*>(address.name.sun_path), sizeof(address.name.sun_path) - 1);
  return address;
}

const sockaddr* as_sockaddr(const sockaddr_un& name) {
  return reinterpret_cast<const sockaddr*>(&name);
}

Descriptor make_socket(int flags) {
  return Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | flags, 0));
}

/// One connection, with its partly read request or partly written response.
struct Client {
  Descriptor socket;
  Peer peer;
  Tick connected_at;
  std::string input;
  std::optional<Result<ControlRequest>> request;
  std::string output;
  std::size_t sent = 0;
};

/// Returns the peer's supplementary groups. The list is empty before Linux 4.13.
std::vector<gid_t> peer_groups(int socket) {
  std::vector<gid_t> groups(kMaxPeerGroups);
  auto size = static_cast<socklen_t>(groups.size() * sizeof(gid_t));
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, groups.data(), &size) != 0) return {};
  groups.resize(size / sizeof(gid_t));
  return groups;
}

/// Returns nullopt if the peer is not allowed to use the socket.
std::optional<Peer> authorize_peer(int socket, const SocketAccess& access) {
  ucred credentials{};
  socklen_t size = sizeof credentials;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &credentials, &size) != 0) return std::nullopt;
  const Peer peer{.pid = credentials.pid,
                  .uid = credentials.uid,
                  .is_owner = credentials.uid == 0 || credentials.uid == ::geteuid()};
  if (peer.is_owner) return peer;
  if (!access.group) return std::nullopt;
  const auto groups = peer_groups(socket);
  const bool member =
      credentials.gid == *access.group || std::ranges::find(groups, *access.group) != groups.end();
  return member ? std::optional(peer) : std::nullopt;
}

/// Returns true if the client closed the connection, and false if it only shut down writing.
bool has_hung_up(int socket) {
  pollfd entry{.fd = socket, .events = 0, .revents = 0};
  return ::poll(&entry, 1, 0) > 0 && (entry.revents & POLLHUP) != 0;
}

class UnixServer : public ControlServer {
 public:
  UnixServer(Descriptor socket, std::string path, SocketAccess access)
      : socket_(std::move(socket)), path_(std::move(path)), access_(access) {
    watch(socket_);
  }
  ~UnixServer() override { ::unlink(path_.c_str()); }

  int descriptor() const override { return epoll_.get(); }

  void pump(const Handler& handler, Tick now) override {
    std::array<epoll_event, kMaxClients> events;  // Only drained: every client is served below.
    [[maybe_unused]] const int count = ::epoll_wait(epoll_.get(), events.data(), events.size(), 0);
    accept_clients(now);
    for (auto client = clients_.begin(); client != clients_.end();) {
      const bool timed_out = now - client->connected_at > kControlTimeout;
      if (!timed_out && serve(*client, handler)) {
        ++client;
      } else {
        client = clients_.erase(client);
      }
    }
  }

 private:
  /// Edge-triggered, so that a waiting client does not keep the event loop busy. If registration
  /// fails, the client is still served on the loop's next iteration.
  void watch(const Descriptor& socket) {
    epoll_event event{.events = EPOLLIN | EPOLLET, .data = {}};
    [[maybe_unused]] const int added =
        ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, socket.get(), &event);
  }

  bool is_within_limits(const Peer& peer) const {
    const auto of_group = [](const Client& client) { return !client.peer.is_owner; };
    const auto of_member = [&](const Client& client) { return client.peer.uid == peer.uid; };
    return peer.is_owner || (std::ranges::count_if(clients_, of_group) < kMaxClientsOfGroup &&
                             std::ranges::count_if(clients_, of_member) < kMaxClientsOfMember);
  }

  void accept_clients(Tick now) {
    for (int i = 0; i < kMaxAcceptsPerPump && clients_.size() < kMaxClients; ++i) {
      Descriptor socket(::accept4(socket_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
      if (!socket.is_open()) return;
      const auto peer = authorize_peer(socket.get(), access_);
      if (!peer || !is_within_limits(*peer)) continue;
      watch(socket);
      clients_.push_back(Client{.socket = std::move(socket), .peer = *peer, .connected_at = now});
    }
  }

  /// Returns false if the connection should be closed.
  static bool serve(Client& client, const Handler& handler) {
    if (!client.request && !read(client)) return false;
    if (!client.request) return true;
    if (client.output.empty()) {
      // The client has timed out and reported a failure, so its request must not take effect now.
      if (has_hung_up(client.socket.get())) return false;
      const std::optional<Json> document =
          *client.request ? handler(**client.request, client.peer)
                          : std::optional(Json{{"error", client.request->error().message}});
      if (!document) return true;
      client.output = dump_json(*document) + "\n";
      if (client.output.size() > kMaxControlResponseSize.count) return false;
    }
    return write(client);
  }

  static bool read(Client& client) {
    std::array<char, 4096> buffer;
    for (;;) {
      const ssize_t received = ::read(client.socket.get(), buffer.data(), buffer.size());
      if (received < 0) return errno == EAGAIN || errno == EINTR;
      if (received == 0) return false;
      client.input.append(buffer.data(), static_cast<std::size_t>(received));
      if (client.input.size() > kMaxControlRequestSize.count) return false;
      if (const auto end = client.input.find('\n'); end != std::string::npos) {
        client.request = decode_control_request(std::string_view(client.input).substr(0, end));
        return true;
      }
    }
  }

  static bool write(Client& client) {
    while (client.sent < client.output.size()) {
      const ssize_t written = ::send(client.socket.get(), client.output.data() + client.sent,
                                     client.output.size() - client.sent, MSG_NOSIGNAL);
      if (written < 0) return errno == EAGAIN || errno == EINTR;
      client.sent += static_cast<std::size_t>(written);
    }
    return false;
  }

  Descriptor epoll_{::epoll_create1(EPOLL_CLOEXEC)};
  Descriptor socket_;
  std::string path_;
  SocketAccess access_;
  std::list<Client> clients_;
};

/// Waits for the poll() `events`. Returns false at the deadline.
bool wait_until_ready(int socket, short events, Tick deadline) {
  const auto left = deadline - SystemClock().now().tick;
  pollfd entry{.fd = socket, .events = events, .revents = 0};
  return left.count() > 0 && ::poll(&entry, 1, static_cast<int>(left.count())) > 0;
}

/// Waits while the listen backlog is full, which would otherwise look like an absent server.
Result<Descriptor> connect_control(const std::string& directory, Duration timeout) {
  ASSIGN_OR_RETURN(auto address, socket_address(directory));
  Descriptor socket = make_socket(0);
  if (!socket.is_open()) return socket_error("cannot create a socket");
  const timeval limit{.tv_sec = timeout.count() / 1000, .tv_usec = timeout.count() % 1000 * 1000};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  if (::connect(socket.get(), as_sockaddr(address.name), sizeof address.name) == 0) return socket;
  if (errno == EAGAIN || errno == EINTR) return coordinator_timeout_error();
  return socket_error("cannot connect to " + directory + "/" + kSocketName);
}

Result<void> restrict_access(const std::string& socket, const std::string& directory,
                             const SocketAccess& access) {
  if (!access.group) {
    return ::chmod(socket.c_str(), 0600) == 0 ? Result<void>{} : socket_error(socket);
  }
  for (const std::string& path : {socket, directory}) {
    if (::chown(path.c_str(), static_cast<uid_t>(-1), *access.group) != 0)
      return socket_error(path);
  }
  if (::chmod(socket.c_str(), 0660) != 0) return socket_error(socket);
  if (::chmod(directory.c_str(), 0710) != 0) return socket_error(directory);
  return {};
}

}  // namespace

Result<std::unique_ptr<ControlServer>> listen_control(const std::string& directory,
                                                      const SocketAccess& access) {
  ASSIGN_OR_RETURN(auto address, socket_address(directory));
  const std::string path = directory + "/" + kSocketName;
  ::unlink(path.c_str());
  Descriptor socket = make_socket(SOCK_NONBLOCK);
  if (!socket.is_open()) return socket_error("cannot create a socket");
  // Code::Unavailable would mean that another process holds the coordinator lock.
  if (::bind(socket.get(), as_sockaddr(address.name), sizeof address.name) != 0) {
    return Error{Code::Internal, socket_error(path).message};
  }
  // Until this point, the directory's mode 0700 keeps other users out.
  RETURN_IF_ERROR(restrict_access(path, directory, access));
  if (::listen(socket.get(), static_cast<int>(kMaxClients)) != 0) return socket_error(path);
  return std::unique_ptr<ControlServer>(
      std::make_unique<UnixServer>(std::move(socket), path, access));
}

Error coordinator_timeout_error() {
  return {Code::TimedOut,
          "the coordinator is not responding. If another skep command is suspended (Ctrl-Z), "
          "terminate it and retry. A service can be busy for up to two minutes between operations"};
}

Json refusal_response(const Error& error) {
  return {{kRefusalKey, encode_json(error)}};
}

Result<Json> call_coordinator(const std::string& directory, const ControlRequest& request,
                              Duration timeout) {
  const Tick deadline = SystemClock().now().tick + timeout;
  ASSIGN_OR_RETURN(const Descriptor socket, connect_control(directory, timeout));
  const std::string line = encode(request) + "\n";  // Always fits in the socket buffer.
  if (::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL) < 0)
    return socket_error("cannot send the request to the coordinator");
  std::string text;
  std::array<char, 65536> buffer;
  for (;;) {
    if (!wait_until_ready(socket.get(), POLLIN, deadline)) {
      return coordinator_timeout_error();
    }
    const ssize_t received = ::read(socket.get(), buffer.data(), buffer.size());
    if (received < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (received < 0) return socket_error("cannot read the coordinator's response");
    if (received == 0) break;
    text.append(buffer.data(), static_cast<std::size_t>(received));
    if (text.size() > kMaxControlResponseSize.count)
      return Error{Code::Invalid, "the coordinator's response is too long"};
  }
  if (text.empty())
    return Error{Code::Unavailable, "the coordinator closed the connection without responding"};
  ASSIGN_OR_RETURN(Json response, parse_json(text));
  if (!response.contains(kRefusalKey)) return response;
  ASSIGN_OR_RETURN(auto refused, decode_json<std::optional<Error>>(response.at(kRefusalKey)));
  return refused.value_or(Error{Code::Internal, "the coordinator has given no reason"});
}

}  // namespace skep::coordinator
