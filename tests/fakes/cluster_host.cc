#include "tests/fakes/cluster_host.h"

#include <fmt/format.h>

#include "agent/effects/results.h"
#include "tests/fakes/fake_certificates.h"

namespace skep::support {
namespace {

using namespace agent;

constexpr const char* kDropIn = "/etc/systemd/system/docker.service.d/20-skep.conf";
constexpr const char* kEngineConfig = "/etc/docker/daemon.json";

std::string at(const std::map<std::string, std::string>& files, const std::string& path) {
  const auto found = files.find(path);
  return found == files.end() ? "" : found->second;
}

bool is_invalid_config(const std::string& daemon_json) {
  return daemon_json.find("invalid") != std::string::npos;
}

}  // namespace

ClusterHost::ClusterHost(FakeCluster& cluster, const std::string& name, const std::string& ip)
    : node(name),
      address(ip),
      docker(cluster.swarm, name, ip, volume()),
      consul(cluster.quorum, ip, volume()),
      database(cluster.galera, name, volume()),
      cluster_(cluster) {
  docker.overlay.connect(cluster.quorum.store, [this] {
    return cluster_.quorum.up.contains(address) && !cluster_.quorum.leader().empty();
  });
  docker.set_program("consul", consul);
  docker.set_program("db-", database);
  docker.set_program("skep-recover", database);
  docker.set_program("skep-proxy", proxy);
  docker.images = {"skep/consul:1", "skep/mariadb:1", "skep/probe:1", "skep/proxy:1"};
}

fakes::FakeVolume ClusterHost::volume() {
  return {.text =
              [this](const std::string& path) {
                const auto found = files.find(path);
                return found == files.end() ? std::nullopt : std::optional(found->second);
              },
          .put = [this](const std::string& path, const std::string& text) { files[path] = text; },
          .remove = [this](const std::string& path) { files.erase(path); },
          .list =
              [this](const std::string& path) {
                return as<DirectoryListing>(list(path))->names.value_or(std::vector<std::string>{});
              }};
}

EffectResult ClusterHost::execute(const Effect& effect) {
  struct Visitor {
    ClusterHost& host;
    EffectResult operator()(const RunTool& tool) { return host.run(tool); }
    EffectResult operator()(const ReadFile& file) {
      const auto found = host.files.find(file.path);
      if (found == host.files.end()) return FileContents{};
      return FileContents{found->second};
    }
    EffectResult operator()(const ReplaceFile& file) {
      host.files[file.path] = file.text;
      return Done{};
    }
    EffectResult operator()(const RemoveFile& file) {
      if (!file.sync_first.empty()) host.docker.flush();
      host.files.erase(file.path);
      return Done{};
    }
    EffectResult operator()(const MakeDirectory& folder) {
      host.folders.insert(folder.path);
      return Done{};
    }
    EffectResult operator()(const ListDirectory& folder) { return host.list(folder.path); }
    EffectResult operator()(const CallDocker& call) { return host.docker.handle(call); }
    EffectResult operator()(const CallConsul& call) { return host.consul.handle(call); }
    EffectResult operator()(const CallProxy& call) { return host.proxy.handle(call); }
    EffectResult operator()(const ChangeUnit& unit) { return host.change(unit); }
    EffectResult operator()(const InspectUnit& unit) {
      return unit.unit == "docker.socket" ? host.socket : host.service;
    }
    EffectResult operator()(const Dial& dial) { return host.dial(dial); }
    EffectResult operator()(const RunSql& sql) { return host.database.handle(sql); }
    EffectResult operator()(const GenerateKey& key) { return host.identities.handle(key); }
    EffectResult operator()(const ReadKey& key) { return host.identities.handle(key); }
    EffectResult operator()(const ValidateIdentity& probe) { return host.identities.handle(probe); }
    EffectResult operator()(const InstallIdentity& tls) { return host.identities.handle(tls); }
    EffectResult operator()(const InspectIdentity& probe) { return host.identities.handle(probe); }
    EffectResult operator()(const RunRemoteSql& /*sql*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
    EffectResult operator()(const RunInSession& /*sql*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
    EffectResult operator()(const CloseSessions& /*close*/) { return Done{}; }
    EffectResult operator()(const InspectManager& /*probe*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
    EffectResult operator()(const InspectFirewalld& /*probe*/) { return FirewalldStatus{}; }
    EffectResult operator()(const ChangeFirewalld& /*change*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
    EffectResult operator()(const ListDisks& /*disks*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
    EffectResult operator()(const ProbeDisk& /*disk*/) {
      return Error{Code::Internal, "ClusterHost does not support this effect"};
    }
  };
  if (auto result = docker.overlay.handle(effect)) return *result;
  return std::visit(Visitor{*this}, effect);
}

EffectResult ClusterHost::run(const RunTool& tool) {
  const auto& argv = tool.argv;
  if (auto answer = docker.handle(tool)) return *answer;
  if (argv[0] == "journalctl") return ToolResult{.out = "failed to start daemon\n"};
  if (argv[0] == "systemctl" && argv[1] == "reset-failed") {
    service.active = "inactive";
    return ToolResult{};
  }
  if (argv[0] == "systemctl") {
    // As with a stopped unit, only a drop-in that systemd has read before can be out of date.
    const bool is_known = !loaded_drop_in_.empty();
    const bool reload = is_known && at(files, kDropIn) != loaded_drop_in_;
    return ToolResult{
        .out = fmt::format("ExecStart={{ path=/usr/sbin/dockerd ; argv[]=/usr/sbin/dockerd ; }}\n"
                           "NeedDaemonReload={}\nDropInPaths={}\n",
                           reload ? "yes" : "no", is_known ? kDropIn : "")};
  }
  if (argv[0] == "findmnt") {
    return mounted.empty() ? ToolResult{.status = 1}
                           : ToolResult{.status = 0, .out = mounted + "\n"};
  }
  if (argv[0] == "du") return ToolResult{.out = "3000\t" + argv.back() + "\n"};
  if (argv[0] == "df") {
    return ToolResult{.out = "1B-blocks Avail\n 10000 " + std::to_string(free_bytes) + "\n"};
  }
  if (argv[0] == "ip") {
    if (argv.at(2) == "del" && argv.at(3) == virtual_ip + "/32") virtual_ip.clear();
    const std::string second = virtual_ip.empty() ? "" : "2: eth0 inet " + virtual_ip + "/32\n";
    return ToolResult{.out = "2: eth0 inet " + address + "/24\n" + second};
  }
  if (argv[0] == "ss") return ToolResult{.status = 0, .out = listening};
  if (argv[0] == "mv" || argv[0] == "rm") {
    const std::string from = argv[argv.size() - (argv[0] == "mv" ? 2 : 1)] + "/";
    std::map<std::string, std::string> kept;
    for (const auto& [path, text] : files) {
      if (!path.starts_with(from)) {
        kept[path] = text;
      } else if (argv[0] == "mv") {
        kept[argv.back() + "/" + path.substr(from.size())] = text;
      }
    }
    files = std::move(kept);
    std::erase_if(folders, [&](const std::string& one) { return (one + "/").starts_with(from); });
    return ToolResult{};
  }
  return Error{Code::NotFound, argv[0] + ": no such program"};
}

EffectResult ClusterHost::list(const std::string& path) const {
  std::set<std::string> names;
  const std::string inside = path + "/";
  const auto add = [&](const std::string& entry) {
    if (!entry.starts_with(inside)) return;
    const std::string rest = entry.substr(inside.size());
    names.insert(rest.substr(0, rest.find('/')));
  };
  for (const auto& file : files) add(file.first);
  for (const auto& folder : folders) add(folder);
  if (names.empty() && !folders.contains(path)) return DirectoryListing{};
  return DirectoryListing{std::vector<std::string>(names.begin(), names.end())};
}

EffectResult ClusterHost::change(const ChangeUnit& unit) {
  UnitStatus& seen = unit.unit == "docker.socket" ? socket : service;
  switch (unit.verb) {
    case UnitVerb::Reload:
      if (unit.unit == "docker.service") {
        const std::string config = at(files, kEngineConfig);
        if (!is_invalid_config(config)) docker.reload_daemon(config);
        return Done{};
      }
      loaded_drop_in_ = at(files, kDropIn);
      return Done{};
    case UnitVerb::Enable:
    case UnitVerb::Disable:
      seen.enabled = unit.verb == UnitVerb::Enable;
      return Done{};
    case UnitVerb::Stop:
      if (unit.unit == "docker.service" && docker.is_running()) docker.stop_daemon();
      seen.active = "inactive";
      return Done{};
    case UnitVerb::Restart:
      if (docker.is_running()) docker.stop_daemon();
      break;
    case UnitVerb::Start:
      break;
  }
  if (mounted.empty()) return Error{Code::Unavailable, "condition failed"};
  if (is_invalid_config(at(files, kEngineConfig))) {
    service.active = "failed";
    return Error{Code::Unavailable, "the systemd job failed"};
  }
  start_engine();
  return Done{};
}

void ClusterHost::cut_during(const Effect& effect) {
  if (const auto* tls = std::get_if<InstallIdentity>(&effect)) return identities.interrupt(*tls);
  if (const auto name = fakes::FakeDocker::started_container(effect))
    return docker.interrupt_start(*name);
  if (!docker.interrupt_removal(effect)) (void)execute(effect);
}

void ClusterHost::start_engine() {
  if (!docker.is_running()) service.invocation = std::to_string(++engine_starts_);
  docker.start_daemon(at(files, kEngineConfig));
  service.active = "active";
  socket.active = "active";
  loaded_drop_in_ = at(files, kDropIn);
  // The files that Consul creates in its data directory.
  if (folders.contains("/var/lib/skep/consul")) files["/var/lib/skep/consul/raft"] = "log";
}

EffectResult ClusterHost::dial(const Dial& dial) const {
  const ClusterHost* there = cluster_.by_address(dial.address);
  if (there == nullptr || !there->on) return DialResult{DialOutcome::NoResponse, "no answer"};
  return there->is_listening(dial.port) ? DialResult{DialOutcome::Connected, "connected"}
                                        : DialResult{DialOutcome::Refused, "connection refused"};
}

bool ClusterHost::is_listening(std::uint16_t port) const {
  if (port == foreign_port) return true;
  if (!docker.is_running()) return false;
  if (port == 2376) return at(files, kDropIn).find(address + ":2376") != std::string::npos;
  if (port == 2377) return docker.swarm_state == "active";
  const auto runs = [this](const std::string& name) {
    const auto found = docker.containers.find(name);
    return found != docker.containers.end() && found->second.status == "running";
  };
  return runs(port == 3306 ? "db-" + node : "consul");
}

void ClusterHost::power_off() {
  docker.power_cut();
  service.active = "inactive";
  socket.active = "inactive";
  folders.erase("/run/skep/mysqld");
  std::erase_if(files, [](const auto& file) { return file.first.starts_with("/run/"); });
  on = false;
}

void ClusterHost::power_on() {
  on = true;
  start_engine();
}

void ClusterHost::power_cut() {
  const bool had_engine = docker.is_running();
  power_off();
  on = true;
  if (had_engine && engine_at_boot) power_on();
}

FakeCluster::FakeCluster() {
  for (const char* last : {"1", "2", "3"}) {
    hosts.push_back(std::make_unique<ClusterHost>(*this, std::string("sw") + last,
                                                  std::string("10.77.0.1") + last));
  }
}

ClusterHost* FakeCluster::by_address(const std::string& address) const {
  for (const auto& host : hosts) {
    if (host->address == address) return host.get();
  }
  return nullptr;
}

Context context_of(std::size_t index) {
  Context context;
  auto& spec = context.spec;
  spec.cluster_name = "vega";
  for (const char* last : {"1", "2", "3"}) {
    spec.peers.push_back({.node = NodeId(std::string("sw") + last),
                          .private_address = std::string("10.77.0.1") + last,
                          .overlay_address = std::string("10.78.0.1") + last});
  }
  spec.node = spec.peers[index].node;
  spec.target_stage = protocol::Stage::Serving;
  spec.resolv.upstream = {"10.77.0.1"};
  spec.engine.labels = {"dc=here"};
  spec.tls.identities = {fakes::fake_identity(protocol::TrustDomain::Engine)};
  spec.engine.images = {"skep/consul:1", "skep/mariadb:1", "skep/probe:1"};
  spec.consul.image = "skep/consul:1";
  spec.consul.gossip_key = Secret("gossip");
  spec.consul.recursors = {"10.77.0.1"};
  spec.swarm.action = index == 0 ? protocol::SwarmAction::Init : protocol::SwarmAction::Join;
  spec.network.subnet = "10.78.0.0/24";
  spec.network.create = index == 0;
  spec.network.probe_image = "skep/probe:1";
  spec.endpoint.image = "skep/proxy:1";
  spec.galera.image = "skep/mariadb:1";
  spec.galera.cluster_name = "vega";
  spec.galera.run = true;
  context.host.cores = 2;
  context.host.memory = gib(4);
  context.assigned = true;
  return context;
}

}  // namespace skep::support
