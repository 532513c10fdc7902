#include "tests/fakes/fake_docker.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "agent/clients/docker.h"
#include "common/strings.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

using agent::HttpEnded;
using Json = nlohmann::json;

// What the engine notes of a container that ran when it was cut off itself.
constexpr int kCutOff = 255;
constexpr std::string_view kNoRoomForRaft =
    "manager stopped: can't initialize raft node: irreparable WAL error: no space left on device";

/// As the engine lists an image of Docker's own registry.
std::string familiar(const std::string& image) {
  constexpr std::string_view kHub = "docker.io/";
  return image.starts_with(kHub) ? image.substr(kHub.size()) : image;
}

std::string unescaped(const std::string& text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%' && i + 2 < text.size()) {
      out += static_cast<char>(std::stoi(text.substr(i + 1, 2), nullptr, 16));
      i += 2;
    } else {
      out += text[i];
    }
  }
  return out;
}

}  // namespace

std::size_t FakeSwarm::managers() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(members, [](const auto& one) { return one.second.manager; }));
}

bool FakeSwarm::strike_off(const std::string& id) {
  for (auto& [name, network] : networks) {
    std::erase_if(network.held, [&](const auto& one) { return one.second == id; });
  }
  return members.erase(id) > 0;
}

bool FakeSwarm::is_over() const {
  return std::ranges::none_of(
      members, [](const auto& one) { return one.second.manager && !one.second.gone; });
}

bool FakeSwarm::has_leader(const std::string& node) const {
  const auto heard = std::ranges::count_if(members, [&](const auto& one) {
    return one.second.up && one.second.manager && joined(node, one.second.name);
  });
  return static_cast<std::size_t>(heard) * 2 > managers();
}

/// They stay on the list, and what comes back enters under another id.
void FakeDocker::strike_others_off() {
  std::map<std::string, FakeSwarm::Member> members;
  for (auto& [id, member] : swarm_->members) {
    const bool other = id != node_id && member.manager;
    if (other) member.up = member.manager = false;
    members[other ? "former-" + id : id] = member;
  }
  for (auto& [name, network] : swarm_->networks) {
    for (auto& [address, id] : network.held) {
      if (!members.contains(id)) id.insert(0, "former-");
    }
  }
  // One that others went on without before goes on from what it knows.
  members[node_id] = {.name = node_, .address = address_};
  swarm_->members = std::move(members);
}

bool FakeDocker::is_manager() const {
  const auto self = swarm_->members.find(node_id);
  // One that others went on without does not know that it is none any more.
  return swarm_state == "active" && (self == swarm_->members.end() || self->second.manager);
}

/// A worker knows an overlay from when something of its own is attached until it is not; an
/// endpoint that was left behind keeps it there.
bool FakeDocker::lists(const std::string& network) const {
  return is_manager() || !stale_.empty() || std::ranges::any_of(containers, [&](const auto& one) {
           return one.second.network == network && one.second.runs();
         });
}

/// Whom a manager went on without has no leader any more.
bool FakeDocker::is_led() const {
  return swarm_->members.contains(node_id) && swarm_->has_leader(node_);
}

FakeDocker::FakeDocker(FakeSwarm& swarm, std::string node, std::string address, FakeVolume volume)
    : ours_(&swarm),
      swarm_(&swarm),
      node_(std::move(node)),
      address_(std::move(address)),
      volume_(std::move(volume)) {}

bool FakeDocker::hangs_at(const std::string& path) const {
  if (!runs_ || hangs || !swarm_hangs) return runs_ && hangs;
  const auto begins = [&path](const char* with) { return path.starts_with(with); };
  return begins("/info") || begins("/nodes") || begins("/swarm") || begins("/networks") ||
         path.ends_with("/start");
}

agent::Answer FakeDocker::answer(const agent::CallDocker& wanted) {
  if (hangs_at(wanted.path)) return Error{Code::TimedOut, "no answer in time"};
  if (!runs_) return Error{Code::Unavailable, "docker: no such socket"};
  now_ += Duration(1);
  start_again();
  look_for_ends();
  Call call{.method = wanted.method, .path = {}, .query = {}, .body = wanted.body};
  const std::string_view path = wanted.path;
  const std::size_t mark = path.find('?');
  call.path = split(path.substr(0, mark).substr(1), '/');
  if (mark != std::string::npos) {
    for (const std::string& pair : split(path.substr(mark + 1), '&')) {
      const std::size_t is = pair.find('=');
      call.query[pair.substr(0, is)] = unescaped(pair.substr(is + 1));
    }
  }
  if (wanted.method == "GET") return get(call);
  changes.push_back(wanted.method + " " + wanted.path);
  return post(call);
}

HttpEnded FakeDocker::get(const Call& call) {
  const std::string_view what = call.path[0];
  if (what == "_ping") return {.status = 200, .body = "OK"};
  if (what == "info") return {.status = 200, .body = info()};
  if (what == "containers") return of_container(call);
  if (what == "networks") return of_network(call);
  if (what == "images") {
    if (call.path.size() == 2) {
      JsonText list;
      list.list();
      for (const auto& name : images)
        list.object().list("RepoTags").text({}, familiar(name)).end().end();
      return {.status = 200, .body = list.done()};
    }
    std::string name = call.path[1];
    for (std::size_t i = 2; i + 1 < call.path.size(); ++i) name += "/" + call.path[i];
    return image(name);
  }
  if (!is_manager()) return says(503, "This node is not a swarm manager.");
  if (!is_led()) return says(503, "rpc error: The swarm does not have a leader.");
  if (what == "nodes" && call.path.size() == 1) return {.status = 200, .body = nodes()};
  if (what == "nodes") {
    // Of a majority the first one leads.
    const auto leader = std::ranges::find_if(swarm_->members, [this](const auto& one) {
      return one.second.up && one.second.manager && swarm_->joined(node_, one.second.name);
    });
    JsonText json;
    json.object().object("ManagerStatus").flag("Leader", leader->first == call.path[1]);
    return {.status = 200, .body = json.done()};
  }
  if (what == "swarm") {
    JsonText json;
    json.object().text("ID", swarm_->cluster).object("JoinTokens");
    json.text("Manager", swarm_->token()).text("Worker", swarm_->token(false));
    return {.status = 200, .body = json.done()};
  }
  return says(404, "page not found");
}

HttpEnded FakeDocker::post(const Call& call) {
  const std::string_view what = call.path[0];
  if (what == "images") return pull(call);
  if (what == "containers") return of_container(call);
  if (what == "swarm") return of_swarm(call);
  if (what == "networks") return of_network(call);
  if (what == "nodes") return of_node(call);
  return says(404, "page not found");
}

HttpEnded FakeDocker::of_node(const Call& call) {
  if (!is_manager() || !is_led()) return says(503, "not a swarm manager");
  const auto found = swarm_->members.find(call.path.at(1));
  if (found == swarm_->members.end()) return says(404, "no such node");
  FakeSwarm::Member& member = found->second;
  if (call.method == "DELETE") {
    if (member.manager) return says(400, "rpc error: it must be demoted to worker before removal");
    swarm_->strike_off(found->first);
    return {.status = 200, .body = ""};
  }
  if (call.query.at("version") != std::to_string(member.version)) {
    return says(500, "rpc error: update out of sequence");
  }
  ++member.version;
  member.manager = Json::parse(call.body).at("Role") == "manager";
  if (!member.manager && !is_led()) ++swarm_->fell_by_demotion;
  return {.status = 200, .body = ""};
}

HttpEnded FakeDocker::image(const std::string& name) const {
  if (!images.contains(name)) return says(404, "No such image: " + name);
  return {.status = 200, .body = JsonText().object().text("Id", "sha256:" + name).done()};
}

HttpEnded FakeDocker::pull(const Call& call) {
  std::string name = call.query.at("fromImage");
  if (call.query.contains("tag")) name += ":" + call.query.at("tag");
  if (unpullable.contains(name)) return says(500, "Get \"" + name + "\": connection refused");
  if (broken_halfway.contains(name)) {
    return {.status = 200,
            .body =
                "{\"status\":\"Pulling\"}\n{\"errorDetail\":{\"message\":\"unexpected EOF\"},"
                "\"error\":\"unexpected EOF\"}\n"};
  }
  images.insert(name);
  if (volume_.put && !layers_.contains(name)) {
    layers_[name] = std::string(agent::docker::kStores[1]) + std::string(agent::docker::kLayers) +
                    "/" + agent::docker::fingerprint(name) + "/cache-id";
    volume_.put(layers_[name], name);
    unflushed_.insert(name);
  }
  return {.status = 200, .body = "{\"status\":\"Download complete\"}\n"};
}

HttpEnded FakeDocker::of_container(const Call& call) {
  if (call.path[1] == "create") return create(call);
  const std::string& name = call.path[1];
  const auto found = containers.find(name);
  if (found == containers.end()) return says(404, "No such container: " + name);
  Container& container = found->second;
  if (call.method == "DELETE") return remove(name);
  const std::string_view what = call.path[2];
  if (what == "json") return {.status = 200, .body = inspect(container)};
  if (container.status == "dead" && what != "stop")
    return says(409, "container is dead or marked for removal");
  if (what == "logs") {
    return {.status = 200, .body = log_of(container, std::stoul(call.query.at("tail")))};
  }
  if (what == "start") return start(name);
  if (what == "stop") {
    return stop(name, call.query.at("t") == "0" ? Ending::AtOnce : Ending::InOrder);
  }
  if (what == "pause" || what == "unpause") return freeze(name, what == "pause");
  if (what == "kill") {
    if (!container.runs()) return says(409, "Container " + name + " is not running");
    return stop(name, Ending::Killed);
  }
  return says(404, "page not found");
}

HttpEnded FakeDocker::create(const Call& call) {
  const std::string name = call.query.at("name");
  if (containers.contains(name)) {
    return says(409, "Conflict. The container name \"/" + name + "\" is already in use");
  }
  const Json body = Json::parse(call.body);
  Container container{.id = node_ + "-" + std::to_string(++made_),
                      .image = body.at("Image"),
                      .labels = body.value("Labels", std::map<std::string, std::string>{}),
                      .body = call.body};
  if (!images.contains(container.image)) return says(404, "No such image: " + container.image);
  if (in_pieces_.contains(container.image)) {
    return says(500, "stat /var/lib/docker/btrfs/subvolumes/1f: no such file or directory");
  }
  if (body.contains("Cmd")) container.command = body["Cmd"].get<std::vector<std::string>>();
  const Json& host = body.at("HostConfig");
  container.network = host.at("NetworkMode");
  container.restart_always = host.at("RestartPolicy").at("Name") == "always";
  if (body.contains("NetworkingConfig")) {
    container.address =
        body["NetworkingConfig"]["EndpointsConfig"][container.network]["IPAMConfig"]["IPv4Address"];
  }
  containers[name] = std::move(container);
  return {.status = 201, .body = Json{{"Id", containers[name].id}}.dump()};
}

HttpEnded FakeDocker::start(const std::string& name) {
  Container& container = containers.at(name);
  if (container.runs()) return {.status = 304, .body = ""};
  const auto fail = [&](const std::string& words) {
    container.error = words;
    return says(500, words);
  };
  if (const auto failure = failures_.find(name);
      failure != failures_.end() && failure->second.times > 0) {
    --failure->second.times;
    if (failure->second.leave_endpoint) stale_.insert(name);
    return fail(failure->second.words);
  }
  if (stale_.contains(name)) {
    return fail("endpoint with name " + name + " already exists in network " + container.network);
  }
  if (port_is_taken && publishes(container)) {
    return fail("driver failed programming external connectivity on endpoint " + name +
                ": Error starting userland proxy: listen tcp4 " + address_ +
                ":3306: bind: address already in use");
  }
  if (held_.contains(name)) {
    return fail("container " + container.id +
                ": endpoint join on GW Network failed: driver failed programming external "
                "connectivity on endpoint gateway: Bind for " +
                address_ + ":3306 failed: port is already allocated");
  }
  if (container.network != "host" && container.network != "none") {
    const auto network = swarm_->networks.find(container.network);
    if (network == swarm_->networks.end() || swarm_state != "active") {
      return fail("network " + container.network + " not found");
    }
    if (!is_led() || swarm_->members.at(node_id).lost) {
      return fail("Could not attach to network " + container.network +
                  ": context deadline exceeded");
    }
    if (misplaced_.erase(name) > 0) {
      const std::string subnet = container.address.substr(0, container.address.rfind('.') + 1);
      container.address = subnet + std::to_string(150 + ++made_ % 100);
    }
    // As the engine tells it; its managers' log knows better.
    if (network->second.held.contains(container.address)) {
      return fail(
          "attaching to network failed, make sure your network options are correct and check "
          "manager logs: context deadline exceeded");
    }
    const auto held = network->second.addresses.find(container.address);
    if (held != network->second.addresses.end() && held->second != owner(name)) {
      return fail("Address already in use");
    }
    network->second.addresses[container.address] = owner(name);
  }
  container.error.clear();
  run(name, container);
  return {.status = 204, .body = ""};
}

void FakeDocker::run(const std::string& name, Container& container) {
  container.status = "running";
  container.exit_code = 0;
  container.started_at = time();
  FakeProgram* program = program_of(name);
  if (program == nullptr) return;
  const auto begun = program->start(name, container.command);
  say(container, begun.log);
  if (begun.exit_code) {
    finish(container, *begun.exit_code);
    detach(name);
    container.comes_back = container.restart_always;
    if (container.comes_back) container.status = "restarting";
  }
}

HttpEnded FakeDocker::stop(const std::string& name, Ending ending) {
  Container& container = containers.at(name);
  container.comes_back = false;
  if (!container.runs()) return {.status = 304, .body = ""};
  FakeProgram* program = program_of(name);
  thaw(name);
  finish(container, program == nullptr ? 0 : program->end(name, ending));
  detach(name);
  return {.status = 204, .body = ""};
}

HttpEnded FakeDocker::freeze(const std::string& name, bool frozen) {
  Container& container = containers.at(name);
  if (container.status != (frozen ? "running" : "paused")) {
    return says(409, "Container " + name + " is " + container.status);
  }
  container.status = frozen ? "paused" : "running";
  if (FakeProgram* program = program_of(name)) program->freeze(name, frozen);
  return {.status = 204, .body = ""};
}

/// What is ended goes on first.
void FakeDocker::thaw(const std::string& name) {
  if (containers.at(name).status == "paused") (void)freeze(name, false);
}

HttpEnded FakeDocker::remove(const std::string& name) {
  if (containers.at(name).runs()) {
    thaw(name);
    if (FakeProgram* program = program_of(name)) program->end(name, Ending::Killed);
  }
  detach(name);
  containers.erase(name);
  return {.status = 204, .body = ""};
}

HttpEnded FakeDocker::of_swarm(const Call& call) {
  if (call.path[1] == "leave") {
    if (swarm_state == "inactive") return says(503, "This node is not part of a swarm");
    if (is_elsewhere()) {
      ++others_ended;
      end_other_swarm();
      return {.status = 200, .body = ""};
    }
    swarm_->members.erase(node_id);
    if (swarm_->is_over()) *swarm_ = FakeSwarm{.founded = swarm_->founded, .apart = swarm_->apart};
    swarm_state = "inactive";
    locks_ = stumbled_in_swarm = false;
    swarm_cluster.clear();
    node_id.clear();
    swarm_error.clear();
    return {.status = 200, .body = ""};
  }
  const Json body = Json::parse(call.body);
  if (swarm_state != "inactive") {
    if (!body.value("ForceNewCluster", false)) {
      return says(503, "This node is already part of a swarm. Use \"docker swarm leave\"");
    }
    if (swarm_state == "error") begin_swarm(false);
    strike_others_off();
    return {.status = 200, .body = Json(node_id).dump()};
  }
  const bool as_manager = call.path[1] == "init" || body.at("JoinToken") == swarm_->token();
  if (call.path[1] == "init") {
    ++swarm_->founded;
    swarm_->cluster = "swarm" + std::to_string(swarm_->founded);
  } else if (swarm_->cluster.empty() ||
             (!as_manager && body.at("JoinToken") != swarm_->token(false))) {
    return says(400, "rpc error: invalid join token");
  } else if (!swarm_->has_leader(node_)) {
    return says(503, "Timeout was reached before node joined.");
  }
  node_id = "node-" + node_ + (machine_ > 1 ? "-" + std::to_string(machine_) : "");
  swarm_->members[node_id] = {
      .name = node_, .address = body.at("AdvertiseAddr"), .manager = as_manager};
  swarm_state = "active";
  swarm_cluster = swarm_->cluster;
  return {.status = 200, .body = Json(node_id).dump()};
}

HttpEnded FakeDocker::of_network(const Call& call) {
  const bool listed = call.method == "GET" && call.path.size() == 1;
  const std::string what = call.path.size() > 1 ? call.path[1] : "";
  const auto bridge = [this](const std::string& name) {
    return Json{{"Name", name},
                {"Id", "bridge-" + name},
                {"Driver", "bridge"},
                {"IPAM", {{"Config", Json::array({{{"Subnet", bridges.at(name)}}})}}}};
  };
  if (listed) {
    JsonText list;
    list.list();
    for (const auto& one : bridges) list.raw({}, bridge(one.first).dump());
    if (swarm_state == "active") {
      for (const auto& one : swarm_->networks) {
        if (lists(one.first)) list.raw({}, network_json(one.first));
      }
    }
    return {.status = 200, .body = list.done()};
  }
  if (what == "create") {
    const Json body = Json::parse(call.body);
    if (!is_manager() || !is_led()) return says(503, "not a swarm manager");
    const std::string name = body.at("Name");
    if (swarm_->networks.contains(name)) return says(409, "network " + name + " already exists");
    ++swarm_->networks_made;
    swarm_->networks[name] = {.id = "net" + std::to_string(swarm_->networks_made),
                              .subnet = body.at("IPAM").at("Config").at(0).at("Subnet")};
    return {.status = 201, .body = "{}"};
  }
  const bool known = swarm_state == "active" && swarm_->networks.contains(what) && lists(what);
  if (bridges.contains(what)) {
    if (known) return says(400, "2 matches found based on name: network " + what + " is ambiguous");
    return {.status = 200, .body = bridge(what).dump()};
  }
  if (!known) return says(404, "network " + what + " not found");
  if (call.method == "GET") return {.status = 200, .body = network_json(what)};
  if (call.path.size() == 3 && call.path[2] == "disconnect") {
    stale_.erase(Json::parse(call.body).at("Container"));
    return {.status = 200, .body = ""};
  }
  return says(404, "page not found");
}

std::optional<agent::Answer> FakeDocker::answer(const agent::RunTool& tool) {
  if (tool.argv.size() < 3 || tool.argv[0] != "docker" || tool.argv[1] != "exec") {
    return std::nullopt;
  }
  const auto own = containers.find(tool.argv[2]);
  if (!runs_ || own == containers.end() || own->second.status != "running") {
    return agent::ToolEnded{.status = 1, .err = "Error: No such container: " + tool.argv[2]};
  }
  // sh -c "for url in http://10.78.0.112:7000/ ...; do ...": each that answers prints its name.
  std::string names;
  std::istringstream words(tool.argv.back());
  for (std::string url; words >> url;) {
    if (!url.starts_with("http://")) continue;
    const std::string asked = url.substr(7, url.rfind(':') - 7);
    for (const auto& [name, network] : swarm_->networks) {
      const auto there = network.addresses.find(asked);
      if (name != own->second.network || there == network.addresses.end()) continue;
      const std::string node = there->second.substr(0, there->second.find('/'));
      const bool silent = swarm_->silent.contains(node) || swarm_->silent.contains(node_);
      if (!silent && swarm_->joined(node, node_)) names += node + "\n";
    }
  }
  return agent::ToolEnded{.status = 0, .out = names};
}

void FakeDocker::start_engine(const std::string& config, bool disk_is_full) {
  const Json json = config.empty() ? Json::object() : Json::parse(config);
  storage_ = json.value("storage-driver", "overlay2");
  root_ = json.value("data-root", "/var/lib/docker");
  labels_ = json.value("labels", std::vector<std::string>{});
  // One that ran goes on with what it holds.
  if (!runs_) {
    held_ = std::exchange(leaked_, {});
    hangs = swarm_hangs = false;
    swarm_->silent.erase(node_);
    stumbled_in_swarm = false;
    if (swarm_->members.contains(node_id)) swarm_->members[node_id].lost = false;
    // It knows an image by its layers.
    std::erase_if(layers_, [this](const auto& one) {
      if (volume_.text(one.second)) return false;
      unflushed_.erase(one.first);
      in_pieces_.erase(one.first);
      return images.erase(one.first) > 0;
    });
  }
  if (!runs_) begin_swarm(disk_is_full);
  runs_ = true;
  const bool takes_part = swarm_state == "active" && swarm_->members.contains(node_id);
  if (takes_part) swarm_->members[node_id].up = true;
  for (auto& [name, container] : containers) container.comes_back = container.restart_always;
  start_again();
}

void FakeDocker::begin_swarm(bool disk_is_full) {
  if (swarm_error == kNoRoomForRaft) {
    swarm_state = "active";
    swarm_error.clear();
  }
  if (!is_manager()) return;
  if (locks_) {
    swarm_state = "locked";
  } else if (disk_is_full && !is_elsewhere()) {
    swarm_state = "error";
    swarm_error = kNoRoomForRaft;
  }
}

void FakeDocker::stop_engine() {
  for (auto& [name, container] : containers) {
    if (!container.runs()) continue;
    thaw(name);
    FakeProgram* program = program_of(name);
    finish(container, program == nullptr ? 0 : program->end(name, Ending::InOrder));
    detach(name);
  }
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].up = false;
  runs_ = false;
}

void FakeDocker::power_cut() {
  in_pieces_.merge(std::exchange(unflushed_, {}));
  kill_engine();
}

void FakeDocker::kill_engine() {
  for (auto& [name, container] : containers) {
    if (!container.runs()) continue;
    thaw(name);
    if (FakeProgram* program = program_of(name)) program->end(name, Ending::Killed);
    finish(container, kCutOff);
    detach(name);
  }
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].up = false;
  runs_ = false;
}

void FakeDocker::leave_addresses_held() {
  for (auto& [name, network] : swarm_->networks) {
    for (const auto& [address, owner] : network.addresses) {
      if (owner.starts_with(node_ + "/")) network.held[address] = node_id;
    }
  }
}

void FakeDocker::renew() {
  end_other_swarm();
  leave_addresses_held();
  power_cut();
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].gone = true;
  if (swarm_->is_over()) *swarm_ = FakeSwarm{.founded = swarm_->founded, .apart = swarm_->apart};
  FakeDocker fresh(*ours_, node_, address_, volume_);
  fresh.programs_ = programs_;
  fresh.machine_ = machine_ + 1;
  fresh.now_ = now_;
  std::destroy_at(this);
  std::construct_at(this, std::move(fresh));
}

std::optional<std::string> FakeDocker::starts(const agent::Effect& effect) {
  const auto* call = std::get_if<agent::CallDocker>(&effect);
  constexpr std::string_view kHead = "/containers/";
  constexpr std::string_view kTail = "/start";
  if (call == nullptr || call->method != "POST") return std::nullopt;
  if (!call->path.starts_with(kHead) || !call->path.ends_with(kTail)) return std::nullopt;
  return call->path.substr(kHead.size(), call->path.size() - kHead.size() - kTail.size());
}

void FakeDocker::lose_session() {
  if (runs_ && swarm_->members.contains(node_id)) swarm_->members[node_id].lost = true;
}

void FakeDocker::cut_start(const std::string& name) {
  const auto own = containers.find(name);
  if (own == containers.end() || own->second.runs()) return;
  if (publishes(own->second)) leaked_.insert(name);
}

bool FakeDocker::cut_removal(const agent::Effect& effect) {
  const auto* call = std::get_if<agent::CallDocker>(&effect);
  if (!runs_ || call == nullptr || call->method != "DELETE") return false;
  for (auto& [name, container] : containers) {
    if (!call->path.starts_with("/containers/" + name + "?")) continue;
    (void)stop(name, Ending::Killed);
    container.status = "dead";
    container.restart_always = false;
    return true;
  }
  return false;
}

void FakeDocker::leave_endpoint(const std::string& name) {
  const auto own = containers.find(name);
  const std::string network = own == containers.end() ? "" : own->second.network;
  if (network != "host" && network != "none") stale_.insert(name);
}

bool FakeDocker::publishes(const Container& container) {
  const Json body = Json::parse(container.body);
  return !body.at("HostConfig").value("PortBindings", Json::object()).empty();
}

void FakeDocker::found_other_swarm() {
  other_ = std::make_unique<FakeSwarm>(FakeSwarm{.cluster = "office"});
  swarm_ = other_.get();
  swarm_cluster = swarm_->cluster;
  node_id = "office-" + node_;
  swarm_->members[node_id] = {.name = node_, .address = address_};
  swarm_state = "active";
}

void FakeDocker::end_other_swarm() {
  if (!is_elsewhere()) return;
  swarm_ = ours_;
  other_.reset();
  swarm_state = "inactive";
  swarm_cluster.clear();
  node_id.clear();
}

void FakeDocker::unlock_swarm() {
  locks_ = false;
  if (swarm_state != "locked") return;
  swarm_state = "active";
  if (runs_ && swarm_->members.contains(node_id)) swarm_->members[node_id].up = true;
}

void FakeDocker::fail_start(const std::string& name, const std::string& words, int times,
                            bool leave_endpoint) {
  failures_[name] = {.words = words, .times = times, .leave_endpoint = leave_endpoint};
}

void FakeDocker::crash(const std::string& name, int exit_code) {
  thaw(name);
  if (FakeProgram* program = program_of(name)) program->end(name, Ending::Killed);
  Container& container = containers.at(name);
  finish(container, exit_code);
  detach(name);
  container.comes_back = container.restart_always;
}

void FakeDocker::finish(Container& container, int exit_code) {
  container.status = "exited";
  container.exit_code = exit_code;
  container.finished_at = time();
}

/// In a swarm's network only once it can be attached there.
void FakeDocker::start_again() {
  for (auto& [name, container] : containers) {
    if (!std::exchange(container.comes_back, false)) continue;
    if (start(name).status >= 400) container.comes_back = true;
  }
}

void FakeDocker::look_for_ends() {
  for (auto& [name, container] : containers) {
    FakeProgram* program = program_of(name);
    if (program == nullptr || container.status != "running") continue;
    if (const auto end = program->ended(name)) {
      say(container, end->log);
      finish(container, end->exit_code.value_or(0));
      detach(name);
      container.comes_back = container.restart_always;
    }
  }
}

void FakeDocker::detach(const std::string& name) {
  for (auto& [network, one] : swarm_->networks) {
    std::erase_if(one.addresses, [&](const auto& held) { return held.second == owner(name); });
  }
}

void FakeDocker::say(Container& container, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) container.log.push_back(time() + " " + line);
}

FakeProgram* FakeDocker::program_of(const std::string& name) const {
  for (const auto& [prefix, program] : programs_) {
    if (name.starts_with(prefix)) return program;
  }
  return nullptr;
}

std::string FakeDocker::time() const {
  std::string text = rfc3339(Utc(now_));
  text.pop_back();
  const std::string fraction = std::to_string(1000 + now_.count() % 1000).substr(1);
  return text + "." + fraction + "Z";
}

}  // namespace skep::fakes
