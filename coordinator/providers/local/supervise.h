// The supervisor process that runs one container machine.

#pragma once

#include <string>

namespace skep::coordinator::local {

/// Implements `skep local-machine DIRECTORY`. Enters the cluster's network, mounts the machine's
/// root in a private mount namespace, and boots it, again after each reboot. Returns the exit
/// status once the machine is off. Errors go to stderr.
int supervise(const std::string& directory);

}  // namespace skep::coordinator::local
