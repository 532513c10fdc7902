#include "coordinator/pki/repository_access.h"

#include "common/files.h"
#include "common/sha256.h"
#include "coordinator/pki/account_store.h"
#include "protocol/backup/settings.h"

namespace skep::coordinator {
namespace {

constexpr const char* kRepositoryAccessCopy = "/secrets/backup_repository";

}  // namespace

Result<void> store_repository_access(const std::string& directory,
                                     const protocol::RepositoryAccess& access) {
  const auto old = read_repository_access(directory).value_or(protocol::RepositoryAccess{});
  if (old == access) return {};
  if (!old.password.empty() && old.password != access.password) {
    const std::string& text = old.password.reveal();
    const std::string path = directory + "/secrets/backup_password." + sha256(text).substr(0, 8);
    RETURN_IF_ERROR(store_copy(directory, path, text));
  }
  const Secret copy = protocol::encode_backup_settings({.backup = {.repository = access}});
  return store_copy(directory, directory + kRepositoryAccessCopy, copy.reveal());
}

Result<protocol::RepositoryAccess> read_repository_access(const std::string& directory) {
  const std::string path = directory + kRepositoryAccessCopy;
  ASSIGN_OR_RETURN(const auto text, read_file(path));
  auto copy = protocol::decode_backup_settings(text.value_or("{}"));
  if (!copy) return std::move(copy).error().within(path);
  return copy->backup.repository;
}

}  // namespace skep::coordinator
