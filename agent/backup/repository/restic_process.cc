#include "agent/backup/repository/restic_process.h"

#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <optional>

#include "agent/backup/plan/restic_errors.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/bounded_output.h"
#include "common/check.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/spawn.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::backup {
namespace {

// Notices an upload that hangs without printing an error.
//
// That happens on a dead network mount, and when restic cannot write its temporary files: it then
// waits for the end of the content, which it has stopped reading.

class StallDetector {
 public:
  /// `content` is the read end of the upload's pipe. If it is not open, nothing counts as a stall.
  StallDetector(pid_t restic, Descriptor content, Duration limit, Tick now)
      : restic_(restic), content_(std::move(content)), limit_(limit), progress_at_(now) {}

  /// Returns true if restic has neither done I/O nor waited for content for `limit`.
  bool is_stalled(Tick now);

 private:
  pid_t restic_;
  Descriptor content_;
  Duration limit_;
  Tick progress_at_;
  std::uint64_t bytes_read_ = 0;
};

constexpr Duration kUploadStallLimit{25'000};
/// Even an idle Go program reads a few bytes. To send a pack file, restic has to read it.
constexpr Bytes kMinUploadProgress = kib(16);

bool StallDetector::is_stalled(Tick now) {
  if (!content_.is_open()) return false;
  const auto counters = read_file("/proc/" + std::to_string(restic_) + "/io").value_or("");
  const auto bytes =
      parse_integer<std::uint64_t>(text_between(counters.value_or(""), "rchar: ", "\n"));
  pollfd pending{.fd = content_.get(), .events = POLLIN, .revents = 0};
  if (!bytes || *bytes >= bytes_read_ + kMinUploadProgress.count || ::poll(&pending, 1, 0) == 0) {
    bytes_read_ = bytes.value_or(0);
    progress_at_ = now;
  }
  return now - progress_at_ >= limit_;
}

constexpr Duration kUnlockGracePeriod{5'000};
constexpr int kInterruptCheckMs = 100;

Result<Descriptor> make_memory_file(const Secret& content, std::optional<std::uint32_t> user) {
  Descriptor file(::memfd_create("restic", MFD_CLOEXEC));
  if (!file.is_open() || ::fchmod(file.get(), 0400) != 0 ||
      (user && ::fchown(file.get(), *user, *user) != 0)) {
    return errno_error("cannot create a file in memory");
  }
  RETURN_IF_ERROR(write_fully(file.get(), content.reveal()));
  return file;
}

std::vector<char*> null_terminated(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1);
  for (std::size_t i = 0; i < texts.size(); ++i) pointers[i] = texts[i].data();
  return pointers;
}

/// Gives each of `descriptors` its index as its number. Runs between fork() and exec in a threaded
/// program, so it must be async-signal-safe.
bool prepare_restic_child(std::vector<int>& descriptors, std::optional<std::uint32_t> user,
                          pid_t parent) {
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int& source : descriptors) {
    source = ::fcntl(source < 0 ? null : source, F_DUPFD_CLOEXEC, descriptors.size());
  }
  constexpr unsigned kCloseOnExec = 4;  // CLOSE_RANGE_CLOEXEC, close_range(2)
  ::syscall(SYS_close_range, 3U, ~0U, kCloseOnExec);
  int number = 0;
  for (const int source : descriptors) {
    if (::dup2(source, number++) < 0) return false;
  }
  if (::setsid() < 0 || ::chdir("/proc/self") != 0) return false;
  if (user && (::setgroups(0, nullptr) != 0 || ::setgid(*user) != 0 || ::setuid(*user) != 0)) {
    return false;
  }
  // A change of user clears the parent-death signal, so this comes last.
  return ::signal(SIGINT, SIG_DFL) != SIG_ERR && ::signal(SIGPIPE, SIG_DFL) != SIG_ERR &&
         ::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) == 0 &&
         ::prctl(PR_SET_PDEATHSIG, SIGINT) == 0 && ::getppid() == parent;
}

/// Also ends the command that copies an upload's content, so that the producer gets EPIPE.
int reap_restic(pid_t pid) {
  siginfo_t exited{};
  while (::waitid(P_PID, static_cast<id_t>(pid), &exited, WEXITED | WNOWAIT) < 0 &&
         errno == EINTR) {
  }
  ::kill(-pid, SIGKILL);
  ::waitpid(pid, nullptr, 0);
  return exited.si_code == CLD_EXITED ? exited.si_status : 128 + exited.si_status;
}

}  // namespace

Result<std::unique_ptr<ResticProcess>> ResticProcess::start(
    const ResticSetup& setup, const std::vector<std::string>& arguments, ResticStreams streams) {
  ASSIGN_OR_RETURN(auto errors, make_pipe());
  // restic holds both ends of its standard error. If this process is killed, SIGPIPE would
  // otherwise end restic before it has removed its lock.
  std::vector<int> descriptors{
      -1, streams.output, errors.write.get(), streams.content, streams.commit, errors.read.get()};
  CHECK(descriptors.size() == ResticSetup::kFirstFile, "the files have other numbers");
  std::vector<Descriptor> files;
  for (const Secret& content : setup.files) {
    ASSIGN_OR_RETURN(auto file, make_memory_file(content, setup.user));
    descriptors.push_back(files.emplace_back(std::move(file)).get());
  }
  std::vector<std::string> command = setup.argv;
  command.insert(command.end(), arguments.begin(), arguments.end());
  std::vector<std::string> variables = setup.environment;
  const auto argv = null_terminated(command);
  const auto environment = null_terminated(variables);

  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) return errno_error("cannot start restic");
  if (child > 0) {
    Descriptor content(streams.content < 0 ? -1 : ::fcntl(streams.content, F_DUPFD_CLOEXEC, 0));
    return std::make_unique<ResticProcess>(child, std::move(errors.read), std::move(content),
                                           setup.outage_limit);
  }
  if (prepare_restic_child(descriptors, setup.user, parent)) {
    ::execve(argv[0], argv.data(), environment.data());
  }
  constexpr std::string_view kFailure = "cannot execute restic from Skep's bundle\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, kFailure.data(), kFailure.size());
  ::_exit(127);
}

ResticProcess::ResticProcess(pid_t pid, Descriptor errors, Descriptor content,
                             Duration outage_limit)
    : errors_(std::move(errors)),
      content_(std::move(content)),
      outage_limit_(outage_limit),
      outcome_(std::async(std::launch::async, [this, pid] { return supervise(pid); })) {}

Result<void> ResticProcess::supervise(pid_t pid) {
  const SystemClock clock;
  ResticErrors errors(clock.now().tick, outage_limit_);
  StallDetector stalls(pid, std::move(content_), std::max(kUploadStallLimit, outage_limit_),
                       clock.now().tick);
  LineSplitter lines;
  const auto add_line = [&](std::string_view line) { errors.add(line, clock.now().tick); };
  std::optional<Tick> kill_at;
  std::array<char, 4096> buffer{};
  while (true) {
    if (stalls.is_stalled(clock.now().tick)) errors.add_stall();
    if (!kill_at && (interrupted_ || errors.should_give_up())) {
      ::kill(-pid, SIGINT);
      kill_at = clock.now().tick + kUnlockGracePeriod;
    }
    if (kill_at && clock.now().tick >= *kill_at) ::kill(pid, SIGKILL);
    pollfd readable{.fd = errors_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&readable, 1, kInterruptCheckMs) <= 0) continue;
    const ssize_t count = ::read(errors_.get(), buffer.data(), buffer.size());
    if (count <= 0) break;
    lines.add({buffer.data(), static_cast<std::size_t>(count)}, add_line);
  }
  lines.finish(add_line);
  return errors.outcome(reap_restic(pid));
}

}  // namespace skep::backup
