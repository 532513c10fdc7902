// The response bodies of FakeDocker, in the formats of the Docker API.

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "tests/fakes/fake_docker.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

/// Appends a log frame: the stream number, three zero bytes, the length and the line.
void frame(const std::string& line, std::string& out) {
  const std::size_t size = line.size() + 1;
  const auto byte = [size](int shift) { return static_cast<char>(size >> shift & 0xFFU); };
  out += {'\x02', '\0', '\0', '\0', byte(24), byte(16), byte(8), byte(0)};
  out += line;
  out += '\n';
}

}  // namespace

agent::HttpResult FakeDocker::error_response(int status, const std::string& message) {
  return {.status = status, .body = JsonText().object().text("message", message).done()};
}

std::string FakeDocker::info() const {
  JsonText json;
  json.object().text("ServerVersion", "20.10.24").text("Driver", storage_);
  json.text("ClusterStore", overlay.url());
  json.text("DockerRootDir", root_).text("SystemTime", time()).list("Labels");
  for (const auto& label : labels_) json.text({}, label);
  json.end().object("RegistryConfig").list("Mirrors");
  for (const auto& mirror : mirrors_) json.text({}, mirror + "/");
  json.end().end().object("Swarm");
  const bool stale_error = stale_swarm_error && swarm_state == "active";
  const bool manages = is_manager();
  const bool led = manages && has_leader();
  json.text("LocalNodeState", stale_error ? "error" : swarm_state)
      .text("NodeID", swarm_state == "error" ? "" : node_id)
      .text("NodeAddr", swarm_state == "inactive" ? "" : address_)
      .flag("ControlAvailable", manages)
      .text("Error",
            manages && !led ? "rpc error: The swarm does not have a leader." : swarm_error);
  if (led) json.object("Cluster").text("ID", swarm_cluster).end();
  if (swarm_state == "inactive" || swarm_state == "error") return json.done();
  json.list("RemoteManagers");
  for (const auto& [id, member] : swarm_->members) {
    if (member.manager) json.object().text("Addr", member.address + ":2377").end();
  }
  return json.done();
}

std::string FakeDocker::nodes() const {
  JsonText json;
  json.list();
  for (const auto& [id, member] : swarm_->members) {
    const bool reachable = member.up && swarm_->can_reach(node_, member.name);
    json.object().text("ID", id);
    json.object("Version").raw("Index", std::to_string(member.version)).end();
    json.object("Spec").text("Role", member.manager ? "manager" : "worker").end();
    json.object("Description").text("Hostname", member.name).end();
    json.object("Status").text("State", reachable && !member.session_lost ? "ready" : "down");
    json.text("Addr", member.address).end();
    if (member.manager || member.listed) {
      json.object("ManagerStatus").text("Reachability", reachable ? "reachable" : "unreachable");
      json.text("Addr", member.address + ":2377").end();
    }
    json.end();
  }
  return json.done();
}

std::string FakeDocker::inspect(const Container& container) const {
  const bool running = container.is_running();
  JsonText json;
  json.object().text("Id", container.id);
  json.object("State")
      .text("Status", container.status)
      .flag("Running", running)
      .raw("ExitCode", std::to_string(container.exit_code))
      .text("Error", container.error)
      .text("StartedAt", container.started_at)
      .text("FinishedAt", container.finished_at)
      .end();
  json.object("Config").text("Image", container.image).object("Labels");
  for (const auto& [name, value] : container.labels) json.text(name, value);
  json.end().end().object("NetworkSettings").object("Networks");
  if (container.network.empty()) return json.done();
  json.object(container.network).text("IPAddress", running ? container.address : "");
  return json.object("IPAMConfig").text("IPv4Address", container.address).done();
}

std::string FakeDocker::network_json(const std::string& name) const {
  const FakeSwarm::Network& network = swarm_->networks.at(name);
  JsonText json;
  json.object().text("Name", name).text("Id", network.id);
  json.text("Driver", "overlay").flag("Attachable", true);
  json.object("IPAM").list("Config").object().text("Subnet", network.subnet).end().end().end();
  json.object("Containers");
  const std::string own = node_ + "/";
  for (const auto& [address, held] : network.addresses) {
    if (!held.starts_with(own)) continue;
    json.object("c-" + address).text("Name", held.substr(own.size())).end();
  }
  for (const auto& left : stale_endpoints_) json.object("ep-" + left).text("Name", left).end();
  return json.done();
}

std::string FakeDocker::log_tail(const Container& container, std::size_t lines) const {
  std::string body;
  const std::size_t shown = std::min(lines, container.log.size());
  for (const std::string& line : std::span(container.log).last(shown)) frame(line, body);
  return body;
}

}  // namespace skep::fakes
