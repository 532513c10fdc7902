#include "coordinator/state/standby_copy.h"

#include <filesystem>
#include <system_error>

#include "common/files.h"
#include "coordinator/model/keyring.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/state/encryption.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

constexpr const char* kStandbyCopyFile = "/standby.state";

Result<Material> read_copy_key(const std::string& directory, const Facts& facts) {
  constexpr Credential kKind = Credential::CoordinatorKey;
  return read_credential(directory, {kKind, credential_state(facts, kKind).version});
}

Result<void> remove_retired_secrets(const std::string& directory, const StateFile& state) {
  ASSIGN_OR_RETURN(const auto names, list_directory(directory + "/secrets"));
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    const std::string path = "secrets/" + name;
    if (!is_exportable_path(path) || state.files.contains(path)) continue;
    RETURN_IF_ERROR(remove_file(directory + "/" + path));
  }
  return {};
}

}  // namespace

Result<std::string> seal_copy(const StateFile& state, const std::string& directory) {
  ASSIGN_OR_RETURN(const auto key, read_copy_key(directory, state.facts));
  return encrypt_copy(encode(state), key.secret);
}

Result<StateFile> open_copy(std::string_view bytes, const std::string& directory,
                            const Facts& facts) {
  ASSIGN_OR_RETURN(const auto key, read_copy_key(directory, facts));
  ASSIGN_OR_RETURN(const auto text, decrypt_copy(bytes, key.secret));
  return decode_state(text);
}

bool has_been_standby(const std::string& directory) {
  std::error_code ec;
  return fs::exists(directory + kStandbyCopyFile, ec);
}

bool is_waiting_standby(const std::string& directory) {
  std::error_code ec;
  return has_been_standby(directory) && !fs::exists(directory + "/ledger.db", ec);
}

Result<StateFile> read_standby_copy(const std::string& directory) {
  const std::string path = directory + kStandbyCopyFile;
  ASSIGN_OR_RETURN(const auto text, read_file(path, kMaxStateExportSize));
  if (!text) return Error{Code::NotFound, path + ": no such file"};
  auto state = decode_state(*text);
  if (!state) return std::move(state).error().within(path);
  return state;
}

Result<void> save_standby_copy(const std::string& directory, const StateFile& state) {
  RETURN_IF_ERROR(replace_file(directory + kStandbyCopyFile, encode(state), 0600));
  RETURN_IF_ERROR(write_state_files(directory, state));
  return remove_retired_secrets(directory, state);
}

Result<void> step_down(const std::string& directory, const std::optional<StateFile>& state) {
  if (state) {
    RETURN_IF_ERROR(replace_file(directory + kStandbyCopyFile, encode(*state), 0600));
  }
  for (const std::string suffix : {"", "-wal", "-shm"}) {
    RETURN_IF_ERROR(remove_file(directory + "/superseded.db" + suffix));
    std::error_code ec;
    fs::rename(directory + "/ledger.db" + suffix, directory + "/superseded.db" + suffix, ec);
    if (ec && suffix.empty()) return Error{Code::Unavailable, directory + ": " + ec.message()};
  }
  return sync_file_system(directory);
}

}  // namespace skep::coordinator
