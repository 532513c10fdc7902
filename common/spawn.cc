#include "common/spawn.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

namespace skep {
namespace {

std::vector<char*> c_strings(const std::vector<std::string>& texts) {
  std::vector<char*> out;
  out.reserve(texts.size() + 1);
  for (const auto& text : texts) out.push_back(const_cast<char*>(text.c_str()));
  out.push_back(nullptr);
  return out;
}

// Runs between fork() and exec in a threaded program, so it must be async-signal-safe.
[[noreturn]] void exec_child(const SpawnOptions& options, char* const* argv,
                             char* const* environment, int error_pipe) {
  if (options.new_session) {
    ::setsid();
  } else {
    ::setpgid(0, 0);
  }
  struct sigaction default_action {};
  default_action.sa_handler = SIG_DFL;
  for (int number = 1; number < NSIG; ++number) ::sigaction(number, &default_action, nullptr);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);

  const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  ::dup2(options.in >= 0 ? options.in : null, STDIN_FILENO);
  ::dup2(options.out >= 0 ? options.out : null, STDOUT_FILENO);
  ::dup2(options.err >= 0 ? options.err : null, STDERR_FILENO);
  // A descriptor that a library opened without O_CLOEXEC must not reach the child.
  constexpr unsigned kCloseOnExec = 4;  // CLOSE_RANGE_CLOEXEC, close_range(2), Linux 5.11
  ::syscall(SYS_close_range, 3U, ~0U, kCloseOnExec);

  ::execve(options.program.c_str(), argv, environment);
  const int exec_errno = errno;
  [[maybe_unused]] const ssize_t written = ::write(error_pipe, &exec_errno, sizeof exec_errno);
  ::_exit(127);
}

}  // namespace

Result<Pipe> make_pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) {
    return Error{Code::Unavailable, std::string("pipe: ") + std::strerror(errno)};
  }
  return Pipe{Descriptor(ends[0]), Descriptor(ends[1])};
}

Result<pid_t> spawn(const SpawnOptions& options) {
  ASSIGN_OR_RETURN(auto error_pipe, make_pipe());
  auto argv = c_strings(options.argv);
  auto environment = c_strings(options.environment);

  const pid_t child = ::fork();
  if (child < 0) {
    return Error{Code::Unavailable, std::string("fork: ") + std::strerror(errno)};
  }
  if (child == 0) exec_child(options, argv.data(), environment.data(), error_pipe.write.get());
  // The parent also sets the group, so that it exists before any signal is sent to it.
  if (!options.new_session) ::setpgid(child, child);
  error_pipe.write.close();

  int exec_errno = 0;
  ssize_t bytes_read = 0;
  do {
    bytes_read = ::read(error_pipe.read.get(), &exec_errno, sizeof exec_errno);
  } while (bytes_read < 0 && errno == EINTR);
  if (bytes_read != sizeof exec_errno) return child;
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  const Code code =
      exec_errno == ENOENT || exec_errno == ENOTDIR ? Code::NotFound : Code::Unavailable;
  return Error{code, options.program + ": " + std::strerror(exec_errno)};
}

Result<std::string> find_program(const std::string& program, const std::string& path) {
  if (program.empty()) return Error{Code::NotFound, "the program name is empty"};
  if (program.find('/') != std::string::npos) return program;
  for (std::size_t pos = 0; pos <= path.size();) {
    const std::size_t end = std::min(path.find(':', pos), path.size());
    std::string candidate = path.substr(pos, end - pos) + "/" + program;
    struct stat info {};
    if (::access(candidate.c_str(), X_OK) == 0 && ::stat(candidate.c_str(), &info) == 0 &&
        S_ISREG(info.st_mode)) {
      return candidate;
    }
    pos = end + 1;
  }
  return Error{Code::NotFound, program + ": no such program in " + path};
}

Result<std::string> find_program(const std::string& program) {
  const char* path = std::getenv("PATH");
  return find_program(program, path == nullptr ? "/usr/bin:/bin" : path);
}

}  // namespace skep
