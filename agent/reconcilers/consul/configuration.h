// Consul's configuration file and the definition of its container.

#pragma once

#include <optional>

#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

/// Returns `desired` with `config` and `container` derived from the other fields.
Desired complete(Desired desired);

/// Returns the next change to the files in kConfigDirectory, or nullopt if they are up to date.
std::optional<Change> write_configuration(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
