#include "tests/fakes/fake_cluster_store.h"

#include <fmt/format.h>

#include <vector>

#include "agent/clients/json.h"
#include "common/base64.h"
#include "common/ipv4.h"
#include "common/strings.h"
#include "tests/fakes/json_text.h"

namespace skep::fakes {
namespace {

using StoredNetwork = FakeClusterStore::Network;

std::string encode_allocations(const StoredNetwork& network) {
  const Subnet subnet = *parse_cidr(network.subnet);
  std::vector<std::uint32_t> blocks(subnet.size() / 32);
  for (const std::string& address : network.allocated) {
    const std::uint32_t offset = *parse_ipv4(address) - subnet.first();
    blocks.at(offset / 32) |= 0x80000000U >> offset % 32;
  }
  std::string bytes;
  const auto put = [&](std::uint64_t number, int size) {
    while (size-- > 0) bytes += static_cast<char>(number >> (8 * size) & 0xFFU);
  };
  put(subnet.size(), 8);
  put(subnet.size() - network.allocated.size(), 8);
  for (const std::uint32_t block : blocks) {
    put(block, 4);
    put(1, 8);
  }
  return JsonText().object().text("sequence", encode_base64(bytes)).done();
}

std::set<std::string> decode_allocations(const std::string& bytes, std::uint32_t address) {
  std::size_t at = 16;
  const auto take = [&](int size) {
    std::uint64_t number = 0;
    while (size-- > 0) number = number << 8U | static_cast<unsigned char>(bytes.at(at++));
    return number;
  };
  std::set<std::string> allocated;
  while (at < bytes.size()) {
    const std::uint64_t block = take(4);
    const std::uint64_t bits = 32 * take(8);
    for (std::uint64_t bit = 0; bit < bits; ++bit, ++address) {
      if ((block & 0x80000000U >> bit % 32) != 0) allocated.insert(format_ipv4(address));
    }
  }
  return allocated;
}

std::string list_store_records(const FakeClusterStore& store) {
  JsonText json;
  json.list();
  const auto add = [&](const std::string& key, const std::string& value, int index = 1) {
    json.object().text("Key", "docker/" + key).text("Value", encode_base64(value));
    json.raw("ModifyIndex", std::to_string(index)).end();
  };
  for (const std::string& host : store.engines) add("nodes/" + host + ":2376", host + ":2376");
  add("network/v1.0/network/", "");
  if (!store.network) return json.done();
  const StoredNetwork& network = *store.network;
  add("network/v1.0/network/" + network.id + "/",
      JsonText().object().text("id", network.id).text("name", network.name).done());
  add("network/v1.0/ipam/default/data/GlobalDefault/" + network.subnet + "/",
      encode_allocations(network), network.version);
  for (const auto& [id, endpoint] : network.endpoints) {
    std::string mac = "02:42";
    for (const auto& byte : split(endpoint.address, '.'))
      mac += fmt::format(":{:02x}", std::stoi(byte));
    JsonText value;
    value.object().text("id", id).text("name", endpoint.name).text("locator", endpoint.host);
    value.object("ep_iface").text("addr", endpoint.address + "/24").text("mac", mac);
    add("network/v1.0/endpoint/" + network.id + "/" + id + "/", value.done());
  }
  return json.done();
}

}  // namespace

std::string FakeClusterStore::Tunnel::host_of(const std::string& address) const {
  const auto mac = macs.find(address);
  return mac != macs.end() && hosts.contains(mac->second) ? hosts.at(mac->second) : "";
}

std::optional<agent::HttpResult> FakeClusterStore::handle(const agent::CallConsul& call) {
  if (call.path.starts_with("/v1/kv/docker/?recurse"))
    return agent::HttpResult{200, list_store_records(*this)};
  if (call.method != "PUT" || !call.path.starts_with("/v1/kv/docker/network/")) return std::nullopt;
  const agent::HttpResult conflict{200, "false"};
  if (!network) return conflict;
  const agent::JsonDocument value(call.body);
  if (contains(call.path, "/endpoint/")) {
    const auto endpoint = network->endpoints.find(value.root()["id"].text());
    if (endpoint == network->endpoints.end()) return conflict;
    endpoint->second.name = value.root()["name"].text();
  } else if (contains(call.path, "/ipam/")) {
    if (!call.path.ends_with("?cas=" + std::to_string(network->version))) return conflict;
    network->allocated = decode_allocations(*decode_base64(value.root()["sequence"].text()),
                                            parse_cidr(network->subnet)->first());
    ++network->version;
  }
  return agent::HttpResult{200, "true"};
}

bool FakeClusterStore::remove_endpoint(const std::string& name) {
  if (!network) return false;
  const auto found = std::ranges::find_if(
      network->endpoints, [&](const auto& entry) { return entry.second.name == name; });
  if (found == network->endpoints.end()) return false;
  network->allocated.erase(found->second.address);
  ++network->version;
  network->endpoints.erase(found);
  return true;
}

}  // namespace skep::fakes
