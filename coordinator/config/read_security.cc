// Reads the `security` section.

#include <optional>

#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Parses a whole number of minutes, hours or days: "90d".
std::optional<Duration> parse_lifetime(std::string_view text) {
  const auto count = parse_integer<std::uint32_t>(text.substr(0, text.size() - 1));
  if (!count) return std::nullopt;
  if (text.ends_with('m')) return std::chrono::minutes(*count);
  if (text.ends_with('h')) return std::chrono::hours(*count);
  if (text.ends_with('d')) return std::chrono::days(*count);
  return std::nullopt;
}

}  // namespace

void read_security(Section section, Config& config) {
  section.read_bool("tls", config.security.tls);
  section.read_bool("consul_acls", config.security.consul_acls);
  const std::string key = "certificate_lifetime";
  std::string text;
  const Tree* value = section.find(key);
  if (value != nullptr && section.read_scalar(*value, section.full_key(key), text)) {
    const Duration lifetime = parse_lifetime(text).value_or(Duration{0});
    if (lifetime >= kMinCertificateLifetime && lifetime <= kDefaultCertificateLifetime) {
      config.security.certificate_lifetime = lifetime;
    } else {
      section.add_error(*value, key,
                        "\"" + text + "\" is not a time from " +
                            format_lifetime(kMinCertificateLifetime) + " to " +
                            format_lifetime(kDefaultCertificateLifetime) + ", such as 12h or 90d");
    }
  }
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
