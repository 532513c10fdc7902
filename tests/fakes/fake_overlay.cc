#include "tests/fakes/fake_overlay.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/check.h"
#include "common/strings.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {

void FakeOverlay::connect(FakeClusterStore& store, std::function<bool()> has_leader) {
  store_ = &store;
  has_leader_ = std::move(has_leader);
}

void FakeOverlay::start(std::string url, std::string node, std::string host) {
  url_ = std::move(url);
  node_ = std::move(node);
  host_ = std::move(host);
  if (enabled()) store_->engines.insert(host_);
}

void FakeOverlay::stop() {
  if (!enabled()) return;
  store_->engines.erase(host_);
  store_->tunnels.erase(host_);
  url_.clear();
}

FakeClusterStore::Network* FakeOverlay::network() const {
  return enabled() && store_->network && has_leader_() ? &*store_->network : nullptr;
}

std::string FakeOverlay::attach(const std::string& container, const std::string& address) {
  FakeClusterStore::Network* overlay = network();
  if (overlay == nullptr) return "network not found";
  for (const auto& [id, endpoint] : overlay->endpoints) {
    if (endpoint.name == container)
      return "endpoint with name " + container + " already exists in network " + overlay->name;
  }
  if (!overlay->allocated.insert(address).second) return "Address already in use";
  ++overlay->version;
  overlay->endpoints[std::to_string(++store_->endpoints_created)] = {container, address, host_};
  store_->tunnels[host_].node = node_;
  store_->tunnels[host_].containers[container] = address;
  return "";
}

void FakeOverlay::detach(const std::string& container) {
  if (!enabled()) return;
  const auto tunnel = store_->tunnels.find(host_);
  if (tunnel == store_->tunnels.end() || !tunnel->second.containers.contains(container)) return;
  const std::string address = tunnel->second.containers.extract(container).mapped();
  if (tunnel->second.containers.empty()) store_->tunnels.erase(tunnel);
  if (network() == nullptr) return;
  std::string name;
  for (const auto& [id, endpoint] : network()->endpoints) {
    if (endpoint.host == host_ && endpoint.address == address) name = endpoint.name;
  }
  store_->remove_endpoint(name);
}

void FakeOverlay::leak(const std::string& address) {
  if (store_ == nullptr || !store_->network || address.empty()) return;
  store_->network->allocated.insert(address);
  ++store_->network->version;
}

std::string FakeOverlay::reach(const std::string& container, const std::string& address) const {
  if (!enabled() || !store_->tunnels.contains(host_)) return "";
  const FakeClusterStore::Tunnel& own = store_->tunnels.at(host_);
  const auto other = store_->tunnels.find(own.host_of(address));
  if (other == store_->tunnels.end()) return "";
  if (other->second.host_of(own.containers.at(container)) != host_) return "";
  const auto answers = [&](const auto& entry) { return entry.second == address; };
  return std::ranges::any_of(other->second.containers, answers) ? other->second.node : "";
}

std::string FakeOverlay::inspect() const {
  const FakeClusterStore::Network* overlay = network();
  if (overlay == nullptr) return "";
  JsonText json;
  json.object().text("Name", overlay->name).text("Id", overlay->id).text("Scope", "global");
  json.text("Driver", "overlay").flag("Attachable", true).raw("Labels", overlay->labels);
  json.object("IPAM").list("Config").object().text("Subnet", overlay->subnet).end().end().end();
  json.object("Containers");
  for (const auto& [id, endpoint] : overlay->endpoints)
    json.object("ep-" + id).text("Name", endpoint.name).end();
  return json.done();
}

agent::HttpResult FakeOverlay::handle(std::string_view method, const std::string& resource,
                                      const std::string& body) {
  if (resource == "create") {
    if (!has_leader_()) return {500, "Unexpected response code: 500"};
    if (store_->network) return {409, "network already exists"};
    const auto json = nlohmann::json::parse(body);
    store_->network = {.id = "global" + std::to_string(++store_->networks_created),
                       .name = json.at("Name"),
                       .subnet = json.at("IPAM").at("Config").at(0).at("Subnet"),
                       .labels = json.at("Labels").dump()};
    return {201, "{}"};
  }
  const FakeClusterStore::Network* overlay = network();
  if (overlay == nullptr || (resource != overlay->name && resource != overlay->id))
    return {404, "network " + resource + " not found"};
  if (method == "GET") return {200, inspect()};
  if (method == "DELETE") {
    if (!overlay->endpoints.empty()) return {403, "network has active endpoints"};
    store_->network.reset();
    return {204, ""};
  }
  const std::string name = nlohmann::json::parse(body).at("Container");
  for (const auto& [id, endpoint] : overlay->endpoints) {
    if (endpoint.name != name || !store_->tunnels.contains(endpoint.host)) continue;
    for (const auto& [container, address] : store_->tunnels.at(endpoint.host).containers)
      CHECK(address != endpoint.address, "the endpoint of a running container was removed");
  }
  if (!store_->remove_endpoint(name)) return {500, "endpoint " + name + " not found"};
  return {200, ""};
}

std::optional<agent::EffectResult> FakeOverlay::handle(const agent::Effect& effect) {
  const bool exists = enabled() && store_->network && store_->tunnels.contains(host_);
  const auto* directory = std::get_if<agent::ListDirectory>(&effect);
  if (exists && directory != nullptr && directory->path == "/var/run/docker/netns")
    return agent::DirectoryListing{std::vector{"1-" + store_->network->id}};
  const auto* tool = std::get_if<agent::RunTool>(&effect);
  if (tool == nullptr || tool->argv[0] != "nsenter") return std::nullopt;
  if (!exists) return agent::ToolResult{.status = 1, .err = "nsenter: No such file or directory"};
  const bool neighbors = tool->argv.at(2) == "ip";
  auto& table = neighbors ? store_->tunnels[host_].macs : store_->tunnels[host_].hosts;
  for (const std::string& line : split_lines(tool->input)) {
    const auto fields = split_fields(line);
    table[fields.at(2)] = fields.at(4);
  }
  agent::ToolResult result;
  for (const auto& [key, value] : table) {
    result.out += neighbors ? key + " lladdr " + value + " PERMANENT \n"
                            : key + " dst " + value + " link-netnsid 0 self permanent\n";
  }
  return result;
}

}  // namespace skep::fakes
