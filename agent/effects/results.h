// Answers: takes one kind of answer out of an Answer, or says what was seen instead.

#pragma once

#include <string>
#include <string_view>

#include "agent/effects/effect.h"

namespace skep::agent {

/// The answer as a T.  A CHECK guards against a room that mixes up its own looks.
template <typename T>
Result<T> as(const EffectResult& result) {
  if (!result) return result.error();
  if (const T* found = std::get_if<T>(&*result)) return *found;
  return Error{Code::Internal, "an answer of another kind than was asked for"};
}

/// What a tool printed, when it ended with status 0; else an Error with status and the end of
/// stderr.
Result<std::string> tool_output(const EffectResult& result);

/// The text of a file; nothing where there is none.
Result<std::optional<std::string>> file_text(const EffectResult& result);

/// The end of what an engine said: of {"message":"..."} the message alone.
std::string docker_error_message(std::string_view body);

/// Body of a 2xx answer, which it is a part of; nothing on 404; else an Error with status and
/// message.
Result<std::optional<std::string_view>> http_body(const EffectResult& result);
Result<std::optional<std::string_view>> http_body(EffectResult&& result) = delete;

/// Returns whether `answer` is an HTTP error other than 404 whose body contains `text`. The Docker
/// API has no error codes, so some errors can only be recognized by Docker's own message.
bool http_error_contains(const EffectResult& result, std::string_view text);

/// Returns the Error for a MariaDB error `number` and its message. The reason is set for the
/// numbers that the agent acts on. It never depends on `text`, which varies with lc_messages.
Error sql_error(unsigned number, std::string_view text);

constexpr std::string_view kConsulDataPath = "/var/lib/skep/consul";
Effect probe_consul_data();
/// A quorum was formed on this node before: Consul keeps its data then.  What had to be proved
/// once, before anything was built on it, holds up nothing that stood.
bool has_joined_quorum(const EffectResult& consul_data);

}  // namespace skep::agent
