#include "coordinator/ssh/argv.h"

namespace skep::coordinator::install {
namespace {

/// Formats a path for -o, where ssh splits at spaces and expands percent signs.
std::string path_option(const std::string& name, const std::string& path) {
  std::string value;
  for (const char c : path) value += c == '%' ? "%%" : std::string(1, c);
  return name + "=\"" + value + "\"";
}

/// A host may have several keys, so request the type that is pinned.
std::string host_key_algorithms(const std::string& host_key) {
  const std::string kind = host_key.substr(0, host_key.find(' '));
  return kind == "ssh-rsa" ? "rsa-sha2-512,rsa-sha2-256" : kind;
}

}  // namespace

std::vector<std::string> ssh_argv(const Machine& machine, const std::string& known_hosts,
                                  bool pinned) {
  std::vector<std::string> argv{"ssh", "-F", "/dev/null", "-T"};
  const auto option = [&argv](const std::string& text) {
    argv.emplace_back("-o");
    argv.push_back(text);
  };
  option("BatchMode=yes");
  option(pinned ? "StrictHostKeyChecking=yes" : "StrictHostKeyChecking=accept-new");
  option(path_option("UserKnownHostsFile", known_hosts));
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
  if (!machine.ssh_key.empty()) {
    option("IdentitiesOnly=yes");
    argv.insert(argv.end(), {"-i", machine.ssh_key});
  }
  argv.insert(argv.end(), {"-p", std::to_string(machine.ssh_port), "-l", machine.ssh_user, "--",
                           machine.ssh_address});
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
