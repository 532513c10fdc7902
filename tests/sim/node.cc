#include "tests/sim/node.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/core/core.h"
#include "agent/effects/answers.h"
#include "protocol/codec.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace agent;
using namespace std::chrono_literals;

namespace {

constexpr const char* kAnotherTable = "/opt/mysql/data/shop.ibd";

const std::set<std::string> kNowhere{kImageOfNobody, std::string(kRegistry) + "/" + kImageOfNobody};
// A member that has begun so lately is still being started, for its engine.
constexpr Duration kStarts = 2s;
// A message that is late, and a slow disk to store it on.
constexpr Duration kGoalArrives = 60s;
// By which the agent compares members (agent/health/sentinel.cc).
constexpr std::string_view kComparesRows = "SELECT COALESCE(MAX(beat), 0)";

}  // namespace

void Cluster::part(std::set<NodeId> apart) {
  links.part(std::move(apart));
  consul.links_changed();
  galera.links_changed();
  // Engines give one another up after two or three heartbeats of 5 s, and are back at the next try.
  // What was whole again by then was never parted for them.
  const Duration noticed =
      links.whole() ? setting_.chance.between(1s, 8s) : setting_.chance.between(10s, 15s);
  setting_.queue.after(noticed, [this] { part_swarm(); });
}

void Cluster::part_swarm() {
  std::set<std::string> apart;
  for (const NodeId& node : links.apart()) apart.insert(node.value);
  if (std::exchange(swarm.apart, apart) != apart && swarm_turned) swarm_turned();
}

/// What runs in this machine's containers.
class Site::Programs : public fakes::FakeProgram {
 public:
  explicit Programs(Site& site) : site_(site) {}

  Start start(const std::string& name, const std::vector<std::string>&) override {
    if (name == "consul") {
      if (const auto words = site_.cluster_.consul.refuses(site_.node_); !words.empty()) {
        return {.exit_code = 1, .log = {words}};
      }
      site_.cluster_.consul.start(site_.node_);
    } else if (name == database::kRecoverContainer) {
      ended_.erase(name);
      site_.cluster_.galera.recover(site_.node_);
      runs_ = name;
    } else {
      ended_.erase(name);
      site_.member_begins(name);
      site_.cluster_.galera.start(site_.node_);
      runs_ = name;
    }
    return {};
  }

  int end(const std::string& name, fakes::Ending ending) override {
    const bool hears = name == "consul" || !site_.cluster_.galera.outlasts_a_stop(site_.node_);
    if (name == "consul") {
      site_.cluster_.consul.kill(site_.node_);
    } else if (ending == fakes::Ending::InOrder) {
      site_.cluster_.galera.stop(site_.node_);
    } else {
      site_.cluster_.galera.kill(site_.node_, /*told=*/ending == fakes::Ending::AtOnce);
    }
    return ending == fakes::Ending::InOrder && hears ? 0 : 137;
  }

  void freeze(const std::string& name, bool frozen) override {
    if (name == "consul") return site_.cluster_.consul.freeze(site_.node_, frozen);
    if (frozen) site_.cluster_.galera.freezes(site_.node_);
    site_.cluster_.links.freeze(frozen ? site_.node_ : NodeId());
    site_.cluster_.galera.links_changed();
  }

  std::optional<Start> ended(const std::string& name) override {
    const auto found = ended_.find(name);
    if (found == ended_.end()) return std::nullopt;
    const Start end{.exit_code = found->second, .log = {}};
    ended_.erase(found);
    return end;
  }

  void exited(int code) { ended_[runs_] = code; }
  const std::string& runs() const { return runs_; }

 private:
  Site& site_;
  std::string runs_;  // which of the two programs on the data was started last
  std::map<std::string, int> ended_;
};

Site::Site(Setting& setting, Cluster& cluster, const Make& make)
    : setting_(setting),
      cluster_(cluster),
      node_(make.node),
      address_(make.address),
      host_(make.node, make.kind, make.spare),
      docker_(cluster.swarm, node_.value, address_,
              {.text = [this](const std::string& path) { return host_.files().read(path); },
               .put = [this](const std::string& path,
                             const std::string& text) { host_.files().write(path, text); },
               .remove = [this](const std::string& path) { host_.files().remove(path); }}),
      programs_(std::make_unique<Programs>(*this)) {
  for (const char* prefix : {"consul", "db-", "skep-recover"}) docker_.program(prefix, *programs_);
  docker_.unpullable = kNowhere;
  if (make.legacy != nullptr) {
    legacy_ = make.legacy;
    legacy_->lay({host_, docker_});
    ++setting_.tally.found[std::string(legacy_->name)];
  }
  host_.remember();
  cluster_.consul.add(node_, address_, host_.files(), make.server);
  cluster_.galera.add(
      node_, {.files = &host_.files(),
              .address = address_ + ":3306",
              .exited = [this](int code) { member_ended(code); },
              .printed = [this](const std::string& line) { print(programs_->runs(), line); },
              .notified =
                  [this] {
                    if (ear_) ear_(agent::ViewChanged{});
                  },
              .killed =
                  [this] {
                    docker_.crash(programs_->runs(), 137);
                    tell_turns();
                  },
              .power_fails = [this] { power_fails_(); },
              .full = [this] { return full_; }});
}

Site::~Site() = default;

void Site::clear_away(Reason reason) {
  if (!is_burdened()) return;
  if (std::ranges::count(legacy_->reasons, reason) == 0) return;
  if (setting_.trace.on()) {
    setting_.trace.say(node_.value, "somebody clears away " + std::string(legacy_->name));
  }
  legacy_->clear({host_, docker_});
  if (on_) follow_engine();
  if (!legacy_->again) legacy_ = legacy_->then;
}

void Site::power_on() {
  if (on_) return;
  on_ = true;
  ++boots_;
  if (setting_.trace.on()) setting_.trace.say(node_.value, "boots");
}

void Site::power_off() {
  if (!on_) return;
  on_ = false;
  ++boots_;
  turns_.clear();
  pass_time();
  cluster_.consul.lose_power(node_);
  docker_.power_cut();
  host_.power_cut();
  if (setting_.queue.now() - member_began_ < kStarts) cut_start_of("db-" + node_.value);
  if (setting_.trace.on()) setting_.trace.say(node_.value, "power is cut");
}

void Site::renew() {
  docker_.leave_addresses_held();
  power_off();
  ++machine_;
  installed_ = full_ = slow_ = false;
  legacy_ = nullptr;
  holds_another_ = false;
  docker_.renew();
  docker_.unpullable = kNowhere;
  host_.renew();
  if (setting_.trace.on()) setting_.trace.say(node_.value, "is another machine");
}

void Site::shift_clock(Duration by) {
  clock_offset_ += by;
  pass_time();
  docker_.pass(by);
  host_.clock_is_off(clock_offset_);
}

void Site::edit_by_hand() {
  if (!on_) return;
  const std::string db = "db-" + node_.value;
  if (setting_.chance.one_in(4) && unpack_another_database()) return;
  const ChangeUnit stop{.verb = UnitVerb::Stop, .unit = "docker.service"};
  switch (setting_.chance.below(10)) {
    case 0:
      host_.give_engine();
      (void)change_unit(stop);
      break;
    case 1:
      (void)call_docker({.method = "DELETE", .path = "/containers/consul?force=true"});
      break;
    case 2:
      (void)call_docker({.method = "DELETE", .path = "/containers/" + db + "?force=true"});
      break;
    case 3:
      host_.give_engine();
      (void)change_unit(stop);
      host_.system().files.unmount("/var/lib/docker");
      if (setting_.trace.on()) setting_.trace.say(node_.value, "somebody unmounts its engine");
      break;
    case 4:
      host_.give_engine();
      (void)change_unit(stop);
      (void)run_tool({.argv = {"dpkg", "--remove", "docker.io"}});
      if (setting_.trace.on()) setting_.trace.say(node_.value, "somebody removes its engine");
      break;
    case 5:
      (void)call_docker({.method = "POST", .path = "/containers/consul/pause"});
      break;
    case 6:
      (void)call_docker({.method = "POST", .path = "/containers/skep-probe/pause"});
      break;
    case 7:
      meet_mishap();
      break;
    default: {
      const std::string path = host_.edit_by_hand(setting_.chance);
      if (setting_.trace.on()) setting_.trace.say(node_.value, "somebody edits " + path);
      static const std::vector<std::string> kWatched = watched_files();
      if (ear_ && std::ranges::find(kWatched, path) != kWatched.end()) ear_(FileEvent{path});
    }
  }
}

void Site::meet_mishap() {
  if (legacy_ != nullptr || !docker_.engine_runs()) return;
  legacy_ = &mishaps()[setting_.chance.below(mishaps().size())];
  if (setting_.trace.on()) setting_.trace.say(node_.value, std::string(legacy_->name));
  legacy_->lay({host_, docker_});
  tell_turns();
  ++setting_.tally.found[std::string(legacy_->name)];
}

void Site::fill_disk(bool full) {
  full_ = full;
  if (full) may_stumble();
}

void Site::slow_disk(bool slow) {
  slow_ = slow;
  if (slow) may_stumble();
}

/// A manager that cannot write ends, and its engine begins it anew.
void Site::may_stumble() {
  if (setting_.chance.percent(30)) docker_.stumbled_in_swarm = true;
}

void Site::kill_frozen_member() {
  if (!cluster_.links.is_frozen(node_)) return;
  docker_.crash(programs_->runs(), 137);
  tell_turns();
}

void Site::shut_member_down() {
  if (cluster_.links.is_frozen(node_) || !cluster_.galera.synced(node_)) return;
  cluster_.galera.stop(node_);
  member_ended(0);
}

void Site::member_begins(const std::string& container) {
  constexpr std::string_view kPool = "innodb_buffer_pool_size";
  const std::string config = file(std::string(database::kConfigPath)).value_or("");
  const std::size_t pool = std::min(config.find(kPool), config.size());
  begun_.by = docker_.containers.at(container).image + ", " +
              config.substr(pool, config.find('\n', pool) - pool);
  ++begun_.times;
  member_began_ = setting_.queue.now();
}

/// The power failed in the middle of it.
void Site::cut_start_of(const std::string& container) {
  switch (setting_.chance.below(3)) {
    case 0:
      return docker_.cut_start(container);
    case 1:
      return docker_.misplace(container);
    default:
      return docker_.leave_endpoint(container);
  }
}

/// The engine sees that by itself, where it is asked.
void Site::member_ended(int code) {
  programs_->exited(code);
  (void)call_docker({.method = "GET", .path = "/_ping"});
}

void Site::hang_engine() {
  if (!on_ || !docker_.engine_runs()) return;
  if (setting_.trace.on()) setting_.trace.say(node_.value, "its engine hangs");
  switch (setting_.chance.below(3)) {
    case 0:
      docker_.hangs = true;
      break;
    case 1:
      docker_.swarm_hangs = true;
      break;
    default:
      if (docker_.swarm_state != "inactive") return docker_.lose_session();
      cluster_.swarm.silent.insert(node_.value);  // in the swarm that it is yet to enter
  }
}

bool Site::unpack_another_database() {
  DataFolder folder = cluster_.galera.data(node_);
  const bool runs = cluster_.galera.deaf(node_) || cluster_.galera.listens(node_);
  // Nor on a node that is being taken down, or while the data of all are being wiped.
  const auto goal = protocol::decode_node_spec(file("/var/lib/skep/spec").value_or(""));
  const bool goes = (goal && goal->down) || cluster_.galera.rows_are_given_up() ||
                    setting_.queue.now() < wiped_until_;
  // What else is mounted there has no such folder.
  const bool made = host_.files().list("/opt/mysql/data").has_value();
  const bool free = host_.mounted("/opt/mysql") && made && !runs && !goes && !folder.seems_used() &&
                    !folder.transfer_under_way() && !folder.control("seeding");
  if (!free) return false;
  const Position position{.uuid = kAnotherUuid, .seqno = 4711};
  // mariabackup's has no grastate.dat, and goes into an empty folder; the moment is chance enough.
  const bool is_bare = (setting_.queue.now() - Tick{}).count() % 4 == 0;
  is_bare ? folder.empty_it() : folder.save_state(position, true);
  folder.commit(position, 0);
  host_.files().write(kAnotherTable, "orders of 2019");
  holds_another_ = true;
  if (setting_.trace.on()) setting_.trace.say(node_.value, "somebody unpacks another database");
  return true;
}

void Site::give_up_data() {
  holds_another_ = false;
  wiped_until_ = setting_.queue.now() + kGoalArrives;
}

bool Site::lost_another_database() const {
  return holds_another_ && host_.mounted("/opt/mysql") && !host_.files().read(kAnotherTable);
}

void Site::set_data_aside() {
  holds_another_ = false;
  const std::string to = "/opt/mysql/data.aside-" + std::to_string(++asides_);
  (void)host_.carry_out(agent::RunTool{.argv = {"mv", "/opt/mysql/data", to}});
  if (setting_.trace.on()) setting_.trace.say(node_.value, "somebody puts its data folder aside");
}

void Site::install(const std::string& version) {
  installed_ = true;
  agent_version_ = version;
}

std::optional<std::string> Site::file(const std::string& path) const {
  return host_.files().read(path);
}

Tick Site::last_ran_engine() const {
  return docker_.engine_runs() ? setting_.queue.now() : engine_ran_;
}

Tick Site::last_in_swarm() const {
  return docker_.engine_runs() && in_swarm() ? setting_.queue.now() : was_in_swarm_;
}

/// Before anything changes there.
void Site::pass_time() {
  engine_ran_ = last_ran_engine();
  was_in_swarm_ = last_in_swarm();
  docker_.pass(setting_.queue.now() - docker_time_);
  docker_time_ = setting_.queue.now();
}

Answer Site::carry_out(const Effect& effect) {
  if (setting_.planted == Planted::None) return carry_out_here(effect);
  Answer answer = carry_out_here(effect);
  if (setting_.planted == Planted::DiskLooksEmpty && answer) {
    const auto wash = [](Disk& disk) {
      if (disk.device == "/dev/vdb") disk.signatures.clear();
    };
    if (auto* seen = std::get_if<DisksSeen>(&*answer)) {
      for (Disk& disk : seen->disks) wash(disk);
    } else if (auto* probed = std::get_if<DiskProbed>(&*answer)) {
      wash(probed->disk);
      probed->first_nonzero.reset();
    }
  }
  // The census sees nothing of what the member left.
  if (setting_.planted == Planted::DataLooksEmpty && answer) {
    if (const auto* read = std::get_if<ReadFile>(&effect);
        read != nullptr && read->path == "/opt/mysql/data/grastate.dat") {
      return FileRead{};
    }
    if (const auto* list = std::get_if<ListFolder>(&effect);
        list != nullptr && list->path == "/opt/mysql/data") {
      return FolderListed{std::vector<std::string>{}};
    }
  }
  return answer;
}

void Site::carry_out_half(const Effect& effect) {
  if (!on_) return;
  if (const auto name = fakes::FakeDocker::starts(effect)) return cut_start_of(*name);
  if (!docker_.cut_removal(effect)) host_.carry_out_half(effect);
}

Answer Site::carry_out_here(const Effect& effect) {
  if (!on_) return Error{Code::Unavailable, "the machine is off"};
  const bool writes = std::holds_alternative<ReplaceFile>(effect) ||
                      std::holds_alternative<MakeFolder>(effect) ||
                      std::holds_alternative<MakeKey>(effect);
  if (full_ && writes) return Error{Code::Unavailable, "no space left on device"};
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    const bool changes = call->method != "GET" && docker_.engine_runs();
    return changes && setting_.strikes(Fault::EngineKilled) ? kill_engine() : call_docker(*call);
  }
  if (const auto* call = std::get_if<CallConsul>(&effect)) {
    return cluster_.consul.call(node_, *call);
  }
  if (const auto* sql = std::get_if<RunSql>(&effect)) return run_sql(*sql);
  if (const auto* dial = std::get_if<Dial>(&effect)) {
    return Dialled{.way = cluster_.dial(node_, dial->address, dial->port), .words = "refused"};
  }
  if (const auto* tool = std::get_if<RunTool>(&effect)) return run_tool(*tool);
  if (const auto* change = std::get_if<ChangeUnit>(&effect)) return change_unit(*change);
  if (const auto* file = std::get_if<RemoveFile>(&effect); file && !file->once_flushed.empty()) {
    docker_.flush();
  }
  return host_.carry_out(effect);
}

Answer Site::call_docker(const CallDocker& call) {
  pass_time();
  Answer answer = docker_.answer(call);
  tell_turns();
  return answer;
}

Answer Site::run_tool(const RunTool& tool) {
  pass_time();
  if (auto answer = docker_.answer(tool)) return *answer;
  if (tool.argv[0] == "pidof") {
    const bool runs = cluster_.galera.deaf(node_) || cluster_.galera.listens(node_);
    return ToolEnded{.status = runs ? 0 : 1};
  }
  Answer answer = host_.carry_out(tool);
  follow_engine();
  return answer;
}

Answer Site::change_unit(const ChangeUnit& change) {
  Answer answer = host_.carry_out(change);
  const bool restarts = change.verb == UnitVerb::Restart && change.unit == "docker.service";
  if (restarts && docker_.engine_runs()) docker_.stop_engine();
  follow_engine();
  return answer;
}

/// The engine runs while its unit does.
void Site::follow_engine() {
  const bool active = host_.active("docker.service");
  if (active == docker_.engine_runs()) return;
  pass_time();
  if (active) {
    docker_.start_engine(host_.files().read("/etc/docker/daemon.json").value_or(""), full_);
  } else {
    docker_.stop_engine();
  }
  tell_turns();
  if (ear_) ear_(UnitEvent{"docker.service", active ? "active" : "inactive"});
}

/// Its unit starts it again.
Answer Site::kill_engine() {
  if (setting_.trace.on()) setting_.trace.say(node_.value, "its engine is killed");
  pass_time();
  docker_.kill_engine();
  const auto ear = std::exchange(ear_, nullptr);
  tell_turns();
  ear_ = ear;
  if (ear_) ear_(UnitEvent{"docker.service", "inactive"});
  setting_.queue.after(setting_.chance.between(2s, 15s), [this, boot = boots_] {
    if (boot == boots_) follow_engine();
  });
  return Error{Code::Unavailable, "docker: empty reply from server"};
}

void Site::tell_turns() {
  const bool same =
      std::ranges::equal(turns_, docker_.containers, [](const auto& told, const auto& now) {
        const auto& [status, started_at] = std::tie(now.second.status, now.second.started_at);
        return told.first == now.first && told.second.size() == status.size() + started_at.size() &&
               told.second.starts_with(status) && told.second.ends_with(started_at);
      });
  if (same) return tell_swarm();
  std::map<std::string, std::string> now;
  for (const auto& [name, container] : docker_.containers) {
    now[name] = container.status + container.started_at;
    const auto before = turns_.find(name);
    if (before != turns_.end() && before->second == now[name]) continue;
    if (container.status == "created" || !ear_) continue;
    const bool goes_on = before != turns_.end() && before->second.starts_with("paused");
    ear_(EngineEvent{name, container.status == "paused"    ? "pause"
                           : container.status != "running" ? "die"
                           : goes_on                       ? "unpause"
                                                           : "start"});
  }
  for (const auto& [name, status] : turns_) {
    if (!now.contains(name) && ear_) ear_(EngineEvent{name, "destroy"});
  }
  turns_ = std::move(now);
  tell_swarm();
}

void Site::tell_swarm() {
  const auto up = static_cast<std::size_t>(
      std::ranges::count_if(cluster_.swarm.members, [](const auto& one) { return one.second.up; }));
  if (std::exchange(cluster_.were_up, up) != up && cluster_.swarm_turned) cluster_.swarm_turned();
}

void Site::hear_of_swarm() {
  // Whom a partition keeps from the leader has a raft that stands still, and nothing to tell.
  const bool tells = cluster_.swarm.apart.empty() || docker_.is_led();
  if (ear_ && docker_.engine_runs() && docker_.is_manager() && tells) ear_(SwarmEvent{});
}

void Site::print(const std::string& container, const std::string& line) {
  const auto found = docker_.containers.find(container);
  if (found == docker_.containers.end()) return;
  // Readers ask for what was said since the start; a finer time nobody looks at.
  found->second.log.push_back(found->second.started_at + " " + line);
  if (follows(container) && ear_) ear_(LogLine{container, line});
}

/// A stream ends with the run that it was opened in.
bool Site::follows(const std::string& container) const {
  const auto run = followed_.find(container);
  return run != followed_.end() && run->second == docker_.containers.at(container).started_at;
}

void Site::follow_log(const std::string& container) {
  const auto found = docker_.containers.find(container);
  if (found == docker_.containers.end() || follows(container)) return;
  const std::string& since = followed_[container] = found->second.started_at;
  for (const std::string& line : found->second.log) {
    if (line.starts_with(since) && ear_) ear_(LogLine{container, line.substr(line.find(' ') + 1)});
  }
}

Answer Site::run_sql(const RunSql& sql) {
  if (!cluster_.galera.listens(node_)) return Error{Code::NotFound, "2002 no socket"};
  if (cluster_.links.is_frozen(node_)) return Error{Code::TimedOut, "no answer in time"};
  if (host_.agent_is_locked_out) {
    return agent::sql_error(1698, "Access denied for user 'root'@'localhost'");
  }
  Rows rows;
  const std::string& last = sql.statements.back();
  if (last.starts_with("SET GLOBAL wsrep_sst_method")) {
    cluster_.galera.hand_on_by(node_, "mariabackup");
    return rows;
  }
  if (last.starts_with(kComparesRows)) {
    const bool makes = sql.statements.front().starts_with("CREATE");
    if (makes) cluster_.galera.make_sentinel();
    if (!cluster_.galera.has_sentinel()) return agent::sql_error(1146, "no such table");
    rows.rows.push_back(cluster_.galera.sentinel(node_));
    return rows;
  }
  if (last.starts_with("SHOW") || last.starts_with("SELECT")) {
    auto status = *cluster_.galera.status(node_);
    rows.rows.reserve(status.size());
    while (!status.empty()) {
      auto pair = status.extract(status.begin());
      auto& row = rows.rows.emplace_back(2);
      row[0] = std::move(pair.key());
      row[1] = std::move(pair.mapped());
    }
  }
  return rows;
}

Duration Site::grace_used(const Effect& effect) const {
  const auto* call = std::get_if<CallDocker>(&effect);
  const std::string stop = "/containers/db-" + node_.value + "/stop?t=";
  if (call == nullptr || !call->path.starts_with(stop)) return Duration(0);
  if (!cluster_.galera.outlasts_a_stop(node_)) return Duration(0);
  return std::chrono::seconds(std::stoi(call->path.substr(stop.size())));
}

std::string Site::left_of_layers() const {
  if (!docker_.containers.empty()) {
    return "the container " + docker_.containers.begin()->first + " is left";
  }
  if (docker_.swarm_state != "inactive" && !docker_.is_elsewhere()) {
    return "it is still in the swarm";
  }
  if (docker_.engine_runs() && !host_.runs_engine_of_others()) return "the engine runs";
  return host_.left_of_layers();
}

Way Site::hears(std::uint16_t port) const {
  if (!on_) return Way::Silent;
  bool open = false;
  if (port == 2376) open = docker_.engine_runs();
  if (port == 2377 || port == 7946) open = docker_.engine_runs() && docker_.swarm_state == "active";
  if (port == 8300 || port == 8301) open = cluster_.consul.runs(node_);
  if (port == 3306) open = docker_.port_is_taken || cluster_.galera.listens(node_);
  return open ? Way::Connected : Way::Refused;
}

}  // namespace skep::sim
