#include "coordinator/ssh/relay.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "common/descriptor.h"
#include "common/spawn.h"
#include "common/strings.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

constexpr const char* kPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

Error connect_error(const std::string& endpoint) {
  return Error{Code::Unavailable, endpoint + ": " + std::strerror(errno)};
}

Result<Descriptor> connect_unix(const std::string& endpoint) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  const std::string path = endpoint.substr(std::strlen("ipc://"));
  if (path.size() >= sizeof name.sun_path)
    return Error{Code::Invalid, endpoint + ": the socket path is too long"};
  std::memcpy(name.sun_path, path.c_str(), path.size());
  Descriptor router(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(router.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
    return connect_error(endpoint);
  }
  return router;
}

Result<Descriptor> connect_tcp(const std::string& endpoint) {
  const std::string rest = endpoint.substr(std::strlen("tcp://"));
  const auto colon = rest.rfind(':');
  const std::string digits = colon == std::string::npos ? "" : rest.substr(colon + 1);
  const auto port = parse_leading_integer<std::uint16_t>(digits).value_or(0);
  sockaddr_in name{};
  name.sin_family = AF_INET;
  name.sin_port = htons(port);
  if (port == 0 || ::inet_pton(AF_INET, rest.substr(0, colon).c_str(), &name.sin_addr) != 1) {
    return Error{Code::Invalid, endpoint + ": expected an IPv4 address and a port"};
  }
  Descriptor router(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(router.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
    return connect_error(endpoint);
  }
  const int on = 1;
  ::setsockopt(router.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return router;
}

}  // namespace

Result<Relay> Relay::open(const std::string& state, const Machine& machine,
                          const std::string& endpoint, Term term) {
  ASSIGN_OR_RETURN(auto argv, install::pinned_ssh_argv(state, machine));
  argv.push_back(install::root_command(
      machine, "exec /opt/skep/bin/skep-agent relay " + std::to_string(term), {}));
  ASSIGN_OR_RETURN(auto program, find_program(argv.front(), kPath));
  auto router = endpoint.starts_with("ipc://") ? connect_unix(endpoint) : connect_tcp(endpoint);
  if (!router) return std::move(router).error();
  ASSIGN_OR_RETURN(auto errors, make_pipe());
  Relay relay;
  relay.machine_ = machine;
  relay.errors_ = std::move(errors.read);
  ::fcntl(relay.errors_.get(), F_SETFL, O_NONBLOCK);
  ASSIGN_OR_RETURN(relay.process_, spawn({.program = program,
                                          .argv = std::move(argv),
                                          .environment = {std::string("PATH=") + kPath, "LC_ALL=C"},
                                          .in = router->get(),
                                          .out = router->get(),
                                          .err = errors.write.get()}));
  return relay;
}

std::string Relay::failure() const {
  std::string output(kib(16).count, '\0');
  const ssize_t size = ::read(errors_.get(), output.data(), output.size());
  if (size <= 0) return "";
  output.resize(static_cast<std::size_t>(size));
  return install::ssh_error(machine_, install::kSshFailureStatus, output).message;
}

bool Relay::is_running() {
  if (process_ > 0 && ::waitpid(process_, nullptr, WNOHANG) != 0) process_ = -1;
  return process_ > 0;
}

Relay::~Relay() {
  if (!is_running()) return;
  // SIGKILL keeps the wait short. The remote relay exits when sshd closes its pipes.
  ::kill(-process_, SIGKILL);  // The group includes the connection to a jump host.
  ::waitpid(process_, nullptr, 0);
}

}  // namespace skep::coordinator
