// Helpers that extract typed values from an EffectResult and turn failures into errors.

#pragma once

#include <string>
#include <string_view>

#include "agent/effects/effect.h"

namespace skep::agent {

/// Returns the result as a T, or the effect's error. Fails with Code::Internal if the result has
/// another type, which means that the caller has mixed up its probes.
template <typename T>
Result<T> as(const EffectResult& result) {
  if (!result) return result.error();
  if (const T* found = std::get_if<T>(&*result)) return *found;
  return Error{Code::Internal, "unexpected result type"};
}

/// Returns the stdout of a RunTool. A nonzero exit status gives Code::Unavailable, with the status
/// and the end of the output in the message.
Result<std::string> tool_output(const EffectResult& result);

/// Returns the contents read by a ReadFile, or nullopt if the file does not exist.
Result<std::optional<std::string>> file_text(const EffectResult& result);

/// Returns the last 400 bytes of a Docker error body, without any {"message":"..."} wrapper.
std::string docker_error_message(std::string_view body);

/// Returns the body of a 2xx response as a view into `result`, or nullopt for 404. Any other status
/// gives Code::Unavailable.
Result<std::optional<std::string_view>> http_body(const EffectResult& result);
Result<std::optional<std::string_view>> http_body(EffectResult&& result) = delete;

/// Returns whether `result` is an HTTP error other than 404 whose body contains `text`. The Docker
/// API has no error codes, so some errors can only be recognized by Docker's own message.
bool http_error_contains(const EffectResult& result, std::string_view text);

/// Returns the Error for a MariaDB error `number` and its message. The reason is set for the
/// numbers that the agent acts on. It never depends on `text`, which varies with lc_messages.
Error sql_error(unsigned number, std::string_view text);

constexpr std::string_view kConsulDataPath = "/var/lib/skep/consul";
/// Returns the probe for has_joined_quorum().
Effect probe_consul_data();
/// Returns whether Consul has data on this node, which shows that the node has been part of a
/// quorum. Checks that protect the first bring-up must not keep such a node from coming back.
bool has_joined_quorum(const EffectResult& consul_data);

}  // namespace skep::agent
