#include "agent/reconcilers/docker/engine/decide.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace skep::agent::engine {
namespace {

constexpr const char* kService = "docker.service";
constexpr const char* kSocket = "docker.socket";

// An engine that was killed leaves its containers' ports on the bridge, with addresses that the
// next one gives out again: what is sent to the new member goes to the dead one (README.md).  They
// are noted before a start, and go only after it: until then a member of before may still serve.
constexpr const char* kTakesOffFormerPorts =
    "ExecStartPre=-/bin/sh -c 'ls /sys/class/net/docker_gwbridge/brif 2>/dev/null"
    " >/run/skep/former-ports'\n"
    "ExecStartPost=-/usr/bin/xargs -r -n 1 -a /run/skep/former-ports ip link delete\n";

// Four shares of the processors to one of a database that takes them all (README.md).  Where no
// cgroup deals them out the kernel does so by session, and a niceness of -6 is as much (sched(7)).
constexpr const char* kGoesBeforeItsContainers =
    "CPUWeight=400\n"
    "ExecStartPost=-/bin/sh -c 'echo -6 >/proc/${MAINPID}/autogroup'\n";

Change replace(std::string words, std::string path, std::string text) {
  return {.words = std::move(words),
          .effect = ReplaceFile{.path = std::move(path), .text = std::move(text)}};
}

Change unit(std::string words, UnitVerb verb, const char* name) {
  return {.words = std::move(words), .effect = ChangeUnit{.verb = verb, .unit = name}};
}

bool stopped(const UnitSeen& seen) {
  return seen.load == "not-found" || seen.active == "inactive" || seen.active == "failed";
}

nlohmann::json settings(const Facts& facts, const Wanted& wanted) {
  const Paths paths;
  std::vector<std::string> dns{wanted.address};
  dns.insert(dns.end(), wanted.resolvers.begin(), wanted.resolvers.end());
  nlohmann::json json;
  json["log-driver"] = "json-file";
  json["log-opts"]["max-size"] = wanted.engine.log_max_size;
  json["log-opts"]["max-file"] = std::to_string(wanted.engine.log_max_file);
  json["dns"] = dns;
  json["storage-driver"] = storage_driver(facts.file_system);
  json["data-root"] = wanted.docker_path;
  json["tls"] = json["tlsverify"] = true;
  json["tlscacert"] = paths.ca;
  json["tlscert"] = paths.certificate;
  json["tlskey"] = paths.key;
  if (!wanted.engine.insecure_registries.empty()) {
    json["insecure-registries"] = wanted.engine.insecure_registries;
  }
  if (wanted.in_container) json["exec-opts"] = {"native.cgroupdriver=cgroupfs"};
  return json;
}

/// daemon.json, and the label in it that tells, in the running engine's own words, which
/// configuration, drop-in and certificate it was started with.
struct Daemon {
  std::string text;
  std::string label;
};

Daemon daemon(const Facts& facts, const Wanted& wanted) {
  nlohmann::json json = settings(facts, wanted);
  const std::string made_from = json.dump() + drop_in(facts.program, wanted) +
                                wanted.engine.certificate + wanted.engine.ca_certificate;
  const std::string label =
      std::string(docker::kConfigLabel) + "=" + docker::fingerprint(made_from);
  json["labels"] = wanted.engine.labels;
  json["labels"].push_back(label);
  return {.text = json.dump(2) + "\n", .label = label};
}

/// Everything that lies on the disk before the engine starts.
std::optional<Change> next_file(const Facts& facts, const Wanted& wanted, const Daemon& made) {
  const Paths paths;
  if (facts.certificate != wanted.engine.certificate) {
    return replace("store the engine's certificate", paths.certificate, wanted.engine.certificate);
  }
  if (facts.ca != wanted.engine.ca_certificate) {
    return replace("store the cluster's CA certificate", paths.ca, wanted.engine.ca_certificate);
  }
  if (facts.config != made.text) {
    if (!facts.undo) {
      return Change{.words = "keep the engine's former configuration",
                    .effect = ReplaceFile{
                        .path = paths.undo, .text = facts.config.value_or(""), .mode = 0600}};
    }
    return replace("write daemon.json", paths.config, made.text);
  }
  if (const std::string unit_text = drop_in(facts.program, wanted); facts.drop_in != unit_text) {
    return replace("write the engine's drop-in", paths.drop_in, unit_text);
  }
  return std::nullopt;
}

Result<Decision> take_off(const Facts& facts) {
  const Paths paths;
  if (!stopped(facts.socket)) {
    return unit("stop the engine's socket", UnitVerb::Stop, kSocket);
  }
  if (!stopped(facts.service)) return unit("stop the engine", UnitVerb::Stop, kService);
  if (facts.drop_in) {
    return Change{.words = "remove the engine's drop-in", .effect = RemoveFile{paths.drop_in}};
  }
  if (facts.reload_wanted) return unit("let systemd read its units", UnitVerb::Reload, "");
  if (!facts.undo) return Satisfied{};
  if (facts.undo->empty() && facts.config) {
    return Change{.words = "remove daemon.json", .effect = RemoveFile{paths.config}};
  }
  if (!facts.undo->empty() && facts.config != facts.undo) {
    return replace("put back the former daemon.json", paths.config, *facts.undo);
  }
  return Change{.words = "forget the former daemon.json", .effect = RemoveFile{paths.undo}};
}

/// Its socket, while that is open, starts it again for whoever asks next: our own looks.
Change stop_for_a_pull(const Facts& facts) {
  Change stop = unit("stop the engine: a pull had not ended", UnitVerb::Stop,
                     stopped(facts.socket) ? kService : kSocket);
  stop.disruptive = true;
  return stop;
}

Result<Decision> keep_running(const Facts& facts, const Wanted& wanted, const Daemon& made) {
  // Its package, installed anew, has it enabled and started, beside a layer that is to go first.
  if (facts.service.enabled && !stopped(facts.service) && !facts.unsure.empty()) {
    return stop_for_a_pull(facts);
  }
  if (facts.service.enabled) {
    return unit("leave the engine's start to the agent", UnitVerb::Disable, kService);
  }
  if (facts.socket.enabled) {
    return unit("leave the engine's socket to the agent", UnitVerb::Disable, kSocket);
  }
  if (stopped(facts.service) && !facts.unsure.empty()) {
    Change first = docker::take_off(facts.unsure.front());
    first.revives = true;
    return first;
  }
  if (stopped(facts.service)) {
    Change start = unit("start the engine", UnitVerb::Start, kService);
    start.revives = true;
    return start;
  }
  // One that hangs does so for as long as it runs (seen after its disk was full: 12 minutes).
  if (!facts.info && wanted.hangs && facts.service.active == "active") {
    return Change{.words = "restart the engine, which runs and answers nothing",
                  .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = kService, .hangs = true},
                  .disruptive = true,
                  .revives = true};
  }
  // Its unit sets a start no limit, and one that is cut short may only begin the same work anew.
  if (wanted.hangs && facts.service.active == "activating") {
    return Wait{.reason = Reason::DockerStartStalled,
                .words =
                    "the engine, which has answered nothing for a minute and is still starting. "
                    "`journalctl -u docker` there says at what; where it gets no further, "
                    "`systemctl kill -s KILL docker`, and it is started anew"};
  }
  if (!facts.info || facts.service.active != "active") {
    return Wait{.reason = Reason::AwaitingDocker,
                .words = "the engine answers on its socket",
                .again = Duration(500)};
  }
  if (std::ranges::find(facts.info->labels, made.label) == facts.info->labels.end()) {
    if (!facts.unsure.empty()) return stop_for_a_pull(facts);
    Change restart =
        unit("restart the engine with its new configuration", UnitVerb::Restart, kService);
    restart.disruptive = true;
    return restart;
  }
  return Satisfied{};
}

Result<Decision> keep(const Facts& facts, const Wanted& wanted) {
  const Daemon made = daemon(facts, wanted);
  if (auto change = next_file(facts, wanted, made)) return *change;
  if (facts.reload_wanted) return unit("let systemd read its units", UnitVerb::Reload, "");
  return keep_running(facts, wanted, made);
}

}  // namespace

std::string storage_driver(const std::string& file_system) {
  return file_system == "btrfs" ? "btrfs" : "overlay2";
}

std::string drop_in(const std::string& program, const Wanted& wanted) {
  return "# Written by Skep; taken off by `skep down`.\n"
         "[Unit]\nConditionPathIsMountPoint=" +
         wanted.docker_path + "\n\n[Service]\nExecStart=\nExecStart=" + program +
         " -H fd:// -H tcp://" + wanted.address +
         ":2376 --containerd=/run/containerd/containerd.sock\n" + kTakesOffFormerPorts +
         kGoesBeforeItsContainers;
}

Result<Decision> decide(const Facts& facts, const Wanted& wanted) {
  if (wanted.down) return take_off(facts);
  const Paths paths;
  if (!facts.request) {
    return Change{
        .words = "make the engine's key",
        .effect = MakeKey{.key_path = paths.key,
                          .request_path = paths.request,
                          .common_name = wanted.node,
                          .names = {"DNS:" + wanted.node, "IP:" + wanted.address, "IP:127.0.0.1"}}};
  }
  if (wanted.engine.certificate.empty()) {
    return Wait{.reason = Reason::AwaitingCertificate,
                .words = "the coordinator signs this node's certificate"};
  }
  if (facts.program.empty() || facts.service.load == "not-found") {
    return Error{Code::NotFound, "there is no docker.service: is the engine installed?",
                 Reason::DockerNotInstalled};
  }
  if (facts.file_system.empty()) {
    return Error{Code::Unavailable, "nothing is mounted at " + wanted.docker_path,
                 Reason::VolumeNotMounted};
  }
  auto decision = keep(facts, wanted);
  // Whatever comes before its start, or its restart where it hangs, is part of that.
  const bool died = stopped(facts.service) || (!facts.info && wanted.hangs);
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) {
    change->revives = change->revives || died;
  }
  return decision;
}

}  // namespace skep::agent::engine
