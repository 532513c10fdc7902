// Stores the material of the cluster's credentials (model/ledger/credential.h). Each version is one
// file with mode 0600. In all functions, `directory` is the state directory.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/model/keyring.h"

namespace skep::coordinator {

class Authority;

/// Returns the path within the state directory, such as "secrets/gossip_key.2". The file has the
/// secret on one line, the public and secret CURVE keys on two, or a CA's certificate and key.
std::string credential_file(CredentialVersion id);

/// Reads one version. Fails with Reason::ClusterKeysMissing if its file is missing or damaged.
Result<Material> read_credential(const std::string& directory, CredentialVersion id);

/// Reads every version that is stored and readable. It changes nothing and needs no lock.
Keyring read_keyring(const std::string& directory);

/// Like read_credential(), but first generates the material and syncs it to disk if it is missing.
Result<Material> create_credential(const std::string& directory, CredentialVersion id, Utc now);

/// Succeeds if the version does not exist.
Result<void> delete_credential(const std::string& directory, CredentialVersion id);

/// Returns all material that `facts` refer to, and deletes older versions. Generates what is
/// missing until a node depends on it. After that, it fails like read_credential().
Result<Keyring> open_keyring(const std::string& directory, const Facts& facts, Utc now);

/// Reads a CA with its key. Fails like read_credential(), and also if the key is missing.
Result<Authority> read_authority(const std::string& directory, CredentialVersion id);

/// Extends the validity of the CA `id`, as Authority::renew() describes.
Result<Material> renew_authority(const std::string& directory, CredentialVersion id, Utc now);

/// Returns `drafts` with their certificates. Fails like read_authority() or Authority::sign().
Result<std::vector<IssuedCertificate>> sign_drafts(const std::string& directory,
                                                   std::vector<IssuedCertificate> drafts);

}  // namespace skep::coordinator
