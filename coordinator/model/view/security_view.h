// The part of the cluster's status that describes its protection, and when certificates expire.

#pragma once

#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/spec/tls.h"

namespace skep::coordinator {

struct CertificateView {
  protocol::TrustDomain domain = protocol::TrustDomain::Engine;
  NodeId node{};  // Empty for a CA.
  Utc expires_at{};
};

struct SecurityView {
  bool tls = true;
  bool consul_acls = true;
  std::vector<CertificateView> certificates{};  // The latest that each node was given.
  std::vector<CertificateView> authorities{};   // The active CAs.
};

}  // namespace skep::coordinator
