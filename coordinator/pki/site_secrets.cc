#include "coordinator/pki/site_secrets.h"

#include <optional>
#include <string_view>
#include <vector>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/policy.h"
#include "common/strings.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/random_secret.h"
#include "protocol/backup/settings.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kSitePasswordPrefix = "site_password.";
constexpr const char* kSeedRepositoryCopy = "/secrets/seed_repository";

std::string read_site_secret(const std::string& path) {
  return trim(read_file(path).value_or(std::nullopt).value_or(""));
}

}  // namespace

std::string site_password_file(protocol::SiteNumber id) {
  return "secrets/" + std::string(kSitePasswordPrefix) + std::to_string(id);
}

Result<void> store_site_password(const std::string& directory, protocol::SiteNumber id,
                                 const Secret& password) {
  return store_copy(directory, directory + "/" + site_password_file(id), password.reveal() + "\n");
}

Result<Secret> ensure_site_password(const std::string& directory, protocol::SiteNumber id,
                                    Random& random) {
  ASSIGN_OR_RETURN(const auto stored, read_file(directory + "/" + site_password_file(id)));
  if (stored) return Secret(trim(*stored));
  const Secret password(random_password(random));
  RETURN_IF_ERROR(store_site_password(directory, id, password));
  return password;
}

Result<void> store_seed_repository(const std::string& directory,
                                   const protocol::RepositoryAccess& access) {
  const Secret copy = protocol::encode_backup_settings({.backup = {.repository = access}});
  return store_copy(directory, directory + kSeedRepositoryCopy, copy.reveal());
}

Result<void> remove_seed_repository(const std::string& directory) {
  return remove_file(directory + kSeedRepositoryCopy);
}

SiteSecrets read_site_secrets(const std::string& directory) {
  SiteSecrets secrets;
  const auto names = list_directory(directory + "/secrets").value_or(std::nullopt);
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    if (!name.starts_with(kSitePasswordPrefix)) continue;
    const auto id = parse_integer<protocol::SiteNumber>(name.substr(kSitePasswordPrefix.size()));
    const std::string password = read_site_secret(directory + "/secrets/" + name);
    if (id && !password.empty()) secrets.passwords[*id] = Secret(password);
  }
  const auto copy =
      protocol::decode_backup_settings(read_site_secret(directory + kSeedRepositoryCopy));
  if (copy) secrets.seed_repository = copy->backup.repository;
  return secrets;
}

Result<void> check_site_passwords(const SiteSecrets& secrets, const Facts& facts) {
  const auto own = static_cast<protocol::SiteNumber>(facts.get(fact::kSiteNumber));
  for (const Pairing& pairing : facts.get(fact::kPairedSites)) {
    const protocol::SiteNumber id = pairing_id(own, pairing.number);
    if (secrets.passwords.contains(id)) continue;
    return refusal(Reason::ClusterKeysMissing,
                   site_password_file(id) + " is missing from the state directory",
                   {.cause = "It has the password of the pairing with " + pairing.name + ".",
                    .fix = {"Copy it from the state directory of " + pairing.name + "."}});
  }
  return {};
}

}  // namespace skep::coordinator
