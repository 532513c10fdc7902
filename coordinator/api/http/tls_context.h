// The certificate and key with which a server accepts TLS connections.

#pragma once

#include <openssl/types.h>

#include <memory>

#include "common/result.h"
#include "common/secret.h"

namespace skep::coordinator {

/// Threads may share it. Null stands for plain HTTP.
using TlsContext = std::shared_ptr<SSL_CTX>;

/// Returns a context for TLS 1.2 and later. `pem` has the certificate, any intermediate
/// certificates after it, and the unencrypted key. Fails with Reason::CertificateUnreadable or
/// CertificateKeyMismatch.
Result<TlsContext> make_tls_context(const Secret& pem);

}  // namespace skep::coordinator
