// skep-run-as [--env NAME FILE] ID PROGRAM [ARGUMENT...]: an entry point for containers. It runs
// PROGRAM with ID as its uid and gid, in two ways that Docker cannot.
//
// If root starts it, PROGRAM keeps the privilege of binding a port below 1024, as Consul must.
// Docker grants capabilities only to root, and cannot lower ip_unprivileged_port_start on the
// host's network. Source: capabilities(7), "Ambient".
//
// With --env, PROGRAM gets the contents of FILE in a variable that `docker inspect` does not show.
// The manager of a classic swarm takes its Consul token only from the environment.

#include <grp.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string_view>

#include "common/strings.h"

namespace {

bool switch_user(uid_t id) {
  return ::prctl(PR_SET_KEEPCAPS, 1UL, 0UL, 0UL, 0UL) == 0 && ::setgroups(0, nullptr) == 0 &&
         ::setgid(id) == 0 && ::setuid(id) == 0;
}

/// Drops all other capabilities, and makes this one survive exec().
bool keep_only(unsigned long capability) {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> sets{};
  sets[0].effective = sets[0].permitted = sets[0].inheritable = 1U << capability;
  return ::syscall(SYS_capset, &header, sets.data()) == 0 &&
         ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0UL, 0UL) == 0;
}

bool set_from_file(const char* name, const char* path) {
  std::FILE* file = std::fopen(path, "re");
  if (file == nullptr) return false;
  std::array<char, 4096> value{};
  const bool complete =
      std::fread(value.data(), 1, value.size(), file) < value.size() && std::ferror(file) == 0;
  std::fclose(file);
  return complete && ::setenv(name, value.data(), 1) == 0;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 3 && std::string_view(argv[1]) == "--env") {
    if (!set_from_file(argv[2], argv[3])) {
      std::perror(argv[3]);
      return 1;
    }
    argc -= 3;
    argv += 3;
  }
  const auto id = argc > 2 ? skep::parse_integer<uid_t>(argv[1]) : std::nullopt;
  if (!id) {
    std::fputs("usage: skep-run-as [--env NAME FILE] ID PROGRAM [ARGUMENT...]\n", stderr);
    return 2;
  }
  if (::getuid() != *id && !(switch_user(*id) && keep_only(CAP_NET_BIND_SERVICE))) {
    std::perror("skep-run-as: cannot drop privileges");
    return 1;
  }
  ::execvp(argv[2], argv + 2);
  std::perror(argv[2]);
  return 1;
}
