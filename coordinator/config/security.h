// The `security` section of skep.yaml.

#pragma once

#include <chrono>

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

}  // namespace skep::coordinator
