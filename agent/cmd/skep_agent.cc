// skep-agent: configures and monitors one node. See skep-agent(8).

#include <malloc.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/database.h"
#include "agent/reconcile/registry.h"
#include "agent/reconcilers/storage/disk_list.h"
#include "agent/runtime/config.h"
#include "agent/runtime/enroll.h"
#include "agent/runtime/event_loop.h"
#include "agent/runtime/executor/disks.h"
#include "agent/runtime/executor/docker.h"
#include "agent/runtime/host_facts.h"
#include "agent/runtime/inspect/dialogue.h"
#include "agent/runtime/presence.h"
#include "agent/runtime/relay.h"
#include "agent/runtime/uninstall.h"
#include "agent/runtime/witness.h"
#include "common/files.h"
#include "common/log.h"
#include "common/strings.h"
#include "common/time.h"
#include "protocol/limits.h"

namespace skep::agent {
namespace {

/// How long `skep-agent relay` waits for the agent, which retries its connection every second.
constexpr Duration kRelayTimeout{15'000};

constexpr const char* kVersion = SKEP_VERSION;

/// Returns the bundle's share directory, or its default location if /proc is not mounted.
std::string share_directory() {
  char path[PATH_MAX];
  const ssize_t size = ::readlink("/proc/self/exe", path, sizeof path - 1);
  if (size <= 0) return "/opt/skep/share";
  const std::string program(path, static_cast<std::size_t>(size));
  return program.substr(0, program.rfind('/')) + "/../share";
}

/// Returns the version and build id, such as "1.0.0+4b549beaae1b". The coordinator compares this
/// with its own bundle to decide whether to reinstall the agent.
std::string version_string() {
  auto id = read_file(share_directory() + "/../build-id");
  if (!id || !*id || (*id)->size() < protocol::kBuildIdDigits) return kVersion;
  return std::string(kVersion) + "+" + (*id)->substr(0, protocol::kBuildIdDigits);
}

constexpr const char* kUsage =
    "Usage: skep-agent [COMMAND]\n"
    "\n"
    "Without a command, runs the agent service as configured in /etc/skep/agent.conf.\n"
    "\n"
    "Commands (the coordinator runs these over SSH):\n"
    "  enroll     Write the agent's configuration, keys and systemd unit. Requires\n"
    "             --node NAME --cluster ID --endpoint URL --coordinator-key KEY\n"
    "  relay      Connect the agent's socket to stdin and stdout. Takes the coordinator's TERM\n"
    "  witness    Print every second which coordinator manages this node. Takes --standby\n"
    "  disks      List this host's disks for `skep disk give`\n"
    "  uninstall  Remove Skep from this host. Requires CLUSTER_ID TERM [--wipe-data]\n"
    "  inspect    Answer the requests of `skep check` on stdin. Changes nothing\n"
    "  --version  Print the version and build id\n";

int report_failure(const Error& error) {
  std::fprintf(stderr, "skep-agent: %s\n", error.message.c_str());
  return 1;
}

/// Returns the content of a file without trailing newlines. A missing file is an error.
Result<std::string> read_trimmed_file(const std::string& path) {
  auto text = read_required_file(path);
  while (text && text->ends_with('\n')) text->pop_back();
  return text;
}

Result<Started> load_startup_event(const Paths& paths) {
  ASSIGN_OR_RETURN(auto state, read_state_file(paths));
  ASSIGN_OR_RETURN(auto spec, read_file(paths.spec()));
  ASSIGN_OR_RETURN(auto applied_spec, read_file(paths.applied_spec()));
  return Started{boot_id(), collect_host_facts(), std::move(state), std::move(spec),
                 std::move(applied_spec)};
}

struct Enrollment {
  Config config;
  protocol::CurveKeys keys;
};

Result<Enrollment> load_enrollment(const Paths& paths) {
  ASSIGN_OR_RETURN(auto text, read_trimmed_file(paths.config()));
  ASSIGN_OR_RETURN(auto config, parse_config(text));
  ASSIGN_OR_RETURN(auto public_key, read_trimmed_file(paths.public_key()));
  ASSIGN_OR_RETURN(auto secret_key, read_trimmed_file(paths.secret_key()));
  return Enrollment{std::move(config), {std::move(public_key), Secret(std::move(secret_key))}};
}

/// Blocks SIGTERM and SIGINT, and returns a descriptor that becomes readable when one arrives.
Descriptor open_stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  // This must happen before any thread starts, so that all threads inherit the mask.
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  return Descriptor(::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK));
}

/// Keeps the private memory of an idle agent below 6 MB (measured by tests/bench).
void tune_allocator() {
  constexpr int kArenas = 2;
  constexpr int kTrimThreshold = 128 << 10;
  ::mallopt(M_ARENA_MAX, kArenas);
  ::mallopt(M_TRIM_THRESHOLD, kTrimThreshold);
  ::mallopt(M_MMAP_THRESHOLD, kTrimThreshold);
}

int serve() {
  tune_allocator();
  log::to_stderr();
  const Descriptor stop = open_stop_signals();
  const Paths paths;
  auto enrollment = load_enrollment(paths);
  if (!enrollment) return report_failure(enrollment.error());
  const Config& config = enrollment->config;
  auto startup = load_startup_event(paths);
  if (!startup) return report_failure(startup.error());
  if (auto recorded = record_host_baseline(); !recorded)
    log::warn("baseline_not_recorded", {{"message", recorded.error().message}});

  const SystemClock clock;
  SystemRandom random;
  Workers workers;
  DockerStreams streams(executor::kDockerSocket);
  DockerEventWatcher docker_events(streams, random);
  LogFollower log_follower(streams);
  FileWatcher file_watcher(watched_files());
  UnitWatcher unit_watcher(watched_units(), random);
  ViewWatcher view_watcher{std::string(database::kNotifySocket)};
  const char* socket = std::getenv("NOTIFY_SOCKET");
  SystemdNotifier systemd(socket == nullptr ? "" : socket);
  auto dealer = protocol::dial(config.endpoint, enrollment->keys, config.coordinator_key);
  if (!dealer) return report_failure(dealer.error());

  Settings settings;
  settings.node = config.node;
  settings.version = version_string();
  settings.registry = default_registry;
  Core core(std::move(settings), random);
  EventLoop loop(core, {clock, **dealer, workers, streams, docker_events, log_follower,
                        file_watcher, unit_watcher, view_watcher, systemd});
  log::info("agent_started", {{"node", config.node.value}, {"version", version_string()}});
  loop.run(std::move(*startup), stop.get());
  log::info("agent_stopped");
  return 0;
}

int run_enroll(std::span<const std::string_view> arguments) {
  auto config = parse_enroll_flags(arguments);
  if (!config) return report_failure(config.error());
  auto unit = read_file(share_directory() + "/skep-agent.service");
  if (!unit) return report_failure(unit.error());
  if (!*unit)
    return report_failure(
        Error{Code::NotFound, share_directory() + "/skep-agent.service: no such file"});
  auto line = enroll(*config, Paths{}, **unit);
  if (!line) return report_failure(line.error());
  std::printf("%s\n", line->c_str());
  return 0;
}

Result<void> relay_for(Term term) {
  ASSIGN_OR_RETURN(auto presence, Presence::open(Paths{}.presence()));
  RETURN_IF_ERROR(presence.announce_coordinator(term));
  return relay(Paths{}.relay(), STDIN_FILENO, STDOUT_FILENO, kRelayTimeout,
               [&] { return presence.has_coordinator(term + 1); });
}

/// Skep 1.0 passes no term.
int run_relay(std::span<const std::string_view> arguments) {
  ::signal(SIGPIPE, SIG_IGN);
  const auto result =
      relay_for(arguments.empty() ? 0 : parse_integer<Term>(arguments[0]).value_or(0));
  return result ? 0 : report_failure(result.error());
}

int run_witness(std::span<const std::string_view> arguments) {
  const bool for_standby = !arguments.empty() && arguments[0] == "--standby";
  return report_failure(witness(Paths{}, STDOUT_FILENO, for_standby).error());
}

int run_disks() {
  const auto result = executor::list_disks();
  if (!result) return report_failure(result.error());
  std::printf("%s\n", disks_to_json(result->disks).c_str());
  return 0;
}

int run_uninstall(std::span<const std::string_view> arguments) {
  ::signal(SIGPIPE, SIG_IGN);  // A lost SSH connection must not interrupt a package manager.
  const auto result = uninstall_this_host(arguments);
  std::printf("%s\n", protocol::encode_uninstall_result(result).c_str());
  return result ? 0 : 1;
}

int run_inspect() {
  ::signal(SIGPIPE, SIG_IGN);
  const auto result = inspect::answer_requests();
  return result ? 0 : report_failure(result.error());
}

int print_version() {
  std::printf("skep-agent %s\n", version_string().c_str());
  return 0;
}

int run(std::span<const std::string_view> arguments) {
  if (arguments.empty()) return serve();
  if (arguments[0] == "--version") return print_version();
  if (arguments[0] == "enroll") return run_enroll(arguments.subspan(1));
  if (arguments[0] == "relay") return run_relay(arguments.subspan(1));
  if (arguments[0] == "witness") return run_witness(arguments.subspan(1));
  if (arguments[0] == "inspect") return run_inspect();
  if (arguments[0] == "disks") return run_disks();
  if (arguments[0] == "uninstall") return run_uninstall(arguments.subspan(1));
  std::fputs(kUsage, stderr);
  return arguments[0] == "--help" ? 0 : 2;
}

}  // namespace
}  // namespace skep::agent

int main(int argc, char** argv) {
  const std::vector<std::string_view> arguments(argv + 1, argv + argc);
  return skep::agent::run(arguments);
}
