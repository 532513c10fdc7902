// Builds ssh command lines and quotes commands for the remote shell. Pure.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator::install {

/// Time limits for establishing a connection and for running one installer command.
inline constexpr Duration kSshConnectTimeout{10'000};
inline constexpr Duration kSshCommandTimeout{120'000};
/// The same for a connection through a jump host. It is longer, so that the first hop fails first.
inline constexpr Duration kTunnelTimeout = 2 * kSshConnectTimeout;

/// Begins each line of ssh's stderr that is about the connection to the jump host.
inline constexpr std::string_view kJumpHostPrefix = "jump host: ";

/// What one run of ssh uses on this computer.
struct SshFiles {
  std::string known_hosts;  // The machine's own file.
  /// Only the key in `known_hosts` is accepted. Otherwise the first key offered is stored there.
  bool pinned = true;
  std::string agent_socket{};  // Empty if there is no ssh-agent.
};

/// Returns the ssh invocation up to the remote command. If the machine has a jump host, `tunnel`
/// must be the result of tunnel_argv().
std::vector<std::string> ssh_argv(const Machine& machine, const SshFiles& files,
                                  const std::vector<std::string>& tunnel = {});

/// Returns the login to a jump host. Its `node` is a name for the pinned key that no node can have.
Machine jump_machine(const JumpHost& jump);

/// Returns a command that connects its stdin and stdout to the SSH address of `machine`, through
/// its jump host. `files` are those of the jump host.
std::vector<std::string> tunnel_argv(const Machine& machine, const SshFiles& files);

/// Returns a known_hosts entry under the node's name, with a trailing newline.
std::string known_hosts_line(const NodeId& node, const std::string& host_key);

/// Quotes any string as a single POSIX shell word.
std::string shell_quote(const std::string& argument);

/// Returns a remote command that runs `script` as root, using sudo if necessary. The script gets
/// `arguments` as $1, $2 and so on.
std::string root_command(const Machine& machine, const std::string& script,
                         const std::vector<std::string>& arguments);

}  // namespace skep::coordinator::install
