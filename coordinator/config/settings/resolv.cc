// Declares the section `resolv`.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings resolv_settings(Config& config) {
  return {
      {.key = "resolv",
       .type = Type::Section,
       .description = "The nodes' DNS resolver.",
       .starter = "The nodes' DNS resolver."},
      {.key = "resolv.search",
       .type = Type::List,
       .member = &config.resolv.search,
       .description = "A list of DNS search domains.",
       .starter = "search domains"},
      // These servers are also part of Docker's daemon.json.
      {.key = "resolv.upstream",
       .type = Type::List,
       .shown = join(config.resolv.upstream, ", "),
       .apply = ApplyBy::RestartDocker,
       .description = "A list of DNS servers to use after Consul.",
       .computed_default = "the host's original ones",
       .examples = {"[10.0.80.11]"},
       .schema = R"({"items": {"type": null, "$ref": "#/definitions/address"}})",
       .starter = "servers to use after Consul; by default the host's own"},
  };
}

}  // namespace skep::coordinator::config
