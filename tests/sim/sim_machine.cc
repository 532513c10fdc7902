#include "tests/sim/sim_machine.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/probe_container.h"
#include "agent/core/core.h"
#include "agent/effects/results.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "protocol/encoding/codec.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/report/set_aside.h"
#include "tests/fakes/fake_preconditions.h"
#include "tests/fakes/fake_server_tools.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace agent;
using namespace std::chrono_literals;

namespace {

constexpr const char* kForeignTable = "/opt/mysql/data/shop.ibd";

// Stands for all that FakeDocker keeps in memory but the real daemon keeps on disk.
constexpr const char* kDockerStateFile = "/var/lib/docker/engine-id";

// Docker is still setting up a container for this long after its process has started.
constexpr Duration kContainerStartTime = 2s;
// Allows for a delayed message and a slow disk.
constexpr Duration kMaxSpecDelay = 60s;

}  // namespace

void Cluster::partition(std::set<NodeId> isolated) {
  links.partition(std::move(isolated));
  consul.links_changed();
  galera.links_changed();
  // Docker detects a partition after two or three 5 s heartbeats, so it misses shorter ones. It
  // reconnects on its next attempt.
  const Duration delay = links.is_intact() ? env_.rng.between(1s, 8s) : env_.rng.between(10s, 15s);
  env_.queue.after(delay, [this] { partition_swarm(); });
}

void Cluster::partition_swarm() {
  std::set<std::string> isolated;
  for (const NodeId& node : links.isolated()) isolated.insert(node.value);
  if (std::exchange(swarm.partitioned, isolated) != isolated && on_swarm_change) on_swarm_change();
}

/// Connects this machine's containers to the Consul and Galera models.
class SimMachine::Programs : public fakes::FakeProgram {
 public:
  explicit Programs(SimMachine& machine) : machine_(machine) {}

  RunResult start(const std::string& name, const std::vector<std::string>& command) override {
    if (name != "consul")
      series_ = protocol::series_of_image(machine_.docker_.containers.at(name).image);
    if (name == "consul") {
      if (const auto message = machine_.cluster_.consul.startup_error(machine_.node_);
          !message.empty()) {
        return {.exit_code = 1, .log = {message}};
      }
      machine_.cluster_.consul.start(machine_.node_);
    } else if (!command.empty() && command[0] == "--group") {  // Only garbd has this option.
      exit_codes_.erase(name);
      machine_.on_member_start(name);
      machine_.cluster_.galera.start_arbitrator(machine_.node_, command[1]);
      current_ = name;
    } else if (name == database::kRecoverContainer) {
      exit_codes_.erase(name);
      machine_.cluster_.galera.recover(machine_.node_);
      current_ = name;
    } else {
      exit_codes_.erase(name);
      machine_.on_member_start(name);
      const auto config = machine_.file(std::string(database::kConfigPath));
      if (auto exit = fakes::reject_server_config(config.value_or(""))) return *exit;
      machine_.cluster_.galera.start(machine_.node_);
      current_ = name;
    }
    return {};
  }

  int stop(const std::string& name, fakes::StopMode ending) override {
    const bool handles_sigterm =
        name == "consul" || !machine_.cluster_.galera.ignores_sigterm(machine_.node_);
    if (name != "consul") machine_.cluster_.galera.check_not_interrupted(machine_.node_);
    if (name == "consul") {
      machine_.cluster_.consul.kill(machine_.node_);
    } else if (ending == fakes::StopMode::Graceful) {
      machine_.cluster_.galera.stop(machine_.node_);
    } else {
      machine_.cluster_.galera.kill(machine_.node_,
                                    /*after_sigterm=*/ending == fakes::StopMode::Immediate);
    }
    return ending == fakes::StopMode::Graceful && handles_sigterm ? 0 : 137;
  }

  void freeze(const std::string& name, bool frozen) override {
    if (name == "consul") return machine_.cluster_.consul.freeze(machine_.node_, frozen);
    if (frozen) machine_.cluster_.galera.before_freeze(machine_.node_);
    machine_.cluster_.links.freeze(frozen ? machine_.node_ : NodeId());
    machine_.cluster_.galera.links_changed();
  }

  std::optional<RunResult> poll_exit(const std::string& name) override {
    const auto found = exit_codes_.find(name);
    if (found == exit_codes_.end()) return std::nullopt;
    const RunResult end{.exit_code = found->second, .log = {}};
    exit_codes_.erase(found);
    return end;
  }

  void exited(int code) { exit_codes_[current_] = code; }
  const std::string& current() const { return current_; }
  const std::string& series() const { return series_; }

 private:
  SimMachine& machine_;
  std::string current_;  // The member or recovery container, whichever started last.
  std::string series_;   // Of that container's image.
  std::map<std::string, int> exit_codes_;
};

SimMachine::SimMachine(Environment& env, Cluster& cluster, const Params& params)
    : env_(env),
      cluster_(cluster),
      node_(params.node),
      address_(params.address),
      host_(params.node, params.kind, params.spare),
      backup_(env, cluster.galera, host_, node_),
      docker_(cluster.swarm, node_.value, address_,
              {.text = [this](const std::string& path) { return host_.files().read(path); },
               .put = [this](const std::string& path,
                             const std::string& text) { host_.files().write(path, text); },
               .remove = [this](const std::string& path) { host_.files().remove(path); }}),
      programs_(std::make_unique<Programs>(*this)) {
  for (const char* prefix : {"consul", "db-", "skep-recover"})
    docker_.set_program(prefix, *programs_);
  docker_.overlay.connect(cluster.consul.cluster_store(),
                          [this] { return cluster_.consul.has_leader(node_); });
  docker_.set_program(std::string(haproxy::kContainer), proxy_);
  if (params.quirk != nullptr) {
    quirk_ = params.quirk;
    quirk_->apply({host_, docker_});
    ++env_.stats.quirks[std::string(quirk_->name)];
  }
  host_.record_baseline();
  cluster_.consul.add(node_, address_, host_.files(), params.server);
  cluster_.galera.add(
      node_, {.files = &host_.files(),
              .address = address_ + ":3306",
              .on_exit = [this](int code) { on_member_exit(code); },
              .on_log = [this](const std::string& line) { append_log(programs_->current(), line); },
              .on_view_change =
                  [this] {
                    if (listener_) listener_(agent::ViewChanged{});
                  },
              .kill =
                  [this] {
                    docker_.crash(programs_->current(), 137);
                    emit_container_events();
                  },
              .cut_power = [this] { cut_power_(); },
              .is_disk_full = [this] { return full_; },
              .series = [this] { return programs_->series(); }});
}

SimMachine::~SimMachine() = default;

void SimMachine::fix_quirk(ReasonCode reason) {
  if (!needs_operator()) return;
  if (std::ranges::count(quirk_->reasons, reason) == 0) return;
  if (env_.trace.enabled()) {
    env_.trace.log(node_.value, "operator fixes: " + std::string(quirk_->name));
  }
  quirk_->fix({host_, docker_});
  if (on_) sync_engine_with_unit();
  if (!quirk_->repeat_fix) quirk_ = quirk_->next;
}

void SimMachine::power_on() {
  if (on_) return;
  on_ = true;
  ++boot_count_;
  if (env_.trace.enabled()) env_.trace.log(node_.value, "boots");
}

void SimMachine::power_off() {
  if (!on_) return;
  on_ = false;
  ++boot_count_;
  container_states_.clear();
  sync_clock();
  cluster_.consul.lose_power(node_);
  docker_.power_cut();
  host_.power_cut();
  backup_.power_cut();
  if (env_.queue.now() - member_started_at_ < kContainerStartTime)
    interrupt_start("db-" + configured_name(node_).value);
  if (env_.trace.enabled()) env_.trace.log(node_.value, "power is cut");
}

void SimMachine::replace_hardware() {
  docker_.leave_addresses_held();
  power_off();
  ++machine_number_;
  installed_ = full_ = slow_ = false;
  quirk_ = nullptr;
  has_foreign_database_ = false;
  spec_.reset();
  docker_.replace_machine();
  host_.replace_hardware();
  if (env_.trace.enabled()) env_.trace.log(node_.value, "machine destroyed");
}

void SimMachine::set_address(const std::string& address) {
  address_ = address;
  docker_.set_address(address);
  cluster_.consul.set_address(node_, address);
  cluster_.galera.set_address(node_, address + ":3306");
}

void SimMachine::shift_clock(Duration offset) {
  clock_offset_ += offset;
  sync_clock();
  docker_.advance(offset);
  host_.set_clock_offset(clock_offset_);
}

void SimMachine::edit_by_hand() {
  if (!on_) return;
  const std::string db = "db-" + configured_name(node_).value;
  if (env_.rng.one_in(4) && unpack_foreign_database()) return;
  const ChangeUnit stop{.verb = UnitVerb::Stop, .unit = "docker.service"};
  switch (env_.rng.below(11)) {
    case 0:
      host_.release_docker();
      (void)change_unit(stop);
      break;
    case 1:
      (void)call_docker({.method = "DELETE", .path = "/containers/consul?force=true"});
      break;
    case 2:
      (void)call_docker({.method = "DELETE", .path = "/containers/" + db + "?force=true"});
      break;
    case 3:
      host_.release_docker();
      (void)change_unit(stop);
      host_.system().files.unmount("/var/lib/docker");
      if (env_.trace.enabled()) env_.trace.log(node_.value, "Docker's volume unmounted by hand");
      break;
    case 4:
      host_.release_docker();
      (void)change_unit(stop);
      (void)run_tool({.argv = {"dpkg", "--remove", "docker.io"}});
      if (env_.trace.enabled()) env_.trace.log(node_.value, "Docker uninstalled by hand");
      break;
    case 5:
      (void)call_docker({.method = "POST", .path = "/containers/consul/pause"});
      break;
    case 6:
      (void)call_docker({.method = "POST",
                         .path = "/containers/" + network::probe_container_name(node_) + "/pause"});
      break;
    case 7:
      apply_runtime_quirk();
      break;
    case 8:
      (void)call_docker({.method = "DELETE", .path = "/containers/skep-proxy?force=true"});
      break;
    default: {
      const std::string path = host_.edit_by_hand(env_.rng);
      if (env_.trace.enabled()) env_.trace.log(node_.value, "edited by hand: " + path);
      static const std::vector<std::string> kWatched = watched_files();
      if (listener_ && std::ranges::find(kWatched, path) != kWatched.end())
        listener_(FileEvent{path});
    }
  }
}

void SimMachine::apply_runtime_quirk() {
  if (quirk_ != nullptr || !docker_.is_running()) return;
  const Quirk& quirk = runtime_quirks()[env_.rng.below(runtime_quirks().size())];
  // Nobody can change an account before the database exists.
  const bool has_database = spec() && !spec()->galera.state_uuid.empty();
  if (!has_database && std::ranges::count(quirk.reasons, Reason::AgentLockedOut) > 0) return;
  quirk_ = &quirk;
  if (env_.trace.enabled()) env_.trace.log(node_.value, std::string(quirk_->name));
  quirk_->apply({host_, docker_});
  emit_container_events();
  ++env_.stats.quirks[std::string(quirk_->name)];
}

void SimMachine::fill_disk(bool full) {
  full_ = full;
  if (full) maybe_restart_manager();
}

void SimMachine::slow_disk(bool slow) {
  slow_ = slow;
  if (slow) maybe_restart_manager();
}

/// A swarm manager that cannot write exits, and Docker restarts it.
void SimMachine::maybe_restart_manager() {
  if (env_.rng.percent(30)) docker_.stale_swarm_error = true;
}

void SimMachine::kill_frozen_member() {
  if (!cluster_.links.is_frozen(node_)) return;
  docker_.crash(programs_->current(), 137);
  emit_container_events();
}

void SimMachine::crash_consul() {
  docker_.crash("consul", 1);
  emit_container_events();
}

void SimMachine::shut_member_down() {
  if (cluster_.links.is_frozen(node_) ||
      !(cluster_.galera.is_synced(node_) || cluster_.galera.is_arbitrating(node_)))
    return;
  cluster_.galera.stop(node_);
  on_member_exit(0);
}

void SimMachine::on_member_start(const std::string& container) {
  constexpr std::string_view kPool = "innodb_buffer_pool_size";
  const std::string config = file(std::string(database::kConfigPath)).value_or("");
  const std::size_t pool = std::min(config.find(kPool), config.size());
  member_starts_.image = docker_.containers.at(container).image;
  member_starts_.settings =
      member_starts_.image + ", " + config.substr(pool, config.find('\n', pool) - pool);
  ++member_starts_.count;
  member_started_at_ = env_.queue.now();
}

/// Leaves the damage that a power failure during a container start can cause.
void SimMachine::interrupt_start(const std::string& container) {
  switch (env_.rng.below(3)) {
    case 0:
      return docker_.interrupt_start(container);
    case 1:
      return docker_.assign_wrong_address(container);
    default:
      return docker_.leave_endpoint(container);
  }
}

/// FakeDocker notices an exit only when it handles a request, hence the ping.
void SimMachine::on_member_exit(int code) {
  programs_->exited(code);
  (void)call_docker({.method = "GET", .path = "/_ping"});
}

void SimMachine::hang_engine() {
  if (!on_ || !docker_.is_running()) return;
  if (env_.trace.enabled()) env_.trace.log(node_.value, "Docker hangs");
  switch (env_.rng.below(3)) {
    case 0:
      docker_.hangs = true;
      break;
    case 1:
      docker_.swarm_hangs = true;
      break;
    default:
      if (docker_.swarm_state != "inactive") return docker_.lose_session();
      // Takes effect when the node joins a swarm.
      cluster_.swarm.overlay_unreachable.insert(node_.value);
  }
}

bool SimMachine::unpack_foreign_database() {
  DataDirectory directory = cluster_.galera.data(node_);
  const bool running = cluster_.galera.is_starting(node_) || cluster_.galera.is_listening(node_);
  // Skip a node that is being torn down or wiped.
  const bool being_removed =
      (spec_ && spec_->down) || cluster_.galera.is_wiping() || env_.queue.now() < wiped_until_;
  // A foreign mount on /opt/mysql has no data directory.
  const bool exists = host_.files().list("/opt/mysql/data").has_value();
  const bool free = host_.is_mounted("/opt/mysql") && exists && !running && !being_removed &&
                    !directory.has_data() && !directory.is_transfer_in_progress() &&
                    !directory.control("bootstrapping");
  if (!free) return false;
  const Position position{.uuid = kForeignUuid, .seqno = 4711};
  // A mariabackup restore has no grastate.dat. Deciding by the time avoids a random draw.
  const bool lacks_grastate = (env_.queue.now() - Tick{}).count() % 4 == 0;
  lacks_grastate ? directory.clear() : directory.save_state(position, true);
  directory.commit(position, 0);
  host_.files().write(kForeignTable, "orders of 2019");
  has_foreign_database_ = true;
  if (env_.trace.enabled()) env_.trace.log(node_.value, "foreign database unpacked");
  return true;
}

void SimMachine::allow_wipe() {
  has_foreign_database_ = false;
  wiped_until_ = env_.queue.now() + kMaxSpecDelay;
}

bool SimMachine::lost_foreign_database() const {
  return has_foreign_database_ && host_.is_mounted("/opt/mysql") &&
         !host_.files().read(kForeignTable) && !has_file_from_before_restore("shop.ibd");
}

bool SimMachine::has_file_from_before_restore(const std::string& name) const {
  const auto copies = host_.files().list("/opt/mysql").value_or(std::vector<std::string>{});
  return std::ranges::any_of(copies, [&](const std::string& copy) {
    return copy.starts_with(protocol::kBeforeRestorePrefix) &&
           file(join({"/opt/mysql", copy, name}, "/"));
  });
}

void SimMachine::set_data_aside() {
  has_foreign_database_ = false;
  const std::string to = "/opt/mysql/data.aside-" + std::to_string(++set_aside_count_);
  (void)host_.execute(agent::RunTool{.argv = {"mv", "/opt/mysql/data", to}});
  if (env_.trace.enabled()) env_.trace.log(node_.value, "data directory moved aside");
}

void SimMachine::delete_set_aside_data() {
  has_foreign_database_ = has_foreign_database_ && file(kForeignTable);
  for (const auto& name : host_.files().list("/opt/mysql").value_or(std::vector<std::string>{})) {
    if (protocol::is_set_aside_name(name))
      (void)host_.execute(RunTool{.argv = {"rm", "-r", "/opt/mysql/" + name}});
  }
}

bool SimMachine::runs_proxy() const {
  return runs_container(std::string(haproxy::kContainer));
}

bool SimMachine::runs_container(const std::string& name) const {
  const auto found = docker_.containers.find(name);
  return on_ && found != docker_.containers.end() && found->second.status == "running";
}

void SimMachine::install(const std::string& version) {
  installed_ = true;
  agent_version_ = version;
}

std::optional<std::string> SimMachine::file(const std::string& path) const {
  return host_.files().read(path);
}

Tick SimMachine::last_ran_engine() const {
  return docker_.is_running() ? env_.queue.now() : engine_ran_;
}

Tick SimMachine::last_in_swarm() const {
  return docker_.is_running() && in_swarm() ? env_.queue.now() : was_in_swarm_;
}

/// Must be called before Docker's state changes.
void SimMachine::sync_clock() {
  engine_ran_ = last_ran_engine();
  was_in_swarm_ = last_in_swarm();
  docker_.advance(env_.queue.now() - docker_time_);
  docker_time_ = env_.queue.now();
}

EffectResult SimMachine::execute(const Effect& effect) {
  if (env_.injected_bug == InjectedBug::None) return dispatch(effect);
  EffectResult result = dispatch(effect);
  if (env_.injected_bug == InjectedBug::DiskLooksEmpty && result) {
    const auto hide_signatures = [](Disk& disk) {
      if (disk.device == "/dev/vdb") disk.signatures.clear();
    };
    if (auto* listed = std::get_if<DiskListing>(&*result)) {
      for (Disk& disk : listed->disks) hide_signatures(disk);
    } else if (auto* probed = std::get_if<DiskProbeResult>(&*result)) {
      hide_signatures(probed->disk);
      probed->first_nonzero.reset();
    }
  }
  // Hide the member's data from position recovery.
  if (env_.injected_bug == InjectedBug::DataLooksEmpty && result) {
    if (const auto* read = std::get_if<ReadFile>(&effect);
        read != nullptr && read->path == "/opt/mysql/data/grastate.dat") {
      return FileContents{};
    }
    if (const auto* list = std::get_if<ListDirectory>(&effect);
        list != nullptr && list->path == "/opt/mysql/data") {
      return DirectoryListing{std::vector<std::string>{}};
    }
  }
  return result;
}

void SimMachine::execute_partially(const Effect& effect) {
  if (!on_) return;
  if (const auto name = fakes::FakeDocker::started_container(effect)) return interrupt_start(*name);
  if (!docker_.interrupt_removal(effect)) host_.execute_partially(effect);
  if (const auto* tool = std::get_if<RunTool>(&effect)) forget_erased_state(*tool);
}

EffectResult SimMachine::dispatch(const Effect& effect) {
  if (!on_) return Error{Code::Unavailable, "the machine is off"};
  const bool writes = std::holds_alternative<ReplaceFile>(effect) ||
                      std::holds_alternative<MakeDirectory>(effect) ||
                      std::holds_alternative<InstallIdentity>(effect) ||
                      std::holds_alternative<GenerateKey>(effect);
  if (full_ && writes) return Error{Code::Unavailable, "no space left on device"};
  if (auto result = run_slow_work(effect)) return *std::move(result);
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    const bool changes = call->method != "GET" && docker_.is_running();
    return changes && env_.inject(Fault::EngineKilled) ? kill_engine() : call_docker(*call);
  }
  if (auto result = docker_.overlay.handle(effect)) return *result;
  if (auto result = backup_.handle(effect)) return *std::move(result);
  if (const auto* call = std::get_if<CallConsul>(&effect)) {
    return cluster_.consul.call(node_, *call);
  }
  if (const auto* call = std::get_if<CallProxy>(&effect)) return proxy_.handle(*call);
  if (const auto* sql = std::get_if<RunRemoteSql>(&effect)) return run_remote_sql(*sql);
  if (auto result = run_replicated(effect)) return *std::move(result);
  if (const auto* sql = std::get_if<RunSql>(&effect)) return run_sql(*sql);
  if (const auto* request = std::get_if<Dial>(&effect))
    return DialResult{.outcome = dial(*request), .message = "refused"};
  if (const auto* tool = std::get_if<RunTool>(&effect)) return run_tool(*tool);
  if (const auto* change = std::get_if<ChangeUnit>(&effect)) return change_unit(*change);
  if (const auto* file = std::get_if<RemoveFile>(&effect); file && !file->sync_first.empty()) {
    docker_.flush();
  }
  if (const auto* file = std::get_if<ReplaceFile>(&effect); file && file->path == kSpecFile) {
    spec_ = *protocol::decode_node_spec(file->text);
    ++env_.recorder.changes;
  }
  host_.system().identities.now = env_.queue.clocks().utc + clock_offset_;
  return host_.execute(effect);
}

std::optional<EffectResult> SimMachine::run_slow_work(const Effect& effect) {
  if (!env_.slow_work) return std::nullopt;
  GaleraModel& galera = cluster_.galera;
  const auto* call = std::get_if<CallDocker>(&effect);
  if (call != nullptr && call->path.ends_with("/stop?t=-1") && galera.is_listening(node_)) {
    galera.stop(node_);
    env_.queue.after(galera.start_slow_work(node_), [this] { on_member_exit(0); });
    return EffectResult(Error{Code::Unavailable, "docker: timed out"});
  }
  if (!galera.has_slow_work(node_)) return std::nullopt;
  const std::int64_t seconds = env_.queue.now().time_since_epoch() / 1s;
  const auto* read = std::get_if<ReadFile>(&effect);
  if (read != nullptr && read->path.ends_with("/io"))
    return EffectResult(
        FileContents{"\nwrite_bytes: " + std::to_string(seconds * 50'000'000) + "\n"});
  const auto* tool = std::get_if<RunTool>(&effect);
  if (tool == nullptr || tool->argv[0] != "du" || !contains(tool->argv, "--time"))
    return std::nullopt;
  const std::string changed = "0\t" + std::to_string(seconds) + "\t/opt/mysql/data/ibdata1\n";
  return EffectResult(
      ToolResult{.out = changed + std::get<ToolResult>(*host_.execute(effect)).out});
}

EffectResult SimMachine::call_docker(const CallDocker& call) {
  sync_clock();
  EffectResult result = docker_.handle(call);
  emit_container_events();
  return result;
}

EffectResult SimMachine::run_tool(const RunTool& tool) {
  if (auto answer = fakes::answer_precondition(tool)) return *answer;
  if (auto answer = read_table(tool)) return *answer;
  sync_clock();
  if (auto result = docker_.handle(tool)) return *result;
  if (tool.argv[0] == "systemctl" && tool.argv[1] == "reboot") {
    reboot_();
    return ToolResult{};
  }
  if (tool.argv[0] == "pidof") {
    const bool running = cluster_.galera.is_starting(node_) || cluster_.galera.is_listening(node_);
    return ToolResult{.status = running ? 0 : 1};
  }
  EffectResult result = host_.execute(tool);
  forget_erased_state(tool);
  sync_engine_with_unit();
  return result;
}

void SimMachine::forget_erased_state(const RunTool& tool) {
  if (tool.argv[0] == "blkdiscard" && contains(tool.argv, "0")) docker_.replace_machine();
  if (tool.argv[0] != "rm") return;
  if (tool.argv.back() == kConsulDataPath) cluster_.consul.forget_erased_state();
  if (tool.argv.back() != kDockerStateFile) return;
  ++erasure_count_;
  docker_.replace_machine();
}

EffectResult SimMachine::change_unit(const ChangeUnit& change) {
  EffectResult result = host_.execute(change);
  if (change.verb == UnitVerb::Reload && change.unit == "docker.service")
    docker_.reload_daemon(host_.files().read("/etc/docker/daemon.json").value_or("{}"));
  const bool restarts = change.verb == UnitVerb::Restart && change.unit == "docker.service";
  if (restarts && docker_.is_running()) docker_.stop_daemon();
  sync_engine_with_unit();
  return result;
}

/// Starts or stops Docker to match the state of docker.service.
void SimMachine::sync_engine_with_unit() {
  const bool active = host_.is_active("docker.service");
  if (active == docker_.is_running()) return;
  sync_clock();
  if (active) {
    if (host_.is_mounted("/var/lib/docker")) host_.files().write(kDockerStateFile, "");
    docker_.start_daemon(host_.files().read("/etc/docker/daemon.json").value_or(""), full_);
  } else {
    docker_.stop_daemon();
  }
  emit_container_events();
  if (listener_) listener_(UnitEvent{"docker.service", active ? "active" : "inactive"});
}

/// Kills Docker without container events. systemd restarts it.
EffectResult SimMachine::kill_engine() {
  if (env_.trace.enabled()) env_.trace.log(node_.value, "Docker killed");
  sync_clock();
  docker_.kill_daemon();
  const auto listener = std::exchange(listener_, nullptr);
  emit_container_events();
  listener_ = listener;
  if (listener_) listener_(UnitEvent{"docker.service", "inactive"});
  env_.queue.after(env_.rng.between(2s, 15s), [this, boot = boot_count_] {
    if (boot == boot_count_) sync_engine_with_unit();
  });
  return Error{Code::Unavailable, "docker: empty reply from server"};
}

void SimMachine::emit_container_events() {
  const bool same = std::ranges::equal(
      container_states_, docker_.containers, [](const auto& reported, const auto& now) {
        const auto& [status, started_at] = std::tie(now.second.status, now.second.started_at);
        return reported.first == now.first &&
               reported.second.size() == status.size() + started_at.size() &&
               reported.second.starts_with(status) && reported.second.ends_with(started_at);
      });
  if (same) return notify_swarm_change();
  std::map<std::string, std::string> now;
  for (const auto& [name, container] : docker_.containers) {
    now[name] = container.status + container.started_at;
    const auto before = container_states_.find(name);
    if (before != container_states_.end() && before->second == now[name]) continue;
    if (container.status == "created" || !listener_) continue;
    const bool was_paused =
        before != container_states_.end() && before->second.starts_with("paused");
    listener_(ContainerEvent{name, container.status == "paused"    ? "pause"
                                   : container.status != "running" ? "die"
                                   : was_paused                    ? "unpause"
                                                                   : "start"});
  }
  for (const auto& [name, status] : container_states_) {
    if (!now.contains(name) && listener_) listener_(ContainerEvent{name, "destroy"});
  }
  container_states_ = std::move(now);
  notify_swarm_change();
}

void SimMachine::notify_swarm_change() {
  const auto is_ready = [](const auto& node) {
    return node.second.up && !node.second.session_lost;
  };
  const auto up = static_cast<std::size_t>(std::ranges::count_if(cluster_.swarm.members, is_ready));
  if (std::exchange(cluster_.swarm_nodes_up, up) != up && cluster_.on_swarm_change)
    cluster_.on_swarm_change();
}

void SimMachine::emit_swarm_event() {
  // A manager that is partitioned from the leader gets no Raft updates, and so emits no events.
  const bool emits = cluster_.swarm.partitioned.empty() || docker_.has_leader();
  if (listener_ && docker_.is_running() && docker_.is_manager() && emits) listener_(SwarmEvent{});
}

void SimMachine::append_log(const std::string& container, const std::string& line) {
  const auto found = docker_.containers.find(container);
  if (found == docker_.containers.end()) return;
  // Readers only filter by the container's start time, so that suffices as the timestamp.
  found->second.log.push_back(found->second.started_at + " " + line);
  if (is_following(container) && listener_) listener_(LogLine{container, line});
}

/// A log stream ends when the container restarts.
bool SimMachine::is_following(const std::string& container) const {
  const auto run = followed_.find(container);
  return run != followed_.end() && run->second == docker_.containers.at(container).started_at;
}

void SimMachine::follow_log(const std::string& container) {
  const auto found = docker_.containers.find(container);
  if (found == docker_.containers.end() || is_following(container)) return;
  const std::string& since = followed_[container] = found->second.started_at;
  for (const std::string& line : found->second.log) {
    if (line.starts_with(since) && listener_)
      listener_(LogLine{container, line.substr(line.find(' ') + 1)});
  }
}

Duration SimMachine::stop_delay(const Effect& effect) const {
  const auto* call = std::get_if<CallDocker>(&effect);
  const std::string stop = "/containers/db-" + configured_name(node_).value + "/stop?t=";
  if (call == nullptr || !call->path.starts_with(stop)) return Duration(0);
  if (!cluster_.galera.ignores_sigterm(node_)) return Duration(0);
  const int grace = std::stoi(call->path.substr(stop.size()));
  return grace < 0 ? call->timeout : std::chrono::seconds(grace);
}

std::string SimMachine::describe_leftovers() const {
  if (!docker_.containers.empty()) {
    return "the container " + docker_.containers.begin()->first + " still exists";
  }
  if (docker_.swarm_state != "inactive" && !docker_.is_in_foreign_swarm()) {
    return "the node is still in the swarm";
  }
  if (docker_.is_running() && !host_.runs_foreign_docker()) return "Docker is still running";
  return host_.describe_leftovers();
}

const SimMachine* SimMachine::destination(const std::string& address,
                                          const std::string& from_container) const {
  if (from_container.empty()) return cluster_.machine_at(address);
  if (!spec_ || !runs_container(from_container)) return nullptr;
  for (const protocol::Peer& peer : spec_->peers) {
    const SimMachine* machine = cluster_.machine_at(peer.private_address);
    if (machine == nullptr) continue;
    if (address == peer.overlay_address)
      return cluster_.galera.is_listening(peer.node) ? machine : nullptr;
    if (address == network::probe_address(peer.overlay_address))
      return machine->runs_container(network::probe_container_name(peer.node)) ? machine : nullptr;
  }
  return nullptr;
}

DialOutcome SimMachine::dial(const Dial& request) const {
  const SimMachine* target = destination(request.address, request.from_container);
  const bool responds = target != nullptr && cluster_.links.connected(node_, target->node_);
  if (!responds) return DialOutcome::NoResponse;
  const Links& links = cluster_.links;
  const bool is_lost = request.port == network::kProbePort + 1 &&
                       (links.flapping() == node_ || links.flapping() == target->node_) &&
                       links.remaining_flap(env_.queue.now()) > Duration{0};
  return is_lost ? DialOutcome::NoResponse : target->probe_port(request.port);
}

DialOutcome SimMachine::probe_port(std::uint16_t port) const {
  bool open = false;
  if (port == 2376) open = docker_.is_running();
  if (port == 2377 || port == 7946) open = docker_.is_running() && docker_.swarm_state == "active";
  if (port == 8300 || port == 8301) open = cluster_.consul.is_running(node_);
  if (port == 3306) open = docker_.port_is_taken || cluster_.galera.is_listening(node_);
  return open ? DialOutcome::Connected : DialOutcome::Refused;
}

}  // namespace skep::sim
