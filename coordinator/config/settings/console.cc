// Declares the section `console`.

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings console_settings(Config& config) {
  return {
      {.key = "console",
       .type = Type::Section,
       .description = "The read-only web console of `skep serve`. `skep ui` prints its link."},
      {.key = "console.listen",
       .type = Type::Listener,
       .shown = config.console.listen,
       .description =
           "An IPv4 address and port, or `off`. Any address but loopback needs the following "
           "keys. If the default port is in use, the service takes a free one.",
       .examples = {"off"}},
      {.key = "console.certificate",
       .type = Type::Text,
       .member = &config.console.certificate_file,
       .description = "The path of a TLS certificate in PEM format, followed by any intermediate "
                      "certificates."},
      {.key = "console.key",
       .type = Type::Text,
       .member = &config.console.key_file,
       .description =
           "The path of its unencrypted private key. `skep up` copies both files for the "
           "service, so run it after a renewal."},
  };
}

}  // namespace skep::coordinator::config
