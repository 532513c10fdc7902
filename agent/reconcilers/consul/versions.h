// What current releases of Consul need in addition to the bundled 1.8.

#pragma once

#include <optional>
#include <string>

#include "agent/reconcilers/consul/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::consul {

/// Returns whether the name shows that `image` has Consul 1.16 or later. Consul exits on a setting
/// that it does not know, so any other image gets only those of 1.8, which all releases accept.
bool is_current_release(const std::string& image);

/// Returns the change that lets a server start if server_metadata.json prevents it. That file holds
/// only the time at which the server last ran. It can be too old (consul #20110), or empty after a
/// power cut.
std::optional<Change> clear_rejoin_check(const Facts& facts);

}  // namespace skep::agent::consul
