// Interprets SoftLayer's operating system codes, such as "ROCKYLINUX_9_64". Pure.

#pragma once

#include <set>
#include <string>

#include "coordinator/providers/softlayer/config.h"

namespace skep::coordinator::softlayer {

/// Returns the code to order if skep.yaml names none, or "" if nothing in `offered` is suitable.
///
/// The order of preference is fixed, and "LATEST" aliases are never chosen. A replacement therefore
/// gets the same system as the other nodes for as long as that is on sale.
std::string choose_os(const std::set<std::string>& offered);

/// Returns false if Skep certainly cannot run on `os`: another family, 32 bits, or too old.
bool is_supported_os(const std::string& os);

/// Returns whether `os` can get a Docker for a classic swarm. `docker_repository` says whether
/// engine.repository is set.
bool has_classic_engine(const std::string& os, bool docker_repository);

/// Returns whether the guest is expected to run Enterprise Linux, which the default system is.
bool is_enterprise_linux(const GuestShape& shape);

}  // namespace skep::coordinator::softlayer
