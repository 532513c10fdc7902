// Declares the sections `packages` and `http_proxy`.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings package_settings(Config& config) {
  return {
      {.key = "packages",
       .type = Type::Section,
       .description = "The nodes' operating system packages.",
       .starter = "The nodes' operating system packages."},
      {.key = "packages.update",
       .type = Type::Flag,
       .member = &config.packages.update,
       .apply = ApplyBy::NewHost,
       .description = "Whether a new host updates all of its packages before Skep installs any.",
       .starter = "update a new host before installing anything"},
      {.key = "packages.extra",
       .type = Type::List,
       .shown = join(config.packages.extra, ", "),
       .description =
           "A list of further packages to install on every node. Deleting a name does not remove "
           "the package.",
       .examples = {"[htop]"},
       .starter = "more packages to install"},
      {.key = "http_proxy",
       .type = Type::Section,
       .description = "A proxy for the nodes' package manager and Docker.",
       .starter = "A proxy for the package manager and Docker."},
      {.key = "http_proxy.url",
       .type = Type::Text,
       .shown = config.http_proxy.url.reveal(),
       .apply = ApplyBy::RestartDocker,
       .secret = true,
       .description = "The proxy for the nodes' package manager and Docker, such as "
                      "http://USER:PASSWORD@HOST:3128.",
       .examples = {"http://proxy.example.com:3128"},
       .schema = R"({"pattern": "^https?://"})",
       .starter = ""},
      {.key = "http_proxy.no_proxy",
       .type = Type::List,
       .shown = join(config.http_proxy.no_proxy, ", "),
       .apply = ApplyBy::RestartDocker,
       .description = "A list of hosts and domains to reach directly.",
       .starter = "hosts and domains to reach directly"},
  };
}

}  // namespace skep::coordinator::config
