// The key `client.tls` of skep.yaml: the certificate that MariaDB presents to applications.

#pragma once

#include <string>
#include <vector>

#include "common/time.h"
#include "common/x509.h"

namespace skep::coordinator {

struct ClientTlsConfig {
  /// DNS names and IPv4 addresses that applications connect to. Not empty if the files are set.
  std::vector<std::string> names{};
  /// The paths of the operator's own certificate. Either all are set, or none.
  std::string certificate_file{};
  std::string key_file{};
  std::string ca_file{};

  /// The contents of those files and their first expiry. See pki/client_certificate.h.
  x509::Identity supplied{};
  Utc expires{};
};

}  // namespace skep::coordinator
