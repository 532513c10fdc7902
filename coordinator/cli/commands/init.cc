// skep init: the commented starter, never over a file that is there.

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "common/spawn.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/config.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const InitOptions& options) {
  const std::string path = invocation.config.empty() ? "skep.yaml" : invocation.config;
  ProviderKind provider = ProviderKind::Local;
  for (const ProviderKind kind : {ProviderKind::Hosts, ProviderKind::SoftLayer}) {
    if (options.provider == to_string(kind)) provider = kind;
  }
  const std::string text = starter_config(provider, options.cluster);
  if (const ParsedConfig parsed = parse_config(path, text); !parsed.errors.empty()) {
    return fail(invocation, options.cluster, Exit::Usage, parsed.errors.front().message);
  }
  // O_EXCL: the file system itself says whether one is there.
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (!file.is_open() && errno == EEXIST) {
    return refuse(invocation, options.cluster, Reason::FileExists,
                  path + " is there already; it was left as it is", {"skep plan", "skep up"});
  }
  if (!file.is_open()) {
    return fail(invocation, options.cluster, Exit::Failed, path + ": " + std::strerror(errno));
  }
  errno = ENOSPC;  // a write that ends early says no reason
  if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
    const std::string cause = std::strerror(errno);
    // Half of it may be a whole YAML, of fewer nodes.
    ::unlink(path.c_str());
    return fail(invocation, options.cluster, Exit::Failed,
                path + ": " + cause + "; none was left there: make room, and run this again");
  }
  if (invocation.json) {
    print_json(
        json_envelope("init", options.cluster, SystemClock().now().utc, {{"file", path}}));
  } else {
    constexpr std::array kNext{"", "write your machines' addresses into it · skep check · ",
                               "write credentials, domain and datacenter into it · skep check · "};
    print(path + ": written.  next: " + kNext[static_cast<std::size_t>(provider)] +
          "skep plan · skep up\n");
  }
  return 0;
}

}  // namespace skep::coordinator
