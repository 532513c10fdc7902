#include "agent/backup/repository/restic_calls.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_process.h"
#include "common/bounded_output.h"
#include "common/files.h"
#include "common/spawn.h"

namespace skep::backup {
namespace {

constexpr Bytes kMaxResticOutput = mib(16);

/// With --stdin, restic would take the death of the producer for the end of the content. It runs
/// this command instead, which reports that it has started and succeeds only after a confirmation.
constexpr const char* kCopyAndConfirm = "echo >&4 && cat <&3 && read -r confirmed <&4";

/// Waits for data or the end of `pipe`, and returns true for data.
bool has_more_data(int pipe) {
  pollfd state{.fd = pipe, .events = POLLIN, .revents = 0};
  while (::poll(&state, 1, -1) < 0 && errno == EINTR) {
  }
  return (state.revents & POLLIN) != 0;
}

/// Either end of the pipe will do.
bool is_pipe_empty(int pipe) {
  int pending = 0;
  return ::ioctl(pipe, FIONREAD, &pending) == 0 && pending == 0;
}

ResticStreams output_to(const Pipe& pipe) {
  return {.output = pipe.write.get(),
          .waits_for_caller = [unread = pipe.read.get()] { return !is_pipe_empty(unread); }};
}

bool has_reader(int pipe) {
  pollfd state{.fd = pipe, .events = 0, .revents = 0};
  return ::poll(&state, 1, 0) <= 0;
}

}  // namespace

Result<void> make_restic_directory(const std::string& path, std::optional<std::uint32_t> user) {
  RETURN_IF_ERROR(make_directory(path, 0700));
  if (user && ::lchown(path.c_str(), *user, *user) != 0) return errno_error(path);
  return {};
}

Result<std::string> run_restic(const ResticSetup& setup,
                               const std::vector<std::string>& arguments) {
  std::string output;
  RETURN_IF_ERROR(read_from_restic(setup, arguments, collect_into(output, kMaxResticOutput)));
  return output;
}

Result<void> read_from_restic(const ResticSetup& setup, const std::vector<std::string>& arguments,
                              const Consumer& consume) {
  ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
  ASSIGN_OR_RETURN(const auto restic, ResticProcess::start(setup, arguments, output_to(pipe)));
  pipe.write.close();
  const int output = pipe.read.get();
  if (!has_more_data(output)) {
    const auto ended = restic->wait();
    return ended ? consume(output) : ended;
  }
  const auto consumed = consume(output);
  if (!has_more_data(output)) {
    const auto ended = restic->wait();
    return ended ? consumed : ended;
  }
  // restic cannot remove its lock while it is blocked in a write.
  restic->interrupt();
  const auto drained = read_chunks(output, [](std::string_view) { return Result<void>{}; });
  return consumed ? drained : consumed;
}

Result<void> follow_restic(const ResticSetup& setup, const std::vector<std::string>& arguments,
                           const std::function<bool(std::string_view line)>& may_continue) {
  // In packet mode, a pipe of one page holds only one write. See pipe(2).
  constexpr int kPageSize = 4096;
  ASSIGN_OR_RETURN(auto pipe, make_pipe());
  if (::fcntl(pipe.write.get(), F_SETFL, O_DIRECT) != 0 ||
      ::fcntl(pipe.write.get(), F_SETPIPE_SZ, kPageSize) != kPageSize) {
    return errno_error("cannot create a pipe");
  }
  ASSIGN_OR_RETURN(const auto restic, ResticProcess::start(setup, arguments, output_to(pipe)));
  pipe.write.close();
  LineSplitter lines;
  bool allowed = true;
  const auto read = read_chunks(pipe.read.get(), [&](std::string_view chunk) -> Result<void> {
    lines.add(chunk, [&](std::string_view line) { allowed = allowed && may_continue(line); });
    if (allowed) return {};
    return Error{Code::Refused, "restic was stopped"};
  });
  if (!read) restic->kill();
  const auto ended = restic->wait();
  return read ? ended : read;
}

Result<std::string> write_to_restic(const ResticSetup& setup, std::vector<std::string> arguments,
                                    const Producer& produce) {
  auto content = make_bulk_pipe();
  auto output = make_pipe();
  std::array<int, 2> ends{};
  if (!content || !output || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return errno_error("cannot create a pipe");
  Descriptor commit(ends[0]);
  Descriptor commit_peer(ends[1]);
  arguments.insert(arguments.end(),
                   {"--stdin-from-command", "--", "/bin/sh", "-c", kCopyAndConfirm});
  std::atomic<bool> producing = false;
  const auto lacks_content = [&producing, pipe = content->write.get()] {
    return producing && is_pipe_empty(pipe);
  };
  ASSIGN_OR_RETURN(const auto restic,
                   ResticProcess::start(setup, arguments,
                                        {output->write.get(), content->read.get(),
                                         commit_peer.get(), lacks_content}));
  output->write.close();
  content->read.close();
  commit_peer.close();

  if (char started = 0; has_more_data(commit.get()) && ::read(commit.get(), &started, 1) == 1) {
    producing = true;
    const auto produced = produce(content->write.get());
    producing = false;
    if (produced) ::send(commit.get(), "\n", 1, MSG_NOSIGNAL);
    if (!produced && has_reader(content->write.get())) return produced.error();
  }
  content->write.close();
  commit.close();
  std::string summary;
  RETURN_IF_ERROR(collect_into(summary, kMaxResticOutput)(output->read.get()));
  RETURN_IF_ERROR(restic->wait());
  return summary;
}

}  // namespace skep::backup
