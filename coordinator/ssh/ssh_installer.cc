#include "coordinator/ssh/ssh_installer.h"

#include "common/files.h"
#include "common/reason.h"
#include "common/strings.h"
#include "common/time.h"
#include "common/units.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/knock.h"
#include "protocol/state_file.h"

namespace skep::coordinator {
namespace {

/// Of 30 MB to many nodes at once, over a slow line; ssh itself ends a dead one (install/argv.cc).
constexpr Duration kUpload{1'800'000};
/// Archive of /opt/skep: 27 MB with libraries (measured); twice that has something in it that
/// should not be.
constexpr Bytes kBundleMax = mib(64);

/// Returns the script whose output install::read_standing() parses.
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
[ ! -e /opt/skep/restart ] || echo restart
)";
}

// Synced before it gets its name: a build-id on the disk promises the files beside it.
constexpr const char* kUploadScript = R"(
set -e
rm -rf /opt/skep.new /opt/skep.old
mkdir -p /opt/skep.new
tar -x -C /opt/skep.new
chown -R 0:0 /opt/skep.new
touch /opt/skep.new/restart
sync -f /opt/skep.new 2>/dev/null || sync
[ ! -e /opt/skep ] || mv /opt/skep /opt/skep.old
mv /opt/skep.new /opt/skep
rm -rf /opt/skep.old
)";

// /opt/skep/restart stands from the first change until the agent runs with it: whoever is cut in
// between leaves it to the next.
constexpr const char* kEnrolScript = R"(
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

}  // namespace

namespace install {

std::string known_hosts_path(const std::string& state, const NodeId& node) {
  return state + "/known_hosts." + node.value;
}

Result<std::vector<std::string>> pinned_ssh(const std::string& state, const Machine& machine) {
  const std::string path = known_hosts_path(state, machine.node);
  auto known = read_file(path);
  if (!known) return std::move(known).error();
  bool pinned = *known && !(*known)->empty();
  if (!machine.host_key.empty()) {
    const std::string line = known_host(machine.node, machine.host_key);
    pinned = true;
    if (!*known || **known != line) {
      auto written = replace_file(path, line);
      if (!written) return std::move(written).error();
    }
  }
  return ssh_argv(machine, path, pinned);
}

}  // namespace install

Result<std::string> SshInstaller::as_root(const Machine& machine, const std::string& script,
                                          const std::vector<std::string>& arguments) const {
  return over_ssh(machine, install::as_root(machine, script, arguments),
                  Command{.deadline = install::kSshCommand});
}

Result<std::string> SshInstaller::over_ssh(const Machine& machine, const std::string& line,
                                           Command how) const {
  auto argv = install::pinned_ssh(state_, machine);
  if (!argv) return std::move(argv).error();
  how.argv = std::move(*argv);
  how.argv.push_back(line);
  auto ended = run(how);
  if (!ended) return std::move(ended).error();
  if (ended->status != 0) return install::ssh_error(machine, ended->status, ended->err);
  return std::move(ended->out);
}

Result<void> SshInstaller::reachable(const Machine& machine) {
  // A machine that boots is heard of within moments of its sshd, not at the next try; of a host
  // that exists whatever is wrong is told at once.
  const bool boots = machine.kind != kHostKind;
  auto heard =
      install::knock(machine.ssh_address, machine.ssh_port, boots ? install::kKnock : Duration{0},
                     boots ? install::kKnockOnce : install::kSshConnect);
  if (!heard) return heard;
  auto answer = as_root(machine, "exit 0", {});
  if (!answer) return std::move(answer).error();
  return {};
}

Result<void> SshInstaller::upload(const Machine& machine) const {
  auto archive = read_file(bundle_, kBundleMax);
  if (!archive) return std::move(archive).error();
  if (!*archive)
    return Error{Code::Refused, bundle_ + " is missing; packaging/bundle makes it",
                 Reason::AgentBundleMissing};
  auto answer =
      over_ssh(machine, install::as_root(machine, kUploadScript, {}),
               Command{.input = std::move(**archive), .deadline = kUpload, .cancel = &ending_});
  if (!answer) return std::move(answer).error().within("upload of /opt/skep");
  return {};
}

Result<Enrolled> SshInstaller::install(const Machine& machine, const Home& home) {
  auto build = install::build_id_of(bundle_);
  if (!build) return std::move(build).error();
  auto looked = as_root(machine, inspect_script(), {});
  if (!looked) return std::move(looked).error();
  auto standing = install::read_standing(*looked);
  if (!standing) return std::move(standing).error().within(machine.node.value);
  if (!standing->kept.cluster.empty() && standing->kept.cluster != home.cluster) {
    return install::belongs_elsewhere(machine.node, standing->kept, home.cluster);
  }
  const bool same_build = standing->build == *build;
  if (!same_build) {
    auto uploaded = upload(machine);
    if (!uploaded) return std::move(uploaded).error();
  }
  const bool stands = same_build && standing->enabled && !standing->owes_restart &&
                      install::says_home(standing->config, machine.node, home);
  auto answer = as_root(machine, kEnrolScript,
                        {stands ? "start" : "restart", "--node", machine.node.value, "--cluster",
                         home.cluster.value, "--endpoint", home.endpoint, "--coordinator-key",
                         home.coordinator_key, "--private-address", home.private_address});
  if (!answer) return std::move(answer).error().within("enrol");
  auto enrolled = install::read_enrolled(*answer);
  if (!enrolled) return std::move(enrolled).error().within(machine.node.value);
  enrolled->host_key = machine.host_key;
  if (enrolled->host_key.empty()) {
    const auto known = read_file(install::known_hosts_path(state_, machine.node));
    const std::string line = known && *known ? trim_right(**known) : "";
    enrolled->host_key =
        line.substr(line.find(' ') == std::string::npos ? line.size() : line.find(' ') + 1);
  }
  return enrolled;
}

}  // namespace skep::coordinator
