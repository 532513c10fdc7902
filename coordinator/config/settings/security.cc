// Declares the section `security`.

#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings security_settings(Config& config) {
  return {
      {.key = "security",
       .type = Type::Section,
       .description =
           "`tls` and `consul_acls` can change only before the first `skep up` or after `skep "
           "down`."},
      {.key = "security.tls",
       .type = Type::Flag,
       .member = &config.security.tls,
       .apply = ApplyBy::StoppedCluster,
       .description = "Whether Galera, Consul and clients use TLS. Docker's API always does."},
      {.key = "security.consul_acls",
       .type = Type::Flag,
       .member = &config.security.consul_acls,
       .apply = ApplyBy::StoppedCluster,
       .description = "Whether Consul denies requests without a token, other than DNS queries."},
      {.key = "security.certificate_lifetime",
       .type = Type::Period,
       .range = between(kMinCertificateLifetime, kDefaultCertificateLifetime),
       .member = &config.security.certificate_lifetime,
       .description =
           "How long the certificates of Galera, Consul and MariaDB last, in minutes, hours or "
           "days. The service or `skep up` renews them when a third is left.",
       .examples = {"12h", "90d"}},
  };
}

}  // namespace skep::coordinator::config
