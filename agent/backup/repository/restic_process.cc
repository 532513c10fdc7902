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

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/process_usage.h"
#include "agent/backup/restic/errors.h"
#include "common/bounded_output.h"
#include "common/check.h"
#include "common/descriptor.h"
#include "common/spawn.h"
#include "common/time.h"

namespace skep::backup {
namespace {

/// restic can hang without printing an error: on a dead network mount, and when it cannot write
/// its temporary files. The limit is above the 35 s for which it retries a lock that it cannot
/// read.
constexpr Duration kResticStallTime{45'000};

StallLimits restic_stall_limits(const ResticSetup& setup) {
  const Duration time = std::max(kResticStallTime, setup.outage_limit);
  // An idle Go program still collects garbage, and reads a few bytes.
  return {.time = time, .cpu = time / 200, .io = kib(16)};
}

constexpr Duration kUnlockGracePeriod{5'000};
constexpr Duration kResticProgressInterval{1'000};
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

/// Changes to a directory in which "fd" has the descriptors of this process. Async-signal-safe.
bool enter_directory(const std::string& directory) {
  if (directory.empty()) return ::chdir("/proc/self") == 0;
  // A link to /proc/self would lead restic's ssh to its own descriptors.
  constexpr std::string_view kProc = "/proc/";
  constexpr std::string_view kDescriptors = "/fd";
  constexpr std::size_t kMaxPidDigits = 10;
  std::array<char, 32> target{};
  char* const pid = std::ranges::copy(kProc, target.data()).out;
  const ssize_t digits = ::readlink("/proc/self", pid, kMaxPidDigits);
  if (digits < 0) return false;
  std::ranges::copy(kDescriptors, pid + digits);
  return ::chdir(directory.c_str()) == 0 && ::symlink(target.data(), "fd") == 0;
}

/// Gives each of `descriptors` its index as its number. Runs between fork() and exec in a threaded
/// program, so it must be async-signal-safe.
bool prepare_restic_child(std::vector<int>& descriptors, const ResticSetup& setup, pid_t parent) {
  const auto user = setup.user;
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
  if (::setsid() < 0 || !enter_directory(setup.directory)) return false;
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
    return std::make_unique<ResticProcess>(setup, child, std::move(errors.read),
                                           std::move(streams.waits_for_caller));
  }
  if (prepare_restic_child(descriptors, setup, parent)) {
    ::execve(argv[0], argv.data(), environment.data());
  }
  constexpr std::string_view kFailure = "cannot execute restic from Skep's bundle\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, kFailure.data(), kFailure.size());
  ::_exit(127);
}

ResticProcess::ResticProcess(const ResticSetup& setup, pid_t pid, Descriptor errors,
                             std::function<bool()> waits_for_caller)
    : setup_(setup),
      errors_(std::move(errors)),
      waits_for_caller_(std::move(waits_for_caller)),
      outcome_(std::async(std::launch::async, [this, pid] { return supervise(pid); })) {}

Result<void> ResticProcess::supervise(pid_t pid) {
  const SystemClock clock;
  ResticErrors errors(clock.now().tick, setup_.outage_limit);
  StallDetector stalls(restic_stall_limits(setup_), clock.now().tick);
  const auto check_progress = [&](Tick now) {
    if (waits_for_caller_()) {
      stalls.note_progress(now);
    } else if (setup_.on_busy) {
      setup_.on_busy();
    }
    auto usage = read_process_usage(std::to_string(pid));
    if (!usage) return;
    usage->name = "restic";  // The kernel has the name of the bundle's loader.
    if (const auto stall = stalls.observe({*usage}, now)) errors.add_stall(*stall);
  };
  LineSplitter lines;
  const auto add_line = [&](std::string_view line) {
    if (!setup_.accepts_error || !setup_.accepts_error(line)) errors.add(line, clock.now().tick);
  };
  std::optional<Tick> kill_at;
  std::array<char, 4096> buffer{};
  for (Tick check_at{};;) {
    const Tick now = clock.now().tick;
    if (!kill_at && now >= check_at) {
      check_at = now + kResticProgressInterval;
      check_progress(now);
    }
    if (!kill_at && (interrupted_ || errors.should_give_up())) {
      ::kill(-pid, SIGINT);
      ::kill(-pid, SIGCONT);  // A stopped process could not remove its lock.
      kill_at = now + kUnlockGracePeriod;
    }
    if (killed_ || (kill_at && now >= *kill_at)) ::kill(pid, SIGKILL);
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
