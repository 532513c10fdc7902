// skep init: creates a commented skep.yaml, unless the file exists.

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/reasons/commands.h"
#include "common/spawn.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/providers/registry.h"
#include "coordinator/render/results.h"

namespace skep::coordinator {
namespace {

/// Returns the comment with which editors find the schema, to complete and check the file.
std::string schema_modeline() {
  const std::string schema = installed::config_schema();
  return schema.empty() ? "" : "# yaml-language-server: $schema=" + schema + "\n\n";
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext&,
                    const InitOptions& options) {
  const std::string path = invocation.config.empty() ? "skep.yaml" : invocation.config;
  const ProviderType& provider =
      options.provider.empty() ? *provider_types().front() : provider_type(options.provider);
  const std::string text = schema_modeline() + starter_config(provider, options.cluster);
  if (const ParsedConfig parsed = parse_config(path, text); !parsed.errors.empty()) {
    return Error{Code::Invalid, parsed.errors.front().message};
  }
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (!file.is_open() && errno == EEXIST) {
    return refusal(Reason::FileExists, path + " already exists",
                   {.fix = {"Edit it, or choose another file with -c FILE."}});
  }
  if (!file.is_open()) {
    return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
  }
  errno = ENOSPC;  // A short write does not set errno.
  if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
    const std::string cause = std::strerror(errno);
    // A truncated file could be a valid configuration with fewer nodes.
    ::unlink(path.c_str());
    return with_fix({Code::Unavailable, "cannot write " + path + ": " + cause},
                    {"Free some disk space and try again."});
  }
  if (invocation.json) {
    print_json(command_json(invocation, options.cluster, file_fields, path));
  } else {
    print("Created " + path + ".\n");
    if (const std::string hint = provider.starter().edit_hint; !hint.empty()) print(hint + "\n");
    print(next_steps({"skep check", "skep plan", "skep up"}));
  }
  return 0;
}

}  // namespace skep::coordinator
