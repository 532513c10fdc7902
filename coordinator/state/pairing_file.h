// The pairing file, which `skep replica add` writes on the primary, and from which the replica is
// seeded. It is a JSON object, and is secret.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/secret.h"
#include "coordinator/model/ledger/pairing.h"
#include "protocol/spec/backup.h"
#include "protocol/spec/site.h"

namespace skep::coordinator {

struct PairingFile {
  Pairing primary{};  // As the replica records it.
  Pairing replica{};  // As the primary has recorded it.
  protocol::Leadership leadership{};
  Secret password{};
  std::string series{};  // The primary's release series of MariaDB.
  /// The primary's options that the data files depend on, as NAME=VALUE.
  std::vector<std::string> fixed_settings{};
  protocol::RepositoryAccess repository{};  // The primary's.
  Secret client_ca{};                       // The certificate and the key, in PEM format.
  bool operator==(const PairingFile&) const = default;
};

Secret encode_pairing_file(const PairingFile& file);

/// Both fail with Reason::PairingFileInvalid, and never quote a secret.
Result<PairingFile> decode_pairing_file(std::string_view text);
Result<PairingFile> read_pairing_file(const std::string& path);

}  // namespace skep::coordinator
