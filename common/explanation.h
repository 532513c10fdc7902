// Builds refusals, and formats a message together with its Explanation.

#pragma once

#include <string>
#include <string_view>

#include "common/reason.h"
#include "common/result.h"

namespace skep {

/// Returns an Error with Code::Refused: retrying does not help until the operator has acted.
Error refusal(ReasonCode reason, std::string message, Explanation explanation = {});

/// Returns whether a wait with this reason lasts until the operator acts. Unlike a refusal, such a
/// wait then ends without another `skep up`.
bool requires_operator(ReasonCode reason);

/// Returns `message`, followed by a labelled block for each part of `explanation` that is not
/// empty. The result has no trailing newline. It is for display only and must not be parsed.
std::string full_text(std::string_view message, const Explanation& explanation);
std::string full_text(const Error& error);

/// Like full_text(), but on a single line, for logs and events. Line breaks become spaces.
std::string one_line(std::string_view message, const Explanation& explanation = {});
std::string one_line(const Error& error);

}  // namespace skep
