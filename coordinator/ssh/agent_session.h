// Runs a command of skep-agent on any host, and exchanges lines with it over one SSH connection.
//
// Unless this build of the agent is installed, it runs from a temporary directory. That is also
// the command's $TMPDIR, and it is removed when the connection ends for any reason.

#pragma once

#include <sys/types.h>

#include <atomic>
#include <string>
#include <string_view>

#include "common/descriptor.h"
#include "common/result.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

struct SessionOptions {
  std::string state_directory;                // Holds the pinned host keys.
  std::string bundle;                         // The path of the agent bundle.
  const std::atomic<bool>* cancel = nullptr;  // Setting this makes all calls fail.
};

/// All methods block, and any error ends the session. A problem of the host has a reason from
/// ssh_error(), or else HostUnreachable, SudoUnavailable or AgentCannotRun.
class AgentSession {
 public:
  AgentSession(SessionOptions options, Machine machine)
      : options_(std::move(options)), machine_(std::move(machine)) {}
  AgentSession(const AgentSession&) = delete;
  AgentSession& operator=(const AgentSession&) = delete;
  ~AgentSession() { close(); }

  /// Connects, uploads the agent if necessary, and starts `skep-agent COMMAND` as root.
  Result<void> start(const std::string& command);
  Result<void> write(std::string_view bytes);
  /// Returns the next line of the command's output, without the newline.
  Result<std::string> read_line();

 private:
  Result<void> connect(const std::string& command);
  bool wait_for(short events) const;
  /// Closes the command's input and waits until the host has cleaned up. Returns ssh's exit status.
  int close();
  Error failure();

  SessionOptions options_;
  Machine machine_;
  pid_t process_ = -1;
  Descriptor socket_;  // ssh's stdin and stdout.
  Descriptor errors_;  // ssh's stderr.
  std::string unread_;
};

}  // namespace skep::coordinator
