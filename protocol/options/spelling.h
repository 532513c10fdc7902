// Recognizes an option of rules.def in each of the ways that MariaDB lets it be written.

#pragma once

#include <string_view>

#include "common/result.h"
#include "protocol/options/option.h"

namespace skep::options {

/// Returns `option` with a normalized name. An option that has a rule also loses the prefixes that
/// modify it: "skip-innodb-doublewrite" becomes "innodb_doublewrite=0".
///
/// Fails with Code::Invalid if the name is malformed, or if it reaches an option that has a rule
/// through an abbreviation, "maximum-", "autoset-" or the name of a key cache.
Result<Option> canonical_option(Option option);

/// Returns whether each occurrence of the option adds to the earlier ones, as for plugin_load_add.
bool is_repeatable(std::string_view name);

}  // namespace skep::options
