// The syntax of grants and client hosts in `users`. Errors have Code::Invalid.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/spec/accounts.h"

namespace skep::coordinator::config {

/// Returns whether `name` has 1 to 64 characters, each an ASCII letter, a digit or in `others`.
bool is_plain_name(std::string_view name, std::string_view others);

/// Parses "PRIVILEGE, ... ON DATABASE.TABLE [WITH GRANT OPTION]". Names may be in backticks.
Result<protocol::GrantSpec> parse_grant(std::string_view text);

/// Converts an address, a pattern or a subnet to the host part of a MariaDB account.
Result<std::string> parse_client_host(const std::string& text);

}  // namespace skep::coordinator::config
