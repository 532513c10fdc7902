// The `security` section of skep.yaml.

#pragma once

#include <chrono>
#include <string>

#include "common/time.h"

namespace skep::coordinator {

/// Also the maximum, because Apple's systems reject server certificates of over 825 days.
inline constexpr Duration kDefaultCertificateLifetime = std::chrono::days(820);
inline constexpr Duration kMinCertificateLifetime = std::chrono::minutes(1);

struct SecurityConfig {
  bool tls = true;  // For Galera, Consul and clients. Docker's API always uses TLS.
  bool consul_acls = true;
  Duration certificate_lifetime = kDefaultCertificateLifetime;

  bool operator==(const SecurityConfig&) const = default;
};

/// Returns `lifetime` as skep.yaml has it: "90d", "12h" or "5m".
inline std::string format_lifetime(Duration lifetime) {
  using std::chrono::days, std::chrono::hours, std::chrono::minutes;
  if (lifetime % days(1) == Duration{0}) return std::to_string(lifetime / days(1)) + "d";
  if (lifetime % hours(1) == Duration{0}) return std::to_string(lifetime / hours(1)) + "h";
  return std::to_string(lifetime / minutes(1)) + "m";
}

}  // namespace skep::coordinator
