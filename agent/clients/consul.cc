#include "agent/clients/consul.h"

#include <algorithm>
#include <utility>

#include "agent/clients/json.h"
#include "agent/effects/results.h"

namespace skep::agent::consul {

bool is_cluster_service(std::string_view name) {
  return name == "consul" || name == "galera" || name == "mariadb";
}

CallConsul get(const Secret& token, std::string path) {
  return {.method = "GET", .path = std::move(path), .token = token};
}

CallConsul put(const Secret& token, std::string path, std::string body) {
  return {.method = "PUT", .path = std::move(path), .body = std::move(body), .token = token};
}

bool is_denied(const EffectResult& result) {
  const auto* http = result ? std::get_if<HttpResult>(&*result) : nullptr;
  return http != nullptr && http->status == 403;
}

std::optional<bool> has_instances(const EffectResult& result) {
  const JsonDocument document = parse_json_body(result);
  const auto instances = document.root().elements();
  if (!document.root().is_array() || !std::ranges::all_of(instances, &JsonView::is_object))
    return std::nullopt;
  return !instances.empty();
}

}  // namespace skep::agent::consul
