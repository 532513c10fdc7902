// The limit on open files that Skep gives to its containers. Docker's default can be as low as
// 1024, but mariadb-backup opens all tables at once, and each client takes two files in the proxy.

#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>

namespace skep::agent::executor {

/// Returns systemd's usual hard limit, or less if the host cannot grant that much.
inline std::uint64_t container_file_limit() {
  constexpr std::uint64_t kWanted = 524'288;
  rlimit init{};
  if (::prlimit(1, RLIMIT_NOFILE, nullptr, &init) != 0) ::getrlimit(RLIMIT_NOFILE, &init);
  return std::min<std::uint64_t>(init.rlim_max, kWanted);
}

}  // namespace skep::agent::executor
