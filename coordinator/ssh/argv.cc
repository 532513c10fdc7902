#include "coordinator/ssh/argv.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::coordinator::install {
namespace {

// Runs its arguments after the first, which is a prefix for their error messages. sshd drops some
// connections while more than ten are logging in (MaxStartups), so those are repeated after a
// random pause, for about ten seconds in all. This is one line, because it goes into an option.
constexpr const char* kTunnelScript =
    R"sh(prefix=$1; shift; exec 3>&1; for try in 1 2 3 4 5 6 7 8; do )sh"
    R"sh(errors=$("$@" 2>&1 >&3) && exit; case $errors in )sh"
    R"sh(*_exchange_identification* | *"Connection closed by"* | *"Connection reset by"*) )sh"
    R"sh(sleep $((try / 4)).$(($$ * try % 97));; *) break;; esac; done; )sh"
    R"sh(printf "%s\n" "$errors" | sed "s/^/$prefix/" >&2; exit 255)sh";

/// OpenSSH's defaults without its first choice, ChaCha20. That needs several times the CPU time of
/// AES for the images, and a client in FIPS mode refuses a list that names it.
constexpr const char* kCiphers =
    "Ciphers=aes128-gcm@openssh.com,aes256-gcm@openssh.com,aes128-ctr,aes192-ctr,aes256-ctr";

/// ssh expands percent signs in paths and in ProxyCommand.
std::string escape_percent(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped += c == '%' ? "%%" : std::string(1, c);
  return escaped;
}

/// Formats a path for -o, where ssh splits at spaces.
std::string path_option(const std::string& name, const std::string& path) {
  return name + "=\"" + escape_percent(path) + "\"";
}

/// A host may have several keys, so request the type that is pinned.
std::string host_key_algorithms(const std::string& host_key) {
  const std::string kind = host_key.substr(0, host_key.find(' '));
  return kind == "ssh-rsa" ? "rsa-sha2-512,rsa-sha2-256" : kind;
}

/// Returns the ssh invocation for one hop. Options in `first` take precedence.
std::vector<std::string> login_argv(const Machine& machine, const SshFiles& files,
                                    const std::vector<std::string>& first) {
  std::vector<std::string> argv{"ssh", "-F", "/dev/null", "-T"};
  argv.insert(argv.end(), first.begin(), first.end());
  const auto option = [&argv](const std::string& text) {
    argv.emplace_back("-o");
    argv.push_back(text);
  };
  option("BatchMode=yes");
  option(files.pinned ? "StrictHostKeyChecking=yes" : "StrictHostKeyChecking=accept-new");
  option(path_option("UserKnownHostsFile", files.known_hosts));
  option("GlobalKnownHostsFile=/dev/null");
  option("HashKnownHosts=no");
  option("UpdateHostKeys=no");
  // Pin by node name, because the address or port may change.
  option("HostKeyAlias=" + machine.node.value);
  if (!machine.host_key.empty())
    option("HostKeyAlgorithms=" + host_key_algorithms(machine.host_key));
  option("ConnectTimeout=" + std::to_string(kSshConnectTimeout.count() / 1000));
  option("ServerAliveInterval=5");
  option("ServerAliveCountMax=3");
  option("LogLevel=ERROR");
  option(kCiphers);
  // Named here, because not every caller passes its environment on.
  if (!files.agent_socket.empty()) option(path_option("IdentityAgent", files.agent_socket));
  option("ForwardAgent=no");
  if (!machine.ssh_key.empty()) {
    option("IdentitiesOnly=yes");  // The agent is asked for this key only.
    argv.insert(argv.end(), {"-i", machine.ssh_key});
  }
  argv.insert(argv.end(), {"-p", std::to_string(machine.ssh_port), "-l", machine.ssh_user, "--",
                           machine.ssh_address});
  return argv;
}

}  // namespace

std::vector<std::string> ssh_argv(const Machine& machine, const SshFiles& files,
                                  const std::vector<std::string>& tunnel) {
  if (tunnel.empty()) return login_argv(machine, files, {});
  // ProxyJump would not apply our options, such as the pinned key, to the jump host.
  std::string proxy = "ProxyCommand=";
  for (const std::string& word : tunnel) proxy += escape_percent(shell_quote(word)) + " ";
  const std::string timeout = "ConnectTimeout=" + std::to_string(kTunnelTimeout.count() / 1000);
  std::vector<std::string> argv = login_argv(machine, files, {"-o", proxy, "-o", timeout});
  // ssh gives ProxyCommand to $SHELL, which may be fish or, for the service, nologin.
  argv.insert(argv.begin(), {"env", "SHELL=/bin/sh"});
  return argv;
}

Machine jump_machine(const JumpHost& jump) {
  std::string name = "jump_" + jump.address + "_" + std::to_string(jump.port);
  std::ranges::replace(name, ':', '-');
  return {.node = NodeId(to_lower(name)),
          .ssh_address = jump.address,
          .ssh_port = jump.port,
          .ssh_user = jump.user,
          .ssh_key = jump.key,
          .host_key = jump.host_key};
}

std::vector<std::string> tunnel_argv(const Machine& machine, const SshFiles& files) {
  const std::string target = "[" + machine.ssh_address + "]:" + std::to_string(machine.ssh_port);
  // Only this level says why forwarding has failed.
  std::vector<std::string> argv =
      login_argv(jump_machine(*machine.jump_host), files, {"-W", target, "-o", "LogLevel=INFO"});
  argv.insert(argv.begin(), {"sh", "-c", kTunnelScript, "skep", std::string(kJumpHostPrefix)});
  return argv;
}

std::string known_hosts_line(const NodeId& node, const std::string& host_key) {
  return node.value + " " + host_key + "\n";
}

std::string shell_quote(const std::string& argument) {
  std::string out = "'";
  for (const char c : argument) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

std::string root_command(const Machine& machine, const std::string& script,
                         const std::vector<std::string>& arguments) {
  std::string line = machine.ssh_user == "root" ? "" : "sudo -n -- ";
  line += "sh -c " + shell_quote(script) + " skep";
  for (const std::string& argument : arguments) line += " " + shell_quote(argument);
  return line;
}

}  // namespace skep::coordinator::install
