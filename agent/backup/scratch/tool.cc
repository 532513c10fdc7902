#include "agent/backup/scratch/tool.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/clients/service_users.h"
#include "common/spawn.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Duration kToolStartTimeout{120'000};
constexpr int kFifoSize = 1 << 20;
constexpr off_t kLogTailSize = 64 << 10;

/// Reports an empty line once the FIFOs are open, and then the exit status. The status of
/// `docker exec` itself can be 0 if only its connection to dockerd has ended.
constexpr std::string_view kToolScript =
    R"(exec 3>&1 <{0}/input >{0}/output; echo >&3; "$@" 3>&-; echo $? >&3)";

/// Creates a FIFO and opens `end` with `flags`. Returns a descriptor that stands in for the other
/// end, so that opening blocks nobody.
Result<Descriptor> open_fifo(const std::string& path, int flags, Descriptor& end) {
  ::unlink(path.c_str());
  if (::mkfifo(path.c_str(), 0600) != 0) return errno_error(path);
  Descriptor placeholder(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!placeholder.is_open()) return errno_error(path);
  end = Descriptor(::open(path.c_str(), flags | O_CLOEXEC));
  if (::fchown(end.get(), agent::kDatabaseUser, agent::kDatabaseUser) != 0) {
    return errno_error(path);
  }
  ::fcntl(end.get(), F_SETPIPE_SZ, kFifoSize);
  return placeholder;
}

}  // namespace

Result<std::unique_ptr<Tool>> Tool::start(std::vector<std::string> shell,
                                          const std::string& control,
                                          const std::vector<std::string>& argv) {
  auto tool = std::make_unique<Tool>(argv.at(0));
  ASSIGN_OR_RETURN(const auto input, open_fifo(control + "/input", O_WRONLY, tool->input_));
  ASSIGN_OR_RETURN(const auto output, open_fifo(control + "/output", O_RDONLY, tool->output_));
  shell.insert(shell.end(), {"-c", fmt::format(kToolScript, kControlMount), "sh"});
  shell.insert(shell.end(), argv.begin(), argv.end());
  RETURN_IF_ERROR(tool->launch(shell, control));
  char line = 0;
  if (!becomes_ready(tool->report_.get(), POLLIN, kToolStartTimeout) ||
      ::read(tool->report_.get(), &line, 1) != 1 || line != '\n') {
    return tool_error("docker " + shell.at(1), std::nullopt, tool->log_tail());
  }
  return tool;
}

Result<void> Tool::launch(const std::vector<std::string>& command, const std::string& control) {
  log_ = Descriptor(::open(control.c_str(), O_TMPFILE | O_RDWR | O_APPEND | O_CLOEXEC, 0600));
  if (!log_.is_open()) return errno_error(control);
  ASSIGN_OR_RETURN(const auto docker, find_program(command.at(0)));
  ASSIGN_OR_RETURN(auto report, make_pipe());
  ASSIGN_OR_RETURN(
      docker_,
      spawn({.program = docker, .argv = command, .out = report.write.get(), .err = log_.get()}));
  report_ = std::move(report.read);
  return {};
}

Tool::~Tool() {
  if (docker_ < 0) return;
  ::kill(docker_, SIGKILL);
  ::waitpid(docker_, nullptr, 0);
}

bool Tool::exits_within(Duration timeout) const {
  return becomes_ready(report_.get(), POLLIN, timeout);
}

Result<void> Tool::wait() {
  close_input();
  (void)read_chunks(output(), [](std::string_view) { return Result<void>{}; });
  if (status_.empty()) (void)collect_into(status_, kib(1))(report_.get());
  const auto status = parse_integer<int>(trim(status_));
  if (status == 0) return {};
  return tool_error(program_, status, log_tail());
}

std::string Tool::log_tail() const {
  const off_t start = std::max<off_t>(::lseek(log_.get(), 0, SEEK_END) - kLogTailSize, 0);
  std::string text(kLogTailSize, '\0');
  const ssize_t size = ::pread(log_.get(), text.data(), text.size(), start);
  text.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
  return text;
}

bool becomes_ready(int descriptor, short events, Duration timeout) {
  pollfd entry{.fd = descriptor, .events = events, .revents = 0};
  return TEMP_FAILURE_RETRY(::poll(&entry, 1, static_cast<int>(timeout.count()))) > 0;
}

}  // namespace skep::backup
