// The list of providers. Nothing else outside a provider's own directory names it.

#pragma once

#include <span>
#include <string>
#include <string_view>

#include "coordinator/config/config.h"
#include "coordinator/options/my_cnf.h"
#include "coordinator/providers/provider_type.h"

namespace skep::coordinator {

/// Returns all providers. The first is the default.
std::span<const ProviderType* const> provider_types();

/// Returns the provider called `name`, which must exist, as Config::provider does after parsing.
const ProviderType& provider_type(std::string_view name);

/// Returns the declarations of the provider that `config` selects, bound to `config`.
config::Settings provider_settings(Config& config);

/// Parses and validates `text`, collecting all errors. `path` is stored in the result but not read.
/// Without `files`, the options in galera.config_file are left out.
ParsedConfig parse_config(const std::string& path, const std::string& text,
                          const options::FileSource& files = {});

}  // namespace skep::coordinator
