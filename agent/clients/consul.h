// Requests to the local Consul, and parsers for the responses that several callers need.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/clients/json.h"
#include "agent/effects/effect.h"

namespace skep::agent::consul {

/// Where the agent calls the HTTP API. Any user could listen on port 8500 while Consul is down, and
/// so collect tokens. It is not under /run, because Docker starts Consul before the agent runs.
constexpr const char* kSocket = "/var/lib/skep/consul/api.sock";

/// Returns whether `name`, in lower case, is one of the services of Consul and Skep themselves.
bool is_cluster_service(std::string_view name);

/// `token` is empty for an anonymous request.
CallConsul get(const Secret& token, std::string path);
CallConsul put(const Secret& token, std::string path, std::string body = {});

/// Returns whether Consul rejected the request's token.
bool is_denied(const EffectResult& result);

/// Returns whether GET /v1/health/service/NAME lists an instance. Returns nullopt if the request
/// failed or the response is malformed.
std::optional<bool> has_instances(const EffectResult& result);

}  // namespace skep::agent::consul
