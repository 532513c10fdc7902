// The files in the state directory that concern the TLS connections of applications:
//
//   secrets/client_certificate   a copy of the operator's certificate, key and CA
//   client-ca.pem                the CAs that applications must trust
//
// The coordinator reads only the copy, because the service cannot read the operator's files.

#pragma once

#include <string>

#include "common/result.h"
#include "coordinator/config/client_tls.h"

namespace skep::coordinator {

/// Replaces the copy atomically.
Result<void> store_supplied_certificate(const std::string& directory,
                                        const x509::Identity& identity);

/// Sets `tls.supplied` and `tls.expires` from the copy, if `tls` names a certificate. Fails with
/// Reason::CertificateUnreadable if the copy is missing or damaged.
Result<void> load_supplied_certificate(const std::string& directory, ClientTlsConfig& tls);

/// Returns the path of client-ca.pem.
std::string client_ca_path(const std::string& directory);

/// Writes the PEM `authorities` to that file if they differ, or removes it if they are empty.
Result<void> publish_client_ca(const std::string& directory, const std::string& authorities);

}  // namespace skep::coordinator
