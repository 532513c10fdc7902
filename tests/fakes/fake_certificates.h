// Readable stand-ins for keys, signing requests and certificates. Each is one line:
//
//   private-key key=17
//   request key=17
//   authority name=galera-1
//   certificate key=17 issuer=galera-1 not_after=1798761600000
//
// A bundle of authorities is their concatenation, as in PEM.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/time.h"
#include "common/x509.h"
#include "protocol/spec/tls.h"

namespace skep::fakes {

/// `id` and `name` must not contain white space.
std::string fake_key(std::string_view id);
std::string fake_authority(std::string_view name);
std::string fake_request(std::string_view key);
/// Signs `request` with the first authority in `authority`.
std::string fake_certificate(std::string_view request, std::string_view authority,
                             Utc not_after = Utc::max());

/// Returns whether a peer that trusts `authorities` accepts `certificate` at the time `now`.
bool fake_accepts(std::string_view authorities, std::string_view certificate, Utc now = {});

/// Like x509::find_defect(), but every certificate suits every usage.
std::optional<x509::Defect> find_fake_defect(const x509::Identity& identity, Utc now);

/// Returns an identity with a supplied key, which a node can install without a coordinator.
protocol::IdentitySpec fake_identity(protocol::TrustDomain domain, int version = 1);

}  // namespace skep::fakes
