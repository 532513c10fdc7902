// Secrets of a cluster: made once, kept in files of mode 0600 in the state folder, never in the
// ledger.

#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "common/random.h"
#include "common/result.h"
#include "common/secret.h"
#include "protocol/transport.h"

namespace skep::coordinator {

/// What nodes go by, below the state folder: there before the first of them is enrolled.
inline constexpr std::array<std::string_view, 5> kClusterKeyFiles{
    "/secrets/gossip_key", "/secrets/root_password", "/secrets/curve", "/ca/cert.pem",
    "/ca/key.pem"};

struct Secrets {
  Secret gossip_key;     // Consul's: base64 of 32 bytes
  Secret root_password;  // the database's, 32 letters and digits
  protocol::CurveKeys curve;
};

/// Nothing where none were made yet.  Code::Corrupt: some are there and some are not.
Result<std::optional<Secrets>> read_secrets(const std::string& directory);

/// Reads them, and makes each that is not there.
Result<Secrets> load_or_create_secrets(const std::string& directory, Random& random);

}  // namespace skep::coordinator
