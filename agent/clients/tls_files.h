// Where the `certificates` reconciler installs the node's identities, and how a service that uses
// one learns that it has changed.

#pragma once

#include <string>

#include "agent/effects/effect.h"
#include "protocol/spec/tls.h"

namespace skep::agent::tls {

/// Returns "/etc/skep/tls/galera", for example. Files in it are replaced by renaming, so a
/// container must mount the directory. Only root and the service's group can read the key.
inline std::string directory(protocol::TrustDomain domain) {
  return "/etc/skep/tls/" + std::string(to_string(domain));
}

inline std::string ca_path(protocol::TrustDomain domain) {
  return identity_file(directory(domain), x509::Part::Authorities);
}
inline std::string certificate_path(protocol::TrustDomain domain) {
  return identity_file(directory(domain), x509::Part::Certificate);
}
inline std::string key_path(protocol::TrustDomain domain) {
  return identity_file(directory(domain), x509::Part::Key);
}

/// Returns the file with the revision: a word that changes after the three files above have been
/// replaced by a different, validated set. Damage to them and its repair do not change it. A
/// service must reload if it has loaded another revision.
inline std::string revision_path(protocol::TrustDomain domain) {
  return revision_file(directory(domain));
}

inline ReadFile read_revision(protocol::TrustDomain domain) {
  return {.path = revision_path(domain)};
}

}  // namespace skep::agent::tls
