#include "coordinator/import/live/receiver.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "common/json_codec.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"
#include "protocol/backup/settings.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator::live_import {
namespace {

constexpr int kReceiverPollMilliseconds = 200;
constexpr Bytes kMaxStatusLine = mib(1);

Error system_failure(const char* call) {
  return {Code::Unavailable, std::string(call) + ": " + std::strerror(errno)};
}

void kill_and_reap(pid_t process) {
  if (process < 0) return;
  ::kill(-process, SIGKILL);
  (void)TEMP_FAILURE_RETRY(::waitpid(process, nullptr, 0));
}

/// Returns whether the process has ended with an error. Sets it to -1 once it has ended.
bool has_process_failed(pid_t& process) {
  int status = 0;
  if (process < 0 || ::waitpid(process, &status, WNOHANG) != process) return false;
  process = -1;
  return status != 0;
}

}  // namespace

Result<std::unique_ptr<Receiver>> Receiver::start(const ClusterContext& context, Machine machine,
                                                  const protocol::ReceiveRequest& request) {
  std::unique_ptr<Receiver> receiver(new Receiver(context, std::move(machine)));
  receiver->errors_ = Descriptor(::memfd_create("errors", MFD_CLOEXEC));
  if (!receiver->errors_.is_open()) return system_failure("memfd_create");
  // Unlike a pipe, a socket can be written without the risk of SIGPIPE.
  std::array<int, 2> sockets{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0)
    return system_failure("socketpair");
  receiver->socket_ = Descriptor(sockets[0]);
  const Descriptor theirs(sockets[1]);
  ASSIGN_OR_RETURN(receiver->command_, receiver->spawn_on_node({protocol::kBackupProgram, "receive",
                                                                dump_json(encode_json(request))},
                                                               theirs.get(), theirs.get()));
  return receiver;
}

Receiver::~Receiver() {
  kill_and_reap(sender_);
  kill_and_reap(command_);
}

Result<pid_t> Receiver::spawn_on_node(const Argv& command, int input, int output) const {
  ASSIGN_OR_RETURN(const auto argv,
                   ssh_arguments(context_, machine_, false, root_command(machine_, command)));
  ASSIGN_OR_RETURN(const auto program, find_program(argv.front()));
  SpawnOptions options{
      .program = program, .argv = argv, .in = input, .out = output, .err = errors_.get()};
  for (char** entry = environ; *entry != nullptr; ++entry) options.environment.emplace_back(*entry);
  return spawn(options);
}

Error Receiver::connection_error(const char* what) const {
  std::array<char, 4096> buffer{};
  const ssize_t size = ::pread(errors_.get(), buffer.data(), buffer.size(), 0);
  const std::string text(buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  const std::string node = configured_name(machine_.node).value;
  if (text.starts_with("Usage:"))
    return {Code::Unavailable, node + " has an older version of Skep; run `skep up` first"};
  return {Code::Unavailable, node + " " + what + ": " + join(split_crlf_lines(trim(text)), "; ")};
}

Result<protocol::ReceiveStatus> Receiver::await(
    const std::function<bool(const protocol::ReceiveStatus&)>& is_awaited,
    const OnProgress& on_progress) {
  // If the node refuses the stream, the sender fails too. The node's error then follows at once.
  std::optional<Tick> sender_failed_at;
  while (true) {
    if (const std::size_t end = output_.find('\n'); end != std::string::npos) {
      ASSIGN_OR_RETURN(const auto json, parse_json(output_.substr(0, end)));
      output_.erase(0, end + 1);
      ASSIGN_OR_RETURN(auto status, decode_json<protocol::ReceiveStatus>(json));
      if (status.error) return *std::move(status.error);
      if (is_awaited(status)) return status;
      activity_ = protocol::describe_progress(status.progress);
      continue;
    }
    RETURN_IF_ERROR(on_progress(configured_name(machine_.node).value + ": " + activity_));
    const Tick now = SystemClock().now().tick;
    if (has_process_failed(sender_)) sender_failed_at = now;
    if (sender_failed_at && now - *sender_failed_at > SqlSession::kDefaultTimeout)
      return connection_error("did not get the stream");
    pollfd entry{.fd = socket_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&entry, 1, kReceiverPollMilliseconds) <= 0) continue;
    std::array<char, 16384> buffer{};
    const ssize_t size = TEMP_FAILURE_RETRY(::read(socket_.get(), buffer.data(), buffer.size()));
    if (size <= 0 || output_.size() > kMaxStatusLine.count)
      return connection_error("has stopped receiving");
    output_.append(buffer.data(), static_cast<std::size_t>(size));
  }
}

Result<protocol::UnpackedStream> Receiver::unpack(int stream, const OnProgress& on_progress) {
  using Status = protocol::ReceiveStatus;
  ASSIGN_OR_RETURN(
      const auto ready,
      await([](const Status& status) { return status.fifo.has_value(); }, on_progress));
  // A connection of its own lets the stream pass without this process, and tells where it ends.
  ASSIGN_OR_RETURN(sender_, spawn_on_node({"sh", "-c", "test -p \"$0\" && exec cat > \"$0\"",
                                           ready.fifo.value()},
                                          stream, -1));
  ASSIGN_OR_RETURN(
      const auto done,
      await([](const Status& status) { return status.unpacked.has_value(); }, on_progress));
  return done.unpacked.value();
}

Member Receiver::copy(const protocol::UnpackedStream& unpacked) const {
  return {machine_.node, [this, container = unpacked.container](Argv argv) {
            argv.insert(argv.begin(), {"docker", "exec", "-i", "--", container});
            return ssh_arguments(context_, machine_, false, root_command(machine_, argv));
          }};
}

Result<protocol::BackupJobResult> Receiver::finish(const OnProgress& on_progress) {
  const std::string_view command = protocol::kFinishReceiving;
  (void)::send(socket_.get(), command.data(), command.size(), MSG_NOSIGNAL);  // await() notices.
  const auto is_finished = [](const protocol::ReceiveStatus& status) {
    return status.finished.has_value();
  };
  ASSIGN_OR_RETURN(const auto done, await(is_finished, on_progress));
  return done.finished.value();
}

}  // namespace skep::coordinator::live_import
