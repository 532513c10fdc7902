// Reads the `security` section.

#include "coordinator/config/period.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {

void read_security(Section section, Config& config) {
  section.read_bool("tls", config.security.tls);
  section.read_bool("consul_acls", config.security.consul_acls);
  const std::string key = "certificate_lifetime";
  std::string text;
  const Tree* value = section.find(key);
  if (value != nullptr && section.read_scalar(*value, section.full_key(key), text)) {
    const Duration lifetime = parse_period(text).value_or(Duration{0});
    if (lifetime >= kMinCertificateLifetime && lifetime <= kDefaultCertificateLifetime) {
      config.security.certificate_lifetime = lifetime;
    } else {
      section.add_error(*value, key,
                        "\"" + text + "\" is not a time from " +
                            format_period(kMinCertificateLifetime) + " to " +
                            format_period(kDefaultCertificateLifetime) + ", such as 12h or 90d");
    }
  }
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
