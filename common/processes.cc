#include "common/processes.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <optional>

#include "common/bounded_output.h"
#include "common/check.h"
#include "common/limits.h"
#include "common/spawn.h"

namespace skep {
namespace {

constexpr const char* kDefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

Tick tick() {
  return SystemClock().now().tick;
}

std::string describe_errno(const char* what) {
  return std::string(what) + ": " + std::strerror(errno);
}

std::vector<std::string> child_environment(const Command& command) {
  std::map<std::string, std::string> all;
  if (command.inherit_environment) {
    for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
      const std::string_view text(*entry);
      const auto equals = text.find('=');
      if (equals == std::string_view::npos) continue;
      all.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
  } else {
    all = {{"PATH", kDefaultPath}, {"LC_ALL", "C"}};
  }
  for (const auto& [name, value] : command.environment) all[name] = value;
  std::vector<std::string> out;
  out.reserve(all.size());
  for (const auto& [name, value] : all) out.push_back(name + "=" + value);
  return out;
}

std::string search_path(const Command& command) {
  const auto own = command.environment.find("PATH");
  if (own != command.environment.end()) return own->second;
  const char* inherited = command.inherit_environment ? std::getenv("PATH") : nullptr;
  return inherited != nullptr ? inherited : kDefaultPath;
}

/// Returns the program for messages, which in `env NAME=VALUE PROGRAM` is not the first word.
const std::string& program_name(const std::vector<std::string>& argv) {
  return argv.size() > 2 && argv[0] == "env" ? argv[2] : argv[0];
}

/// Blocks SIGPIPE in this thread, so that a child that closes its stdin cannot kill the parent.
class SigpipeBlocker {
 public:
  SigpipeBlocker() {
    sigemptyset(&pipe_);
    sigaddset(&pipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &pipe_, &previous_mask_);
  }
  SigpipeBlocker(const SigpipeBlocker&) = delete;
  SigpipeBlocker& operator=(const SigpipeBlocker&) = delete;
  ~SigpipeBlocker() {
    const timespec no_wait{};
    while (sigtimedwait(&pipe_, nullptr, &no_wait) > 0) {
    }
    pthread_sigmask(SIG_SETMASK, &previous_mask_, nullptr);
  }

 private:
  sigset_t pipe_{};
  sigset_t previous_mask_{};
};

/// Supervises one child. Call start(), then step() until it returns false, then finish().
class ChildProcess {
 public:
  explicit ChildProcess(const Command& command)
      : command_(command),
        out_{Descriptor(), BoundedOutput(command.max_output), {}},
        err_{Descriptor(), BoundedOutput(command.max_output), {}} {}

  Result<void> start();
  bool step();
  Result<ProcessResult> finish();

 private:
  struct Stream {
    Descriptor pipe;
    BoundedOutput output;
    LineSplitter lines;
  };

  void wait_for_pipes();
  void drain(Stream& stream);
  void write_input();
  bool has_exited() const;
  void enforce_limits(Tick now);
  void terminate(std::string cause, Tick now);

  const Command& command_;
  pid_t child_ = -1;
  Descriptor in_;
  std::size_t input_written_ = 0;
  Stream out_;
  Stream err_;
  Tick started_{};
  Tick last_output_{};
  std::optional<Tick> exited_at_;
  std::optional<Tick> kill_at_;    // Set once SIGTERM has been sent.
  std::string termination_cause_;  // Empty unless terminate() was called.
};

Result<void> ChildProcess::start() {
  CHECK(!command_.argv.empty(), "argv is empty");
  ASSIGN_OR_RETURN(auto program, find_program(command_.argv[0], search_path(command_)));
  ASSIGN_OR_RETURN(auto out, make_pipe());
  ASSIGN_OR_RETURN(auto err, make_pipe());
  Pipe in;
  if (!command_.input.empty()) {
    ASSIGN_OR_RETURN(in, make_pipe());
  }
  const int input = in.read.is_open() ? in.read.get() : command_.input_descriptor;
  ASSIGN_OR_RETURN(child_, spawn({program, command_.argv, child_environment(command_), input,
                                  out.write.get(), err.write.get(), command_.new_session}));
  in_ = std::move(in.write);
  out_.pipe = std::move(out.read);
  err_.pipe = std::move(err.read);
  for (const Descriptor* pipe : {&in_, &out_.pipe, &err_.pipe}) {
    if (pipe->is_open()) ::fcntl(pipe->get(), F_SETFL, O_NONBLOCK);
  }
  started_ = last_output_ = tick();
  return {};
}

bool ChildProcess::step() {
  wait_for_pipes();
  const Tick now = tick();
  if (!exited_at_ && has_exited()) exited_at_ = now;
  const bool pipes_done = !out_.pipe.is_open() && !err_.pipe.is_open();
  if (exited_at_ && (pipes_done || now - *exited_at_ >= kPipeDrainTimeout)) return false;
  enforce_limits(now);
  return true;
}

void ChildProcess::wait_for_pipes() {
  std::array<pollfd, 3> fds{};
  nfds_t count = 0;
  for (const Stream* stream : {&out_, &err_}) {
    if (stream->pipe.is_open()) fds[count++] = {stream->pipe.get(), POLLIN, 0};
  }
  const bool pipes_done = count == 0;
  if (in_.is_open()) fds[count++] = {in_.get(), POLLOUT, 0};
  // A child that has closed both pipes is about to exit, so check again soon.
  constexpr Duration kExitPollInterval{2};
  const Duration timeout =
      pipes_done && !exited_at_ && !in_.is_open() ? kExitPollInterval : kProcessPollInterval;
  ::poll(fds.data(), count, static_cast<int>(timeout.count()));
  if (in_.is_open()) write_input();
  drain(out_);
  drain(err_);
}

void ChildProcess::drain(Stream& stream) {
  if (!stream.pipe.is_open()) return;
  std::array<char, 4096> buffer;
  for (std::size_t total = 0; total < kMaxPipeRead;) {
    const ssize_t bytes_read = ::read(stream.pipe.get(), buffer.data(), buffer.size());
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0 && errno == EAGAIN) return;
    if (bytes_read <= 0) {
      stream.pipe.close();
      return;
    }
    const std::string_view bytes(buffer.data(), static_cast<std::size_t>(bytes_read));
    stream.output.add(bytes);
    stream.lines.add(bytes, command_.on_line);
    if (&stream == &out_ && command_.on_output) command_.on_output(bytes);
    last_output_ = tick();
    total += bytes.size();
  }
}

void ChildProcess::write_input() {
  while (input_written_ < command_.input.size()) {
    const ssize_t written = ::write(in_.get(), command_.input.data() + input_written_,
                                    command_.input.size() - input_written_);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0 && errno == EAGAIN) return;
    if (written < 0) break;  // The child closed its stdin. Its exit status decides the outcome.
    input_written_ += static_cast<std::size_t>(written);
  }
  in_.close();
}

bool ChildProcess::has_exited() const {
  // Do not reap the child before finish(), so that its process group id cannot be reused.
  siginfo_t info{};
  const int result = ::waitid(P_PID, static_cast<id_t>(child_), &info, WEXITED | WNOHANG | WNOWAIT);
  return result < 0 || info.si_pid == child_;
}

void ChildProcess::enforce_limits(Tick now) {
  if (kill_at_) {
    if (now >= *kill_at_) ::kill(-child_, SIGKILL);
    return;
  }
  if (exited_at_) return;
  if (command_.cancel != nullptr && command_.cancel->load()) {
    terminate("cancelled", now);
  } else if (now - started_ >= command_.timeout) {
    terminate("timed out after " + format_duration(command_.timeout), now);
  } else if (command_.idle_timeout > Duration{0} && now - last_output_ >= command_.idle_timeout) {
    terminate("no output for " + format_duration(command_.idle_timeout), now);
  }
}

void ChildProcess::terminate(std::string cause, Tick now) {
  termination_cause_ = std::move(cause);
  kill_at_ = now + command_.kill_grace_period;
  in_.close();
  ::kill(-child_, SIGTERM);
  ::kill(-child_, SIGCONT);  // A stopped process handles SIGTERM only after it resumes.
}

Result<ProcessResult> ChildProcess::finish() {
  // Kill any process in the group that survived SIGTERM.
  if (!termination_cause_.empty()) ::kill(-child_, SIGKILL);
  int status = 0;
  while (::waitpid(child_, &status, 0) < 0 && errno == EINTR) {
  }
  out_.lines.finish(command_.on_line);
  err_.lines.finish(command_.on_line);
  if (!termination_cause_.empty()) {
    std::string message = program_name(command_.argv) + ": " + termination_cause_;
    const std::string last = err_.lines.last().empty() ? out_.lines.last() : err_.lines.last();
    if (!last.empty()) message += "; last output: " + last;
    return Error{Code::TimedOut, std::move(message)};
  }
  ProcessResult result{0, out_.output.text(), err_.output.text()};
  result.status = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  return result;
}

}  // namespace

Result<ProcessResult> run(const Command& command) {
  const SigpipeBlocker sigpipe_blocker;
  ChildProcess child(command);
  RETURN_IF_ERROR(child.start());
  while (child.step()) {
  }
  return child.finish();
}

Error exec(const std::vector<std::string>& argv) {
  CHECK(!argv.empty(), "argv is empty");
  std::vector<char*> arguments;
  arguments.reserve(argv.size() + 1);
  for (const auto& argument : argv) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  sigset_t none;
  sigemptyset(&none);
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, &none, &before);
  ::execvp(arguments[0], arguments.data());
  const int exec_errno = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return Error{exec_errno == ENOENT ? Code::NotFound : Code::Unavailable,
               argv[0] + ": " + std::strerror(exec_errno)};
}

Result<int> start_detached(const std::vector<std::string>& argv, const std::string& log_path) {
  CHECK(!argv.empty(), "argv is empty");
  Command command{argv};
  command.inherit_environment = true;
  ASSIGN_OR_RETURN(auto program, find_program(argv[0], search_path(command)));
  Descriptor log(::open(log_path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!log.is_open()) return Error{Code::Unavailable, describe_errno(log_path.c_str())};
  SpawnOptions options{program, argv, child_environment(command), -1, log.get(), log.get()};
  options.new_session = true;
  ASSIGN_OR_RETURN(auto child, spawn(options));
  return static_cast<int>(child);
}

}  // namespace skep
