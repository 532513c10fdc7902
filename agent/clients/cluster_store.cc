#include "agent/clients/cluster_store.h"

#include <utility>

#include "agent/clients/consul.h"
#include "agent/effects/results.h"
#include "common/base64.h"

namespace skep::agent::cluster_store {
namespace {

/// Short, because no other reconciler runs meanwhile.
constexpr Duration kReadTimeout{2'000};

std::string network_key(const std::string& suffix) {
  return "docker/network/v1.0/" + suffix;
}

/// Skips the empty keys that Docker creates as directories.
std::vector<Record> records_under(const std::vector<JsonView>& entries, const std::string& prefix) {
  std::vector<Record> records;
  for (const JsonView& entry : entries) {
    std::string key = entry["Key"].text();
    if (!key.starts_with(prefix)) continue;
    std::string value = decode_base64(entry["Value"].text()).value_or("");
    if (value.empty()) continue;
    const std::int64_t index = entry["ModifyIndex"].number().value_or(0);
    records.push_back({std::move(key), std::move(value), index});
  }
  return records;
}

Endpoint parse_endpoint(const Record& record) {
  const JsonDocument document(record.value);
  const JsonView json = document.root();
  const std::string cidr = json["ep_iface"]["addr"].text();
  return {.id = json["id"].text(),
          .name = json["name"].text(),
          .address = cidr.substr(0, cidr.find('/')),
          .mac = json["ep_iface"]["mac"].text(),
          .host = json["locator"].text(),
          .record = record};
}

}  // namespace

CallConsul get_records(const Secret& token, Consistency consistency) {
  CallConsul call = consul::get(token, "/v1/kv/docker/?recurse");
  // Docker's own reads are consistent ones, which a new leader rejects for its first seconds.
  call.path += consistency == Consistency::Stale ? "&stale" : "&consistent";
  call.timeout = kReadTimeout;
  return call;
}

Result<Snapshot> read_snapshot(const EffectResult& result, const protocol::NetworkSpec& network) {
  ASSIGN_OR_RETURN(const auto body, http_body(result));
  const JsonDocument document(body.value_or("[]"));
  if (!document.root().is_array()) return Error{Code::Corrupt, "the response is not a JSON array"};
  const std::vector<JsonView> entries = document.root().elements();

  Snapshot snapshot;
  for (const Record& engine : records_under(entries, "docker/nodes/"))
    snapshot.engines.push_back(engine.value.substr(0, engine.value.find(':')));
  for (const Record& record : records_under(entries, network_key("network/"))) {
    const JsonDocument json(record.value);
    if (json.root()["name"].text() == network.name) snapshot.network_id = json.root()["id"].text();
  }
  if (snapshot.network_id.empty()) return snapshot;
  const std::string endpoints = network_key("endpoint/" + snapshot.network_id + "/");
  for (const Record& record : records_under(entries, endpoints)) {
    Endpoint endpoint = parse_endpoint(record);
    if (!endpoint.name.empty()) snapshot.endpoints.push_back(std::move(endpoint));
  }
  const std::string bitmap = network_key("ipam/default/data/GlobalDefault/" + network.subnet + "/");
  for (Record& record : records_under(entries, bitmap)) snapshot.allocations = std::move(record);
  return snapshot;
}

CallConsul replace_record(const Secret& token, const Record& record, std::string value) {
  return consul::put(token, "/v1/kv/" + record.key + "?cas=" + std::to_string(record.index),
                     std::move(value));
}

CallConsul reset_endpoint_count(const Secret& token, const std::string& network_id) {
  return consul::put(token, "/v1/kv/" + network_key("endpoint_count/" + network_id + "/"),
                     R"({"Count":0})");
}

}  // namespace skep::agent::cluster_store
