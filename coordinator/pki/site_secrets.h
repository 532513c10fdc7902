// The secrets of the cluster's pairings, in the state directory:
//
//   secrets/site_password.ID   with which two sites log in to each other; ID is their pairing_id()
//   secrets/seed_repository    the access to the primary's repository, until the seeding has ended
//
// Each is stored before the ledger refers to it.

#pragma once

#include <string>

#include "common/random.h"
#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/facts.h"

namespace skep::coordinator {

/// The most that MariaDB accepts as MASTER_PASSWORD.
inline constexpr std::size_t kMaxSitePasswordLength = 32;

/// Returns the path within the state directory.
std::string site_password_file(protocol::SiteNumber id);

Result<void> store_site_password(const std::string& directory, protocol::SiteNumber id,
                                 const Secret& password);

/// Returns the password of a pairing, and first generates and stores it if there is none.
Result<Secret> ensure_site_password(const std::string& directory, protocol::SiteNumber id,
                                    Random& random);

Result<void> store_seed_repository(const std::string& directory,
                                   const protocol::RepositoryAccess& access);
Result<void> remove_seed_repository(const std::string& directory);

/// Returns all that is stored and readable.
SiteSecrets read_site_secrets(const std::string& directory);

/// Fails with Reason::ClusterKeysMissing if a pairing in `facts` has no password in `secrets`.
Result<void> check_site_passwords(const SiteSecrets& secrets, const Facts& facts);

}  // namespace skep::coordinator
