#include "coordinator/ssh/agent_session.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <thread>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/spawn.h"
#include "common/strings.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

/// Longer than any step of `skep-agent inspect`. SSH keepalives detect a dead link much sooner.
constexpr Duration kSessionIdleTimeout{300'000};
constexpr Duration kSessionCloseTimeout{10'000};
constexpr Duration kSessionPollInterval{20};
constexpr Bytes kMaxSessionLine = mib(4);
constexpr const char* kSessionPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// Hardened hosts mount their temporary directories noexec, which `test -x` detects.
constexpr const char* kSessionScript = R"sh(
[ "$(uname -m)" = x86_64 ] || { echo "the processor is $(uname -m), not x86_64" >&2; exit 1; }
work=
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
for parent in /var/tmp /tmp /opt; do
  work=$(mktemp -d "$parent/skep-check.XXXXXX") || continue
  touch "$work/test" && chmod +x "$work/test" && [ -x "$work/test" ] && break
  rm -rf "$work"
done
[ -d "$work" ] || { echo "/var/tmp, /tmp and /opt are read-only or noexec" >&2; exit 1; }
export TMPDIR="$work"
if [ "$(cat /opt/skep/build-id 2>/dev/null)" = "$1" ]; then
  echo skep-installed
  run_agent /opt/skep "$2"
else
  echo skep-upload
  unpack_bundle "$work" && echo skep-unpacked && run_agent "$work" "$2"
fi
)sh";

Error session_error(const Machine& machine, int status, const std::string& output) {
  Error error = install::ssh_error(machine, status, output);
  const std::string& user = machine.ssh_user;
  if (error.reason != Reason::None) return error;
  if (error.code == Code::Unavailable) {
    return {Code::Unavailable,
            "cannot connect over SSH",
            Reason::HostUnreachable,
            {.cause = "The host is off, sshd is not running, or a firewall is in the way.",
             .evidence = {error.message},
             .fix = {"Start the host, or correct its `address` and `port` in skep.yaml."}}};
  }
  if (user != "root" && contains(output, "sudo")) {
    return refusal(Reason::SudoUnavailable, user + " cannot run commands as root",
                   {.cause = "Skep runs sudo without a password and without a terminal.",
                    .evidence = {error.message},
                    .fix = {"Install sudo, and put this line into /etc/sudoers.d/skep: " + user +
                            " ALL=(ALL) NOPASSWD: ALL"}});
  }
  return refusal(Reason::AgentCannotRun, "cannot run the agent",
                 {.evidence = {error.message},
                  .fix = {"Use a host with Linux on x86-64 and free space in /var/tmp."}});
}

}  // namespace

Result<void> AgentSession::connect(const std::string& command) {
  ASSIGN_OR_RETURN(const auto build, install::read_build_id(options_.bundle));
  ASSIGN_OR_RETURN(auto argv, install::pinned_ssh_argv(options_.state_directory, machine_));
  argv.push_back(install::root_command(
      machine_, std::string(install::kBundleFunctions) + kSessionScript, {build, command}));
  ASSIGN_OR_RETURN(const auto program, find_program(argv.front(), kSessionPath));
  ASSIGN_OR_RETURN(auto errors, make_pipe());
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{Code::Unavailable, std::string("socketpair: ") + std::strerror(errno)};
  socket_ = Descriptor(ends[0]);
  const Descriptor other(ends[1]);
  ASSIGN_OR_RETURN(process_,
                   spawn({.program = program,
                          .argv = std::move(argv),
                          .environment = {std::string("PATH=") + kSessionPath, "LC_ALL=C"},
                          .in = other.get(),
                          .out = other.get(),
                          .err = errors.write.get()}));
  errors_ = std::move(errors.read);
  return {};
}

Result<void> AgentSession::start(const std::string& command) {
  RETURN_IF_ERROR(connect(command));
  auto line = read_line();
  if (line && *line == "skep-upload") {
    ASSIGN_OR_RETURN(const auto stream, install::read_upload_stream(options_.bundle));
    RETURN_IF_ERROR(write(stream));
    line = read_line();
  }
  if (!line) return line.error();
  if (*line == "skep-installed" || *line == "skep-unpacked") return {};
  return refusal(Reason::AgentCannotRun, "the login of " + machine_.ssh_user + " prints text",
                 {.cause = "The agent's messages travel over SSH, and other output corrupts them.",
                  .evidence = {"the first line is \"" + *line + "\""},
                  .fix = {"Make that user's startup files silent without a terminal. For example, "
                          "start ~/.bashrc with: [ -t 0 ] || return"}});
}

Result<void> AgentSession::write(std::string_view bytes) {
  while (!bytes.empty()) {
    if (!wait_for(POLLOUT)) return failure();
    const auto sent =
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0 && errno != EAGAIN) return failure();
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return {};
}

Result<std::string> AgentSession::read_line() {
  std::array<char, 4096> buffer{};
  while (!contains(unread_, "\n")) {
    if (unread_.size() > kMaxSessionLine.count || !wait_for(POLLIN)) return failure();
    const ssize_t size = ::read(socket_.get(), buffer.data(), buffer.size());
    if (size <= 0) return failure();
    unread_.append(buffer.data(), static_cast<std::size_t>(size));
  }
  std::string line = first_line(unread_);
  unread_.erase(0, line.size() + 1);
  return line;
}

bool AgentSession::wait_for(short events) const {
  pollfd entry{socket_.get(), events, 0};
  for (Duration waited{0}; waited < kSessionIdleTimeout; waited += kSessionPollInterval) {
    if (options_.cancel != nullptr && *options_.cancel) break;
    if (::poll(&entry, 1, static_cast<int>(kSessionPollInterval.count())) > 0) return true;
  }
  return false;
}

int AgentSession::close() {
  if (process_ < 0) return 0;
  ::shutdown(socket_.get(), SHUT_WR);
  int status = 0;
  for (Duration waited{0}; ::waitpid(process_, &status, WNOHANG) == 0;
       waited += kSessionPollInterval) {
    const bool cancelled = options_.cancel != nullptr && *options_.cancel;
    if (cancelled || waited >= kSessionCloseTimeout) ::kill(-process_, SIGKILL);
    std::this_thread::sleep_for(kSessionPollInterval);
  }
  process_ = -1;
  constexpr int kConnectionLost = 255;  // ssh(1)
  return WIFEXITED(status) ? WEXITSTATUS(status) : kConnectionLost;
}

Error AgentSession::failure() {
  const int status = close();
  std::string output(kib(64).count, '\0');
  const ssize_t size = ::read(errors_.get(), output.data(), output.size());
  output.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  return session_error(machine_, status, output);
}

}  // namespace skep::coordinator
