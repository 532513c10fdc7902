// Builds ssh command lines and quotes commands for the remote shell. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator::install {

/// Time limits for establishing a connection and for running one installer command.
inline constexpr Duration kSshConnectTimeout{10'000};
inline constexpr Duration kSshCommandTimeout{120'000};

/// Returns the ssh invocation up to the remote command. `known_hosts` is the node's own file. If
/// `pinned`, only the key in that file is accepted; otherwise the first key offered is stored
/// there.
std::vector<std::string> ssh_argv(const Machine& machine, const std::string& known_hosts,
                                  bool pinned);

/// Returns a known_hosts entry under the node's name, with a trailing newline.
std::string known_hosts_line(const NodeId& node, const std::string& host_key);

/// Quotes any string as a single POSIX shell word.
std::string shell_quote(const std::string& argument);

/// Returns a remote command that runs `script` as root, using sudo if necessary. The script gets
/// `arguments` as $1, $2 and so on.
std::string root_command(const Machine& machine, const std::string& script,
                         const std::vector<std::string>& arguments);

}  // namespace skep::coordinator::install
