#include "tests/fakes/fake_docker.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "agent/clients/docker.h"
#include "common/check.h"
#include "common/strings.h"
#include "tests/fakes/fake_archives.h"
#include "tests/fakes/fake_server_tools.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

using agent::HttpResult;
using Json = nlohmann::json;

// The exit code that Docker records for a container that was running when the daemon died.
constexpr int kDaemonDiedExitCode = 255;
constexpr std::string_view kRaftNoSpaceError =
    "manager stopped: can't initialize raft node: irreparable WAL error: no space left on device";

/// Docker lists Docker Hub images without the registry prefix.
std::string familiar_name(const std::string& image) {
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
      std::ranges::count_if(members, [](const auto& entry) { return entry.second.manager; }));
}

bool FakeSwarm::remove_node(const std::string& id) {
  for (auto& [name, network] : networks) {
    std::erase_if(network.held, [&](const auto& entry) { return entry.second == id; });
  }
  return members.erase(id) > 0;
}

void FakeSwarm::update(const std::string& json) {
  const auto rotations = [](const std::string& text) {
    return Json::parse(text).value("CAConfig", Json::object()).value("ForceRotate", 0);
  };
  rotating_ca = rotating_ca || rotations(json) != rotations(settings);
  settings = json;
  ++version;
}

void FakeSwarm::renew_certificates() {
  const auto is_up = [](const auto& entry) { return entry.second.up; };
  if (!rotating_ca || !std::ranges::all_of(members, is_up)) return;
  rotating_ca = false;
  ++version;
}

bool FakeSwarm::is_abandoned() const {
  return std::ranges::none_of(
      members, [](const auto& entry) { return entry.second.manager && !entry.second.gone; });
}

bool FakeSwarm::has_leader(const std::string& node) const {
  const auto reachable = std::ranges::count_if(members, [&](const auto& entry) {
    return entry.second.up && entry.second.manager && can_reach(node, entry.second.name);
  });
  return static_cast<std::size_t>(reachable) * 2 > managers();
}

/// The other managers stay in the node list as workers that are down. They rejoin under new IDs.
void FakeDocker::force_new_cluster() {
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
  // A manager that the others had removed continues from its own copy of the state.
  members[node_id] = {.name = node_, .address = address_};
  swarm_->members = std::move(members);
}

bool FakeDocker::is_manager() const {
  const auto self = swarm_->members.find(node_id);
  // A manager that was dropped by --force-new-cluster still believes that it is one.
  return swarm_state == "active" && (self == swarm_->members.end() || self->second.manager);
}

/// A worker knows an overlay only while it has an attached container or a stale endpoint.
bool FakeDocker::knows_network(const std::string& network) const {
  return is_manager() || !stale_endpoints_.empty() ||
         std::ranges::any_of(containers, [&](const auto& entry) {
           return entry.second.network == network && entry.second.is_running();
         });
}

/// A node that was dropped by --force-new-cluster has no leader.
bool FakeDocker::has_leader() const {
  return swarm_->members.contains(node_id) && swarm_->has_leader(node_);
}

FakeDocker::FakeDocker(FakeSwarm& swarm, std::string node, std::string address, FakeVolume volume)
    : cluster_swarm_(&swarm),
      swarm_(&swarm),
      node_(std::move(node)),
      address_(std::move(address)),
      volume_(std::move(volume)) {}

bool FakeDocker::hangs_on(const std::string& path) const {
  if (!running_ || hangs || !swarm_hangs) return running_ && hangs;
  const auto has_prefix = [&path](const char* prefix) { return path.starts_with(prefix); };
  return has_prefix("/info") || has_prefix("/nodes") || has_prefix("/swarm") ||
         has_prefix("/networks") || path.ends_with("/start");
}

agent::EffectResult FakeDocker::handle(const agent::CallDocker& request) {
  if (hangs_on(request.path)) return Error{Code::TimedOut, "request timed out"};
  if (!running_) return Error{Code::Unavailable, "docker: no such socket"};
  now_ += Duration(1);
  apply_restart_policy();
  poll_exits();
  Call call{.method = request.method, .path = {}, .query = {}, .body = request.body};
  const std::string_view path = request.path;
  const std::size_t mark = path.find('?');
  call.path = split(path.substr(0, mark).substr(1), '/');
  if (mark != std::string::npos) {
    for (const std::string& pair : split(path.substr(mark + 1), '&')) {
      const std::size_t equals = pair.find('=');
      call.query[pair.substr(0, equals)] = unescaped(pair.substr(equals + 1));
    }
  }
  if (request.method == "GET") return get(call);
  changes.push_back(request.method + " " + request.path);
  if (call.path[0] != "images") return post(call);
  return request.body_file.empty() ? pull(call, request.registry_auth) : load(request.body_file);
}

HttpResult FakeDocker::get(const Call& call) {
  const std::string_view resource = call.path[0];
  if (resource == "_ping") return {.status = 200, .body = "OK"};
  if (resource == "info") return {.status = 200, .body = info()};
  if (resource == "containers") return handle_container(call);
  if (resource == "networks") return handle_network(call);
  if (resource == "images") {
    if (call.path.size() == 2) {
      JsonText list;
      list.list();
      for (const auto& name : images)
        list.object().list("RepoTags").text({}, familiar_name(name)).end().end();
      return {.status = 200, .body = list.done()};
    }
    std::string name = call.path[1];
    for (std::size_t i = 2; i + 1 < call.path.size(); ++i) name += "/" + call.path[i];
    return image(name);
  }
  if (!is_manager()) return error_response(503, "This node is not a swarm manager.");
  if (!has_leader()) return error_response(503, "rpc error: The swarm does not have a leader.");
  if (resource == "nodes" && call.path.size() == 1) return {.status = 200, .body = nodes()};
  if (resource == "nodes") {
    // The first reachable manager is the leader.
    const auto leader = std::ranges::find_if(swarm_->members, [this](const auto& entry) {
      return entry.second.up && entry.second.manager && swarm_->can_reach(node_, entry.second.name);
    });
    JsonText json;
    json.object().object("ManagerStatus").flag("Leader", leader->first == call.path[1]);
    return {.status = 200, .body = json.done()};
  }
  if (resource == "swarm") {
    swarm_->renew_certificates();
    JsonText json;
    json.object().text("ID", swarm_->cluster).raw("Spec", swarm_->settings);
    json.object("Version").raw("Index", std::to_string(swarm_->version)).end();
    json.flag("RootRotationInProgress", swarm_->rotating_ca).object("JoinTokens");
    json.text("Manager", swarm_->token()).text("Worker", swarm_->token(false));
    return {.status = 200, .body = json.done()};
  }
  return error_response(404, "page not found");
}

HttpResult FakeDocker::post(const Call& call) {
  const std::string_view resource = call.path[0];
  if (resource == "containers") return handle_container(call);
  if (resource == "swarm") return handle_swarm(call);
  if (resource == "networks") return handle_network(call);
  if (resource == "nodes") return handle_node(call);
  return error_response(404, "page not found");
}

HttpResult FakeDocker::handle_node(const Call& call) {
  if (!is_manager() || !has_leader()) return error_response(503, "not a swarm manager");
  const auto found = swarm_->members.find(call.path.at(1));
  if (found == swarm_->members.end()) return error_response(404, "no such node");
  FakeSwarm::Member& member = found->second;
  if (call.method == "DELETE") {
    if (member.manager)
      return error_response(400, "rpc error: it must be demoted to worker before removal");
    swarm_->remove_node(found->first);
    return {.status = 200, .body = ""};
  }
  if (call.query.at("version") != std::to_string(member.version)) {
    return error_response(500, "rpc error: update out of sequence");
  }
  ++member.version;
  member.manager = Json::parse(call.body).at("Role") == "manager";
  if (!member.manager && !has_leader()) ++swarm_->quorum_losses_by_demotion;
  return {.status = 200, .body = ""};
}

HttpResult FakeDocker::image(const std::string& name) const {
  if (!images.contains(name)) return error_response(404, "No such image: " + name);
  return {.status = 200, .body = JsonText().object().text("Id", "sha256:" + name).done()};
}

HttpResult FakeDocker::pull(const Call& call, const Secret& auth) {
  std::string name = call.query.at("fromImage");
  if (call.query.contains("tag")) name += ":" + call.query.at("tag");
  if (unpullable.contains(name))
    return error_response(500, "Get \"" + name + "\": connection refused");
  CHECK(!protocol::is_bundled_image(name), "a bundled image was pulled from Docker Hub");
  if (registry_auth[protocol::registry_of(name)] != auth)
    return error_response(500, "unauthorized: authentication required");
  return add_image(name);
}

HttpResult FakeDocker::load(const std::string& path) {
  const auto archive = volume_.text(path);
  return archive ? add_image(first_line(*archive)) : error_response(500, "unexpected EOF");
}

HttpResult FakeDocker::add_image(const std::string& name) {
  if (broken_halfway.contains(name)) {
    return {.status = 200,
            .body =
                "{\"status\":\"Pulling\"}\n{\"errorDetail\":{\"message\":\"unexpected EOF\"},"
                "\"error\":\"unexpected EOF\"}\n"};
  }
  images.insert(name);
  if (volume_.put && !layers_.contains(name)) {
    layers_[name] = std::string(agent::docker::kImageStores[1]) +
                    std::string(agent::docker::kLayers) + "/" + agent::docker::fingerprint(name) +
                    "/cache-id";
    volume_.put(layers_[name], name);
    unflushed_.insert(name);
  }
  return {.status = 200, .body = "{\"status\":\"Download complete\"}\n"};
}

HttpResult FakeDocker::handle_container(const Call& call) {
  if (call.path[1] == "create") return create(call);
  const std::string& name = call.path[1];
  const auto found = containers.find(name);
  if (found == containers.end()) return error_response(404, "No such container: " + name);
  Container& container = found->second;
  if (call.method == "DELETE") return remove(name);
  const std::string_view resource = call.path[2];
  if (resource == "json") return {.status = 200, .body = inspect(container)};
  if (container.status == "dead" && resource != "stop")
    return error_response(409, "container is dead or marked for removal");
  if (resource == "logs") {
    return {.status = 200, .body = log_tail(container, std::stoul(call.query.at("tail")))};
  }
  if (resource == "start") return start(name);
  if (resource == "stop") {
    return stop(name, call.query.at("t") == "0" ? StopMode::Immediate : StopMode::Graceful);
  }
  if (resource == "pause" || resource == "unpause") return freeze(name, resource == "pause");
  if (resource == "kill") {
    if (!container.is_running())
      return error_response(409, "Container " + name + " is not running");
    if (call.query.contains("signal")) return {.status = 204, .body = ""};
    return stop(name, StopMode::Killed);
  }
  return error_response(404, "page not found");
}

HttpResult FakeDocker::create(const Call& call) {
  const std::string name = call.query.at("name");
  if (containers.contains(name)) {
    return error_response(409, "Conflict. The container name \"/" + name + "\" is already in use");
  }
  const Json body = Json::parse(call.body);
  Container container{.id = node_ + "-" + std::to_string(++next_id_),
                      .image = body.at("Image"),
                      .labels = body.value("Labels", std::map<std::string, std::string>{}),
                      .body = call.body};
  if (!images.contains(container.image))
    return error_response(404, "No such image: " + container.image);
  if (corrupt_images_.contains(container.image)) {
    return error_response(500,
                          "stat /var/lib/docker/btrfs/subvolumes/1f: no such file or directory");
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

HttpResult FakeDocker::start(const std::string& name) {
  Container& container = containers.at(name);
  if (container.is_running()) return {.status = 304, .body = ""};
  const auto fail = [&](const std::string& message) {
    container.error = message;
    return error_response(500, message);
  };
  if (const auto failure = failures_.find(name);
      failure != failures_.end() && failure->second.times > 0) {
    --failure->second.times;
    if (failure->second.leave_endpoint) stale_endpoints_.insert(name);
    return fail(failure->second.message);
  }
  if (stale_endpoints_.contains(name)) {
    return fail("endpoint with name " + name + " already exists in network " + container.network);
  }
  if (port_is_taken && publishes_ports(container)) {
    return fail("driver failed programming external connectivity on endpoint " + name +
                ": failed to bind host port for " + address_ +
                ":3306:172.18.0.3:3306/tcp: address already in use");
  }
  if (blocked_ports_.contains(name)) {
    return fail("container " + container.id +
                ": endpoint join on GW Network failed: driver failed programming external "
                "connectivity on endpoint gateway: Bind for " +
                address_ + ":3306 failed: port is already allocated");
  }
  const bool on_overlay = container.network != "host" && container.network != "none";
  if (on_overlay && overlay.enabled()) {
    const std::string error = overlay.attach(name, container.address);
    if (!error.empty()) return fail(error);
  } else if (on_overlay) {
    const auto network = swarm_->networks.find(container.network);
    if (network == swarm_->networks.end() || swarm_state != "active") {
      return fail("network " + container.network + " not found");
    }
    if (!has_leader() || swarm_->members.at(node_id).session_lost) {
      return fail("Could not attach to network " + container.network +
                  ": context deadline exceeded");
    }
    if (wrong_address_.erase(name) > 0) {
      const std::string subnet = container.address.substr(0, container.address.rfind('.') + 1);
      container.address = subnet + std::to_string(150 + ++next_id_ % 100);
    }
    // Docker reports only a timeout. The address conflict appears in the managers' log.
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
  FakeProgram* program = find_program(name);
  if (program == nullptr) return;
  const auto started = program->start(name, container.command);
  append_log(container, started.log);
  if (started.exit_code) {
    finish(container, *started.exit_code);
    detach(name);
    container.restart_pending = container.restart_always;
    if (container.restart_pending) container.status = "restarting";
  }
}

HttpResult FakeDocker::stop(const std::string& name, StopMode mode) {
  Container& container = containers.at(name);
  container.restart_pending = false;
  if (!container.is_running()) return {.status = 304, .body = ""};
  FakeProgram* program = find_program(name);
  thaw(name);
  finish(container, program == nullptr ? 0 : program->stop(name, mode));
  detach(name);
  return {.status = 204, .body = ""};
}

HttpResult FakeDocker::freeze(const std::string& name, bool frozen) {
  Container& container = containers.at(name);
  if (container.status != (frozen ? "running" : "paused")) {
    return error_response(409, "Container " + name + " is " + container.status);
  }
  container.status = frozen ? "paused" : "running";
  if (FakeProgram* program = find_program(name)) program->freeze(name, frozen);
  return {.status = 204, .body = ""};
}

/// Docker unpauses a container before stopping it.
void FakeDocker::thaw(const std::string& name) {
  if (containers.at(name).status == "paused") (void)freeze(name, false);
}

HttpResult FakeDocker::remove(const std::string& name) {
  if (containers.at(name).is_running()) {
    thaw(name);
    if (FakeProgram* program = find_program(name)) program->stop(name, StopMode::Killed);
  }
  detach(name);
  containers.erase(name);
  return {.status = 204, .body = ""};
}

HttpResult FakeDocker::handle_swarm(const Call& call) {
  if (call.path[1] == "update") {
    if (!is_manager() || !has_leader()) return error_response(503, "The swarm has no leader.");
    if (call.query.at("version") != std::to_string(swarm_->version))
      return error_response(500, "rpc error: code = Unknown desc = update out of sequence");
    swarm_->update(call.body);
    return {.status = 200, .body = ""};
  }
  if (call.path[1] == "leave") {
    if (swarm_state == "inactive") return error_response(503, "This node is not part of a swarm");
    if (is_in_foreign_swarm()) {
      ++foreign_swarms_left;
      remove_foreign_swarm();
      return {.status = 200, .body = ""};
    }
    // A worker stays in the node list until a manager removes it.
    const auto self = swarm_->members.find(node_id);
    if (self != swarm_->members.end() && !self->second.manager) {
      self->second.up = false;
    } else {
      swarm_->members.erase(node_id);
    }
    if (swarm_->is_abandoned())
      *swarm_ =
          FakeSwarm{.times_created = swarm_->times_created, .partitioned = swarm_->partitioned};
    swarm_state = "inactive";
    autolock_ = stale_swarm_error = false;
    swarm_cluster.clear();
    node_id.clear();
    swarm_error.clear();
    return {.status = 200, .body = ""};
  }
  const Json body = Json::parse(call.body);
  if (swarm_state != "inactive") {
    if (!body.value("ForceNewCluster", false)) {
      return error_response(503,
                            "This node is already part of a swarm. Use \"docker swarm leave\"");
    }
    if (swarm_state == "error") start_swarm(false);
    force_new_cluster();
    return {.status = 200, .body = Json(node_id).dump()};
  }
  const bool as_manager = call.path[1] == "init" || body.at("JoinToken") == swarm_->token();
  if (call.path[1] == "init") {
    ++swarm_->times_created;
    swarm_->cluster = "swarm" + std::to_string(swarm_->times_created);
    swarm_->settings = body.value("Spec", Json::object()).dump();
  } else if (swarm_->cluster.empty() ||
             (!as_manager && body.at("JoinToken") != swarm_->token(false))) {
    return error_response(400, "rpc error: invalid join token");
  } else if (!swarm_->has_leader(node_)) {
    return error_response(503, "Timeout was reached before node joined.");
  }
  node_id = "node-" + node_ + (machine_ > 1 ? "-" + std::to_string(machine_) : "");
  swarm_->members[node_id] = {
      .name = node_, .address = body.at("AdvertiseAddr"), .manager = as_manager};
  swarm_state = "active";
  swarm_cluster = swarm_->cluster;
  return {.status = 200, .body = Json(node_id).dump()};
}

HttpResult FakeDocker::handle_network(const Call& call) {
  const bool listed = call.method == "GET" && call.path.size() == 1;
  const std::string resource = call.path.size() > 1 ? call.path[1] : "";
  const auto bridge = [this](const std::string& name) {
    return Json{{"Name", name},
                {"Id", "bridge-" + name},
                {"Driver", "bridge"},
                {"IPAM", {{"Config", Json::array({{{"Subnet", bridges.at(name)}}})}}}};
  };
  if (listed) {
    JsonText list;
    list.list();
    for (const auto& entry : bridges) list.raw({}, bridge(entry.first).dump());
    if (const std::string global = overlay.inspect(); !global.empty()) list.raw({}, global);
    if (swarm_state == "active") {
      for (const auto& entry : swarm_->networks) {
        if (knows_network(entry.first)) list.raw({}, network_json(entry.first));
      }
    }
    return {.status = 200, .body = list.done()};
  }
  if (overlay.enabled() && !bridges.contains(resource))
    return overlay.handle(call.method, resource, call.body);
  if (resource == "create") {
    const Json body = Json::parse(call.body);
    if (!is_manager() || !has_leader()) return error_response(503, "not a swarm manager");
    const std::string name = body.at("Name");
    if (swarm_->networks.contains(name))
      return error_response(409, "network " + name + " already exists");
    ++swarm_->networks_created;
    swarm_->networks[name] = {.id = "net" + std::to_string(swarm_->networks_created),
                              .subnet = body.at("IPAM").at("Config").at(0).at("Subnet")};
    return {.status = 201, .body = "{}"};
  }
  const bool known =
      swarm_state == "active" && swarm_->networks.contains(resource) && knows_network(resource);
  if (bridges.contains(resource)) {
    if (known)
      return error_response(400,
                            "2 matches found based on name: network " + resource + " is ambiguous");
    return {.status = 200, .body = bridge(resource).dump()};
  }
  if (!known) return error_response(404, "network " + resource + " not found");
  if (call.method == "GET") return {.status = 200, .body = network_json(resource)};
  if (call.path.size() == 3 && call.path[2] == "disconnect") {
    stale_endpoints_.erase(Json::parse(call.body).at("Container"));
    return {.status = 200, .body = ""};
  }
  return error_response(404, "page not found");
}

std::optional<agent::EffectResult> FakeDocker::handle(const agent::RunTool& tool) {
  if (auto result = run_server_tool(*this, volume_, tool)) return *result;
  if (tool.argv[0] == "sha256sum") {
    const auto text = volume_.text(tool.argv[1]);
    if (!text) return agent::ToolResult{.status = 1, .err = "No such file or directory"};
    return agent::ToolResult{.out = fake_sha256(*text) + "  " + tool.argv[1] + "\n"};
  }
  if (tool.argv.size() < 3 || tool.argv[0] != "docker" || tool.argv[1] != "exec") {
    return std::nullopt;
  }
  const auto own = containers.find(tool.argv[2]);
  if (!running_ || own == containers.end() || own->second.status != "running") {
    return agent::ToolResult{.status = 1, .err = "Error: No such container: " + tool.argv[2]};
  }
  // The command is sh -c "for url in http://...; do ...". Each reachable node prints its name.
  std::string names;
  std::istringstream message(tool.argv.back());
  for (std::string url; message >> url;) {
    if (!url.starts_with("http://")) continue;
    const std::string target = url.substr(7, url.rfind(':') - 7);
    const std::string peer = overlay.reach(own->first, target);
    if (!peer.empty() && swarm_->can_reach(peer, node_)) names += peer + "\n";
    for (const auto& [name, network] : swarm_->networks) {
      const auto present = network.addresses.find(target);
      if (name != own->second.network || present == network.addresses.end()) continue;
      const std::string node = present->second.substr(0, present->second.find('/'));
      const bool overlay_unreachable =
          swarm_->overlay_unreachable.contains(node) || swarm_->overlay_unreachable.contains(node_);
      if (!overlay_unreachable && swarm_->can_reach(node, node_)) names += node + "\n";
    }
  }
  return agent::ToolResult{.status = 0, .out = names};
}

void FakeDocker::start_daemon(const std::string& config, bool disk_is_full) {
  const Json json = config.empty() ? Json::object() : Json::parse(config);
  storage_ = json.value("storage-driver", "overlay2");
  root_ = json.value("data-root", "/var/lib/docker");
  labels_ = json.value("labels", std::vector<std::string>{});
  mirrors_ = json.value("registry-mirrors", std::vector<std::string>{});
  // Only a real restart clears these faults.
  if (!running_) {
    overlay.start(json.value("cluster-store", ""), node_, address_);
    if (overlay.enabled()) stale_endpoints_.clear();  // The store keeps its own.
    blocked_ports_ = std::exchange(leaked_ports_, {});
    hangs = swarm_hangs = false;
    swarm_->overlay_unreachable.erase(node_);
    stale_swarm_error = false;
    if (swarm_->members.contains(node_id)) swarm_->members[node_id].session_lost = false;
    // An image whose layer was removed disappears.
    std::erase_if(layers_, [this](const auto& entry) {
      if (volume_.text(entry.second)) return false;
      unflushed_.erase(entry.first);
      corrupt_images_.erase(entry.first);
      return images.erase(entry.first) > 0;
    });
  }
  if (!running_) start_swarm(disk_is_full);
  running_ = true;
  const bool takes_part = swarm_state == "active" && swarm_->members.contains(node_id);
  if (takes_part) swarm_->members[node_id].up = true;
  for (auto& [name, container] : containers) container.restart_pending = container.restart_always;
  apply_restart_policy();
}

void FakeDocker::reload_daemon(const std::string& config) {
  const Json json = Json::parse(config);
  labels_ = json.value("labels", labels_);
  mirrors_ = json.value("registry-mirrors", mirrors_);
}

void FakeDocker::start_swarm(bool disk_is_full) {
  if (swarm_error == kRaftNoSpaceError) {
    swarm_state = "active";
    swarm_error.clear();
  }
  if (!is_manager()) return;
  if (autolock_) {
    swarm_state = "locked";
  } else if (disk_is_full && !is_in_foreign_swarm()) {
    swarm_state = "error";
    swarm_error = kRaftNoSpaceError;
  }
}

void FakeDocker::stop_daemon() {
  overlay.stop();  // Consul stops together with the other containers.
  for (auto& [name, container] : containers) {
    if (!container.is_running()) continue;
    thaw(name);
    FakeProgram* program = find_program(name);
    finish(container, program == nullptr ? 0 : program->stop(name, StopMode::Graceful));
    detach(name);
  }
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].up = false;
  running_ = false;
}

void FakeDocker::power_cut() {
  corrupt_images_.merge(std::exchange(unflushed_, {}));
  kill_daemon();
}

void FakeDocker::kill_daemon() {
  overlay.stop();
  for (auto& [name, container] : containers) {
    if (!container.is_running()) continue;
    thaw(name);
    if (FakeProgram* program = find_program(name)) program->stop(name, StopMode::Killed);
    finish(container, kDaemonDiedExitCode);
    detach(name);
  }
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].up = false;
  running_ = false;
}

void FakeDocker::leave_addresses_held() {
  for (auto& [name, network] : swarm_->networks) {
    for (const auto& [address, owner] : network.addresses) {
      if (owner.starts_with(node_ + "/")) network.held[address] = node_id;
    }
  }
}

void FakeDocker::replace_machine() {
  remove_foreign_swarm();
  leave_addresses_held();
  power_cut();
  if (swarm_->members.contains(node_id)) swarm_->members[node_id].gone = true;
  if (swarm_->is_abandoned())
    *swarm_ = FakeSwarm{.times_created = swarm_->times_created, .partitioned = swarm_->partitioned};
  FakeDocker fresh(*cluster_swarm_, node_, address_, volume_);
  fresh.programs_ = programs_;
  fresh.overlay = overlay;
  fresh.machine_ = machine_ + 1;
  fresh.now_ = now_;
  std::destroy_at(this);
  std::construct_at(this, std::move(fresh));
}

std::optional<std::string> FakeDocker::started_container(const agent::Effect& effect) {
  const auto* call = std::get_if<agent::CallDocker>(&effect);
  constexpr std::string_view kHead = "/containers/";
  constexpr std::string_view kTail = "/start";
  if (call == nullptr || call->method != "POST") return std::nullopt;
  if (!call->path.starts_with(kHead) || !call->path.ends_with(kTail)) return std::nullopt;
  return call->path.substr(kHead.size(), call->path.size() - kHead.size() - kTail.size());
}

void FakeDocker::lose_session() {
  if (running_ && swarm_->members.contains(node_id)) swarm_->members[node_id].session_lost = true;
}

void FakeDocker::interrupt_start(const std::string& name) {
  const auto own = containers.find(name);
  if (own == containers.end() || own->second.is_running()) return;
  overlay.leak(own->second.address);
  if (publishes_ports(own->second)) leaked_ports_.insert(name);
}

bool FakeDocker::interrupt_removal(const agent::Effect& effect) {
  const auto* call = std::get_if<agent::CallDocker>(&effect);
  if (!running_ || call == nullptr || call->method != "DELETE") return false;
  for (auto& [name, container] : containers) {
    if (!call->path.starts_with("/containers/" + name + "?")) continue;
    (void)stop(name, StopMode::Killed);
    container.status = "dead";
    container.restart_always = false;
    return true;
  }
  return false;
}

void FakeDocker::leave_endpoint(const std::string& name) {
  const auto own = containers.find(name);
  const std::string network = own == containers.end() ? "" : own->second.network;
  if (network != "host" && network != "none") stale_endpoints_.insert(name);
}

bool FakeDocker::publishes_ports(const Container& container) {
  const Json body = Json::parse(container.body);
  return !body.at("HostConfig").value("PortBindings", Json::object()).empty();
}

void FakeDocker::create_foreign_swarm() {
  foreign_swarm_ = std::make_unique<FakeSwarm>(FakeSwarm{.cluster = "office"});
  swarm_ = foreign_swarm_.get();
  swarm_cluster = swarm_->cluster;
  node_id = "office-" + node_;
  swarm_->members[node_id] = {.name = node_, .address = address_};
  swarm_state = "active";
}

void FakeDocker::remove_foreign_swarm() {
  if (!is_in_foreign_swarm()) return;
  swarm_ = cluster_swarm_;
  foreign_swarm_.reset();
  swarm_state = "inactive";
  swarm_cluster.clear();
  node_id.clear();
}

void FakeDocker::unlock_swarm() {
  autolock_ = false;
  if (swarm_state != "locked") return;
  swarm_state = "active";
  if (running_ && swarm_->members.contains(node_id)) swarm_->members[node_id].up = true;
}

void FakeDocker::fail_start(const std::string& name, const std::string& message, int times,
                            bool leave_endpoint) {
  failures_[name] = {.message = message, .times = times, .leave_endpoint = leave_endpoint};
}

void FakeDocker::crash(const std::string& name, int exit_code) {
  thaw(name);
  if (FakeProgram* program = find_program(name)) program->stop(name, StopMode::Killed);
  Container& container = containers.at(name);
  finish(container, exit_code);
  detach(name);
  container.restart_pending = container.restart_always;
}

void FakeDocker::finish(Container& container, int exit_code) {
  container.status = "exited";
  container.exit_code = exit_code;
  container.finished_at = time();
}

/// Retries until the start succeeds, which on an overlay requires a working swarm.
void FakeDocker::apply_restart_policy() {
  for (auto& [name, container] : containers) {
    if (!std::exchange(container.restart_pending, false)) continue;
    if (start(name).status >= 400) container.restart_pending = true;
  }
}

void FakeDocker::poll_exits() {
  for (auto& [name, container] : containers) {
    FakeProgram* program = find_program(name);
    if (program == nullptr || container.status != "running") continue;
    if (const auto end = program->poll_exit(name)) {
      append_log(container, end->log);
      finish(container, end->exit_code.value_or(0));
      detach(name);
      container.restart_pending = container.restart_always;
    }
  }
}

void FakeDocker::detach(const std::string& name) {
  overlay.detach(name);
  for (auto& [network, entry] : swarm_->networks) {
    std::erase_if(entry.addresses, [&](const auto& held) { return held.second == owner(name); });
  }
}

void FakeDocker::append_log(Container& container, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) container.log.push_back(time() + " " + line);
}

FakeProgram* FakeDocker::find_program(const std::string& name) const {
  for (const auto& [prefix, program] : programs_) {
    if (name.starts_with(prefix)) return program;
  }
  return nullptr;
}

std::string FakeDocker::time() const {
  std::string text = format_rfc3339(Utc(now_));
  text.pop_back();
  const std::string fraction = std::to_string(1000 + now_.count() % 1000).substr(1);
  return text + "." + fraction + "Z";
}

}  // namespace skep::fakes
