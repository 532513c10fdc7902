// Identifies the process that holds the lock of a cluster.

#pragma once

#include <string>

#include "common/time.h"

namespace skep::coordinator {

/// The holder stores this next to the lock, so that other commands can say what blocks them.
struct LockHolder {
  int pid = 0;
  std::string user;
  std::string host;
  std::string command;  // "skep up"
  Utc since;
  std::string activity;     // "sw3, packages"
  bool is_service = false;  // The holder is `skep serve`, which keeps the lock until it stops.
};

}  // namespace skep::coordinator
