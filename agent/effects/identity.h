// The effects that create, validate and install TLS keys and certificates, and their results.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/secret.h"
#include "common/x509.h"

namespace skep::agent {

/// Replaces a file (mode 0600) with `label`, a new P-256 key and a signing request for that key.
struct GenerateKey {
  std::string path;
  std::string label;  // One line that says what the key is for.
};

/// Reads the file of a GenerateKey and returns GeneratedKey.
struct ReadKey {
  std::string path;
  std::string label;
};

/// Both are in PEM format. They are empty if the file is missing, is damaged or has another label.
struct GeneratedKey {
  Secret key{};
  std::string request{};
};

/// Validates an identity by the node's clock, and returns IdentityVerdict.
struct ValidateIdentity {
  x509::Identity identity;
  x509::Usage usage;
};

struct IdentityVerdict {
  std::optional<x509::Defect> defect{};
};

/// Writes ca.pem, cert.pem, key.pem and, last, the file `revision`. InspectIdentity sees a part of
/// that work only after a crash or a failure.
struct InstallIdentity {
  std::string directory;
  std::uint32_t group = 0;  // May read the key.
  x509::Identity identity;
  std::string revision;
};

/// Validates the files of an InstallIdentity and their permissions. Returns InstalledIdentity.
struct InspectIdentity {
  std::string directory;
  std::uint32_t group = 0;
  x509::Usage usage;
};

/// The text of a file that cannot be read is empty.
struct InstalledIdentity {
  std::string authorities{};
  std::string certificate{};
  std::string revision{};
  std::optional<x509::Defect> defect{};
};

/// Returns the file in `directory` that holds `part`.
inline std::string identity_file(const std::string& directory, x509::Part part) {
  if (part == x509::Part::Authorities) return directory + "/ca.pem";
  return directory + (part == x509::Part::Certificate ? "/cert.pem" : "/key.pem");
}

inline std::string revision_file(const std::string& directory) {
  return directory + "/revision";
}

}  // namespace skep::agent
