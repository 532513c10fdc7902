// The address and login of the server that is imported. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "common/secret.h"

namespace skep::coordinator::live_import {

/// Where a member's container has Source::ca.
inline constexpr const char* kSourceCaPath = "/tmp/skep-import-ca.pem";

struct Source {
  std::string user{};
  std::string host{};  // Empty for the server on the socket of the client's own container.
  std::uint16_t port = 3306;
  Secret password{};
  std::string ca{};  // PEM. If empty, TLS is optional and the server is not verified.

  /// Returns "HOST:PORT".
  std::string address() const;
  /// Returns the URL without the password.
  std::string url() const;
};

/// Parses mariadb://USER[:PASSWORD]@HOST[:PORT], or the same with mysql://. The user and the
/// password may be percent-encoded. Fails with Code::Invalid, and never quotes the URL.
Result<Source> parse_source_url(std::string_view url);

/// Fails with Code::Invalid unless a replica can store the password.
Result<void> check_password(const Secret& password);

/// Returns an option file that makes MariaDB's clients connect to the source.
Secret client_option_file(const Source& source);

}  // namespace skep::coordinator::live_import
