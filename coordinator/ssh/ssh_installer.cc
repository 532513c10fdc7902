#include "coordinator/ssh/ssh_installer.h"

#include <unistd.h>

#include <cstdlib>

#include "common/files.h"
#include "common/reason.h"
#include "common/strings.h"
#include "common/time.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/banner.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/inspector.h"
#include "protocol/encoding/state_file.h"

namespace skep::coordinator {
namespace {

/// Allows for 30 MB to many nodes at once over a slow link. SSH keepalives detect a dead link.
constexpr Duration kUploadTimeout{1'800'000};

/// Returns the script whose output install::parse_install_state() parses. $1 is our build ID.
std::string inspect_script() {
  return R"(
cat /opt/skep/build-id 2>/dev/null
printf '\n--skep--\n'
)" + protocol::print_state_script() +
         R"(
printf '\n--skep--\n'
cat /etc/skep/agent.conf 2>/dev/null
printf '\n--skep--\n'
systemctl is-active skep-agent.service
systemctl is-enabled skep-agent.service 2>/dev/null || :
! grep -qsFx "$1" /usr/lib/skep-agent/build-id || echo packaged
[ ! -e /opt/skep/restart ] || echo restart
)";
}

// Syncs before renaming, so that a build-id on disk implies a complete set of files.
constexpr const char* kUploadScript = R"(
set -e
umask 022
rm -rf /opt/skep.new /opt/skep.old
mkdir -p /opt/skep.new
case $1 in
  package) cp -R /usr/lib/skep-agent/. /opt/skep.new ;;
  stdin) unpack_bundle /opt/skep.new ;;
esac
[ ! -x /sbin/restorecon ] || /sbin/restorecon -R /opt/skep.new || :
touch /opt/skep.new/restart
sync -f /opt/skep.new 2>/dev/null || sync
[ ! -e /opt/skep ] || mv /opt/skep /opt/skep.old
mv /opt/skep.new /opt/skep
rm -rf /opt/skep.old
)";

// /opt/skep/restart exists from the first change until the agent has restarted, so that the next
// installation completes an interrupted one.
constexpr const char* kEnrollScript = R"(
set -e
verb=$1
shift
[ "$verb" = start ] || touch /opt/skep/restart
answer=$(/opt/skep/bin/skep-agent enroll "$@")
printf '%s\n' "$answer"
case $answer in *'"refused"'*) exit 0 ;; esac
if [ "$verb" = restart ]; then
  systemctl --quiet --no-reload enable skep-agent.service
  systemctl daemon-reload
fi
systemctl "$verb" skep-agent.service || {
  journalctl --no-pager --output=cat --lines=5 --unit=skep-agent.service >&2
  exit 1
}
rm -f /opt/skep/restart
)";

Result<install::SshFiles> pin_host_key(const std::string& state, const Machine& machine) {
  const std::string path = install::known_hosts_path(state, machine.node);
  ASSIGN_OR_RETURN(const auto known, read_file(path));
  const std::string line = install::known_hosts_line(machine.node, machine.host_key);
  if (!machine.host_key.empty() && known != line) {
    RETURN_IF_ERROR(replace_file(path, line));
  }
  const char* agent = std::getenv("SSH_AUTH_SOCK");
  return install::SshFiles{.known_hosts = path,
                           .pinned = !machine.host_key.empty() || (known && !known->empty()),
                           .agent_socket = agent == nullptr ? "" : agent};
}

/// If only the public half of a key is in a file, ssh-agent may have the other.
std::string existing_half(const std::string& key) {
  const auto exists = [](const std::string& path) { return ::access(path.c_str(), F_OK) == 0; };
  return !key.empty() && !exists(key) && exists(key + ".pub") ? key + ".pub" : key;
}

Result<std::vector<std::string>> pinned_tunnel_argv(const std::string& state, Machine machine) {
  JumpHost& jump = *machine.jump_host;
  jump.key = existing_half(jump.key);
  ASSIGN_OR_RETURN(const auto files, pin_host_key(state, install::jump_machine(jump)));
  return install::tunnel_argv(machine, files);
}

}  // namespace

namespace install {

std::string known_hosts_path(const std::string& state, const NodeId& node) {
  return state + "/known_hosts." + node.value;
}

Result<std::vector<std::string>> pinned_ssh_argv(const std::string& state, Machine machine) {
  ASSIGN_OR_RETURN(const auto files, pin_host_key(state, machine));
  machine.ssh_key = existing_half(machine.ssh_key);
  if (!machine.jump_host) return ssh_argv(machine, files);
  ASSIGN_OR_RETURN(const auto tunnel, pinned_tunnel_argv(state, machine));
  return ssh_argv(machine, files, tunnel);
}

Result<void> check_route(const std::string& state, const Machine& machine) {
  if (!machine.jump_host)
    return check_port_is_open(machine.ssh_address, machine.ssh_port, kSshConnectTimeout);
  RETURN_IF_ERROR(make_directory(state, 0700));  // For the jump host's key.
  ASSIGN_OR_RETURN(auto argv, pinned_tunnel_argv(state, machine));
  // The input is empty, so the server closes the connection.
  const auto result = run({.argv = std::move(argv), .timeout = kTunnelTimeout});
  if (result && result->status == 0) return {};
  return ssh_error(machine, kSshFailureStatus, result ? result->err : "connection timed out");
}

}  // namespace install

Result<std::string> SshInstaller::run_as_root(const Machine& machine, const std::string& script,
                                              const std::vector<std::string>& arguments) const {
  return run_ssh(machine, install::root_command(machine, script, arguments),
                 Command{.timeout = install::kSshCommandTimeout});
}

Result<std::string> SshInstaller::run_ssh(const Machine& machine, const std::string& line,
                                          Command command) const {
  ASSIGN_OR_RETURN(command.argv, install::pinned_ssh_argv(state_directory_, machine));
  command.argv.push_back(line);
  ASSIGN_OR_RETURN(auto result, run(command));
  if (result.status != 0) return install::ssh_error(machine, result.status, result.err);
  return std::move(result.out);
}

Result<void> SshInstaller::check_reachable(const Machine& machine) {
  // Wait for a machine that may be booting, to notice its sshd immediately. For an existing host,
  // report any problem without delay.
  const bool may_be_booting = machine.kind != kHostKind;
  // Polling through a jump host would take a login for each attempt.
  if (!machine.jump_host) {
    RETURN_IF_ERROR(install::wait_for_banner(
        machine.ssh_address, machine.ssh_port,
        may_be_booting ? install::kBannerTimeout : Duration{0},
        may_be_booting ? install::kBannerAttemptTimeout : install::kSshConnectTimeout));
  }
  RETURN_IF_ERROR(run_as_root(machine, "exit 0", {}));
  return {};
}

Result<void> SshInstaller::upload(const Machine& machine, bool from_package) const {
  ASSIGN_OR_RETURN(auto stream,
                   from_package ? Result<std::string>{} : install::read_upload_stream(bundle_));
  const std::string script = std::string(install::kBundleFunctions) + kUploadScript;
  auto output = run_ssh(
      machine, install::root_command(machine, script, {from_package ? "package" : "stdin"}),
      Command{.input = std::move(stream), .timeout = kUploadTimeout, .cancel = &cancelled_});
  if (!output) return std::move(output).error().within("cannot upload the agent");
  return {};
}

protocol::CheckResults SshInstaller::inspect(const std::vector<CheckTarget>& targets) {
  return inspect_hosts({state_directory_, bundle_, &cancelled_}, targets);
}

Result<EnrollmentResult> SshInstaller::install(const Machine& machine,
                                               const AgentEnrollment& enrollment) {
  ASSIGN_OR_RETURN(auto build, install::read_build_id(bundle_));
  ASSIGN_OR_RETURN(auto inspection, run_as_root(machine, inspect_script(), {build}));
  auto installed = install::parse_install_state(inspection);
  if (!installed) return std::move(installed).error().within(machine.node.value);
  if (!installed->agent_state.cluster.empty() &&
      installed->agent_state.cluster != enrollment.cluster) {
    return install::wrong_cluster_error(machine.node, installed->agent_state, enrollment.cluster);
  }
  RETURN_IF_ERROR(check_ledger_is_current(installed->agent_state, enrollment.term,
                                          enrollment.credential_revision));
  const bool same_build = installed->build == build;
  if (!same_build) {
    RETURN_IF_ERROR(upload(machine, installed->packaged));
  }
  const bool up_to_date = same_build && installed->enabled && !installed->needs_restart &&
                          install::config_matches(installed->config, machine.node, enrollment);
  auto output = run_as_root(machine, kEnrollScript,
                            {up_to_date ? "start" : "restart", "--node", machine.node.value,
                             "--cluster", enrollment.cluster.value, "--endpoint",
                             enrollment.endpoint, "--coordinator-key", enrollment.coordinator_key});
  if (!output) return std::move(output).error().within("cannot enroll the agent");
  auto enrolled = install::parse_enroll_output(*output);
  if (!enrolled) return std::move(enrolled).error().within(machine.node.value);
  enrolled->host_key = machine.host_key;
  if (enrolled->host_key.empty()) {
    const auto known = read_file(install::known_hosts_path(state_directory_, machine.node));
    const std::string line = known && *known ? trim_right(**known) : "";
    enrolled->host_key =
        line.substr(line.find(' ') == std::string::npos ? line.size() : line.find(' ') + 1);
  }
  return enrolled;
}

}  // namespace skep::coordinator
