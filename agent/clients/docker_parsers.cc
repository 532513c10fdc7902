// The response parsers declared in docker.h.

#include <utility>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"

namespace skep::agent::docker {
namespace {

// The length of "2026-11-24T02:23:21Z".
constexpr std::size_t kMinTimestampLength = 20;
constexpr std::string_view kNever = "0001-01-01T00:00:00Z";

Error not_json(std::string_view what) {
  return {Code::Corrupt, std::string(what) + ": the response is not valid JSON"};
}

std::string timestamp_or_empty(const JsonView& json) {
  std::string found = json.text();
  return found == kNever ? "" : found;
}

Network parse_network(const JsonView& json) {
  Network network{.id = json["Id"].text(),
                  .name = json["Name"].text(),
                  .driver = json["Driver"].text(),
                  .attachable = json["Attachable"].flag().value_or(false)};
  network.global = json["Scope"].text() == "global";
  network.config = json["Labels"][kConfigLabel].text();
  const auto config = json["IPAM"]["Config"].elements();
  if (!config.empty()) network.subnet = config.front()["Subnet"].text();
  for (const auto& [id, endpoint] : json["Containers"].members()) {
    network.endpoints.push_back(endpoint["Name"].text());
  }
  return network;
}

/// After swarm has failed and recovered by itself, Docker keeps reporting "error" with an empty
/// message although the node works (20.10.24, after a full disk). That counts as "active".
std::string effective_swarm_state(const JsonView& swarm) {
  std::string state = swarm["LocalNodeState"].text();
  const bool stale_error = state == "error" && swarm["Error"].text().empty() &&
                           !swarm["NodeID"].text().empty() && !swarm["NodeAddr"].text().empty();
  return stale_error ? "active" : state;
}

/// Without a TTY, each frame has an 8-byte header whose last four bytes are the payload's length
/// (Docker API, "Stream format").
std::string strip_frame_headers(std::string_view body) {
  std::string plain;
  plain.reserve(body.size());
  while (!body.empty()) {
    const bool framed = body.size() >= 8 && static_cast<unsigned char>(body[0]) <= 2 &&
                        body[1] == 0 && body[2] == 0 && body[3] == 0;
    if (!framed) return plain.append(body);
    std::size_t length = 0;
    for (std::size_t i = 4; i < 8; ++i) length = length << 8U | static_cast<unsigned char>(body[i]);
    body.remove_prefix(8);
    plain.append(body.substr(0, length));
    body.remove_prefix(std::min(length, body.size()));
  }
  return plain;
}

}  // namespace

Result<std::optional<Container>> read_container(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body) return Error(body.error()).within("inspect container");
  if (!*body) return std::optional<Container>{};
  const JsonDocument document(**body);
  if (!document.is_json()) return not_json("inspect container");
  const JsonView json = document.root();
  const JsonView state = json["State"];
  const JsonView config = json["Config"];
  Container container{.id = json["Id"].text(),
                      .image = config["Image"].text(),
                      .status = state["Status"].text(),
                      .pid = static_cast<std::int64_t>(state["Pid"].number().value_or(0)),
                      .exit_code = static_cast<int>(state["ExitCode"].number().value_or(0)),
                      .error = state["Error"].text(),
                      .started_at = timestamp_or_empty(state["StartedAt"]),
                      .finished_at = timestamp_or_empty(state["FinishedAt"])};
  if (container.status.empty())
    return Error{Code::Corrupt, "inspect container: the response has no State.Status"};
  for (const auto& [key, label] : config["Labels"].members()) {
    if (label.is_text()) container.labels.emplace(key, label.text());
  }
  for (const auto& [name, network] : json["NetworkSettings"]["Networks"].members()) {
    std::string address = network["IPAddress"].text();
    if (address.empty()) address = network["IPAMConfig"]["IPv4Address"].text();
    if (!address.empty()) container.addresses.emplace(name, std::move(address));
  }
  return std::optional(std::move(container));
}

Result<Info> read_info(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body) return Error(body.error()).within("docker info");
  const JsonDocument document(body->value_or(""));
  if (!document.is_json()) return not_json("docker info");
  const JsonView json = document.root();
  const JsonView swarm = json["Swarm"];
  Info info{.version = json["ServerVersion"].text(),
            .storage = json["Driver"].text(),
            .root = json["DockerRootDir"].text(),
            .system_time = json["SystemTime"].text(),
            .swarm_state = effective_swarm_state(swarm),
            .swarm_error = swarm["Error"].text(),
            .swarm_node = swarm["NodeID"].text(),
            .swarm_address = swarm["NodeAddr"].text(),
            .swarm_cluster = swarm["Cluster"]["ID"].text(),
            .swarm_manager = swarm["ControlAvailable"].flag().value_or(false)};
  for (const JsonView& manager : swarm["RemoteManagers"].elements()) {
    info.swarm_managers.push_back(manager["Addr"].text());
  }
  for (const JsonView& label : json["Labels"].elements()) {
    if (label.is_text()) info.labels.push_back(label.text());
  }
  for (const JsonView& mirror : json["RegistryConfig"]["Mirrors"].elements())
    info.mirrors.push_back(mirror.text());
  info.cluster_store = json["ClusterStore"].text();
  return info;
}

Result<std::optional<Network>> read_network(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body) return Error(body.error()).within("inspect network");
  if (!*body) return std::optional<Network>{};
  const JsonDocument document(**body);
  if (!document.is_json()) return not_json("inspect network");
  return std::optional(parse_network(document.root()));
}

Result<std::vector<Network>> read_networks(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body) return Error(body.error()).within("list networks");
  const JsonDocument document(body->value_or(""));
  if (!document.root().is_array())
    return Error{Code::Corrupt, "list networks: the response is not a JSON array"};
  std::vector<Network> networks;
  for (const JsonView& entry : document.root().elements()) networks.push_back(parse_network(entry));
  return networks;
}

Result<std::vector<std::string>> read_log(const EffectResult& result, std::string_view since) {
  // Docker responds with 409 for a partly removed container.
  const auto* http = result ? std::get_if<HttpResult>(&*result) : nullptr;
  if (http != nullptr && http->status == 409) return std::vector<std::string>{};
  auto body = http_body(result);
  if (!body) return std::move(body).error().within("read container log");
  const std::string plain = strip_frame_headers(body->value_or(""));
  if (since.ends_with('Z')) since.remove_suffix(1);
  std::vector<std::string> lines;
  std::string_view first;  // The timestamp of lines[0].
  bool older = false;
  for (std::size_t at = 0; at < plain.size();) {
    const std::size_t end = std::min(plain.find('\n', at), plain.size());
    std::string_view line = std::string_view(plain).substr(at, end - at);
    at = end + 1;
    const std::size_t space = line.find(' ');
    if (line.size() > kMinTimestampLength && line[10] == 'T' && space != std::string_view::npos) {
      // Timestamps compare as text: without its "Z", a shorter fraction sorts first.
      const std::string_view time = line.substr(0, space);
      const bool was_older = std::exchange(older, time < since);
      // If the clock was set back during this run, lines with older timestamps still belong to it.
      // If it was set back before this run, the lines collected so far do not.
      if (older && lines.empty()) continue;
      if (was_older && !older && time < first) lines.clear();
      if (lines.empty()) first = time;
      line.remove_prefix(space + 1);
    }
    if (!line.empty()) lines.emplace_back(line);
  }
  return lines;
}

}  // namespace skep::agent::docker
