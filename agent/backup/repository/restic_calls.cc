#include "agent/backup/repository/restic_calls.h"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_process.h"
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

bool has_reader(int pipe) {
  pollfd state{.fd = pipe, .events = 0, .revents = 0};
  return ::poll(&state, 1, 0) <= 0;
}

}  // namespace

Result<std::string> run_restic(const ResticSetup& setup,
                               const std::vector<std::string>& arguments) {
  std::string output;
  RETURN_IF_ERROR(read_from_restic(setup, arguments, collect_into(output, kMaxResticOutput)));
  return output;
}

Result<void> read_from_restic(const ResticSetup& setup, const std::vector<std::string>& arguments,
                              const Consumer& consume) {
  ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
  ASSIGN_OR_RETURN(const auto restic,
                   ResticProcess::start(setup, arguments, {.output = pipe.write.get()}));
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
  ASSIGN_OR_RETURN(
      const auto restic,
      ResticProcess::start(setup, arguments,
                           {output->write.get(), content->read.get(), commit_peer.get()}));
  output->write.close();
  content->read.close();
  commit_peer.close();

  if (char started = 0; has_more_data(commit.get()) && ::read(commit.get(), &started, 1) == 1) {
    const auto produced = produce(content->write.get());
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
