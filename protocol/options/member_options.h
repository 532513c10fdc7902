// The last check of a line for MariaDB's option file, which the parser of skep.yaml and the agent
// share. An agent therefore takes no option from a spec that skep.yaml could not have given it.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace skep::options {

/// Checks one line of GaleraSpec::settings. Fails with Code::Invalid if MariaDB would take it for
/// more than one option, or for one that rules.def refuses or leaves to Skep, in any spelling and
/// with any value. That includes all that switch off authentication or TLS, or load code from
/// outside the image.
///
/// The message says why, and contains no value, which may be a secret.
Result<void> check_member_option(std::string_view line);

/// Returns the name with which `line` starts, for messages.
std::string printable_option_name(std::string_view line);

/// Guesses whether a line, NAME=VALUE, contains a credential. Plugins define their own options, so
/// there is no complete list.
bool may_be_secret(std::string_view line);

/// Returns `lines` with a placeholder for each value that may_be_secret().
std::vector<std::string> without_secrets(std::vector<std::string> lines);

}  // namespace skep::options
