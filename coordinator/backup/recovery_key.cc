#include "coordinator/backup/recovery_key.h"

#include <fmt/format.h>

#include <filesystem>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/backup.h"
#include "common/reasons/state.h"
#include "common/strings.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/backup/program.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/state/client_credentials.h"
#include "coordinator/state/sealing.h"

namespace skep::coordinator {
namespace {

constexpr const char* kOffSiteNotice =
    "Created {}. To recover from the loss of this computer, keep copies off-site of:\n"
    "  - skep.yaml, and the login of the backup repository\n"
    "  - {}: no backup can be read without it\n"
    "  - recovery.key: it restores Skep's state, the users' passwords and the client CA\n";

Result<RecoveryKey> read_recovery_key(const std::string& path) {
  ASSIGN_OR_RETURN(const auto text, read_file(path));
  if (!text) return Error{Code::NotFound, path + ": no such file", Reason::RecoveryKeyInvalid};
  auto key = parse_recovery_key(*text);
  if (!key) return std::move(key).error().within(path);
  return key;
}

}  // namespace

Result<void> ensure_recovery_key(const ClusterContext& context) {
  if (!context.config.backup.enabled || !check_state_access(context)) return {};
  const std::string sealing_path = context.state_dir + kSealingKeyFile;
  ASSIGN_OR_RETURN(const auto in_use, read_file(sealing_path));
  std::error_code error;
  const auto directory = std::filesystem::absolute(context.file, error).parent_path();
  const std::string path = (directory / "recovery.key").lexically_normal();
  if (!std::filesystem::exists(path, error)) {
    if (in_use) return {};  // The operator has moved it off-site.
    RETURN_IF_ERROR(store_copy(directory, path, generate_recovery_key().reveal()));
    print_stderr(fmt::format(kOffSiteNotice, path, backup_password_path(context)));
  }
  ASSIGN_OR_RETURN(const auto key, read_recovery_key(path));
  if (in_use == key.sealing_key.reveal()) return {};
  if (in_use) print_stderr("From now on, Skep's saved state needs " + path + ".\n");
  RETURN_IF_ERROR(create_state_directory(context));
  return store_copy(context.state_dir, sealing_path, key.sealing_key.reveal());
}

Result<StateFile> fetch_saved_state(const ClusterContext& context, const std::string& key_file) {
  ASSIGN_OR_RETURN(const auto key, read_recovery_key(key_file));
  // Any node can add states, but none that the key opens.
  std::optional<Error> rejected;
  for (std::uint64_t skip = 0;;) {
    const std::string wanted = fmt::format("{}:{}", recovery_key_id(key.sealing_key), skip);
    const auto output = run_backup_here(context, {.arguments = {"get-state", wanted}});
    if (!output) {
      const bool is_exhausted = rejected && output.error().reason == Reason::RecoveryKeyMismatch;
      return is_exhausted ? *rejected : output.error();
    }
    ASSIGN_OR_RETURN(const auto sealed, decode_json<protocol::SealedState>(*output));
    auto state = open_sealed_state(sealed, key);
    if (state && sealed.newer > 0) {
      print_stderr(fmt::format(
          "skep: using the state of {}. This key does not open the {} after it: they are forged, "
          "or the key has been replaced.\n",
          format_rfc3339(state->at), plural(sealed.newer, "state")));
    }
    if (state || state.error().reason != Reason::DecryptionFailed) return state;
    rejected = state.error();
    skip = sealed.newer + 1;
  }
}

Result<void> recover_credentials(const ClusterContext& context, const StateFile& saved) {
  ASSIGN_OR_RETURN(const auto ledger, open_ledger_or_empty(context));
  const Facts& facts = ledger->facts();
  // This cluster's own credentials may be newer than the saved ones.
  if (facts.get(fact::kClusterId) == saved.facts.get(fact::kClusterId)) return {};
  RETURN_IF_ERROR(create_state_directory(context));
  ASSIGN_OR_RETURN(const auto inherited,
                   inherit_client_credentials(saved, context.state_dir, facts));
  print_stderr(fmt::format("Recovered {} and the client CA, as of {}.\n",
                           plural(inherited.passwords, "password"), format_rfc3339(saved.at)));
  if (inherited.needs_rotation) {
    print_stderr(
        "This cluster has a CA of its own. `skep rotate client-ca` switches to the "
        "recovered one.\n");
  }
  const std::string sealing_path = context.state_dir + kSealingKeyFile;
  const auto sealing_key = saved.files.find(std::string(kSealingKeyFile).substr(1));
  std::error_code error;
  if (sealing_key == saved.files.end() || std::filesystem::exists(sealing_path, error)) return {};
  return store_copy(context.state_dir, sealing_path, sealing_key->second);
}

}  // namespace skep::coordinator
