// The console's TLS certificate and key, together as one PEM text. It is empty for plain HTTP.

#pragma once

#include <string>

#include "common/secret.h"
#include "coordinator/cluster/cluster_context.h"

namespace skep::coordinator {

/// Reads the operator's files. Fails with Reason::CertificateUnreadable or CertificateKeyMismatch.
Result<Secret> read_console_certificate(const ConsoleConfig& console);

/// Validates the files and copies them for the service, unless this user may only talk to it.
Result<void> copy_console_certificate(const ClusterContext& context);

/// Reads that copy from the state directory. Fails with Code::NotFound if it is needed but missing.
Result<Secret> read_console_certificate_copy(const ConsoleConfig& console,
                                             const std::string& directory);

/// Returns "http://ENDPOINT/", or an https URL whose host the certificate is valid for.
std::string console_url(const std::string& endpoint, const Secret& pem);

}  // namespace skep::coordinator
