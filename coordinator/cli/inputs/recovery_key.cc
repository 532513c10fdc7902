#include "coordinator/cli/inputs/recovery_key.h"

#include <fmt/format.h>

#include <filesystem>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/strings.h"
#include "coordinator/cli/inputs/backup_inputs.h"
#include "coordinator/cli/nodes/backup_program.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/runtime/state/client_credentials.h"
#include "coordinator/runtime/state/sealing.h"

namespace skep::coordinator {
namespace {

constexpr const char* kOffSiteNotice =
    "Created {}. To recover from the loss of this computer, keep copies off-site of:\n"
    "  - skep.yaml, and the login of the backup repository\n"
    "  - {}: no backup can be read without it\n"
    "  - recovery.key: it restores Skep's state, the users' passwords and the client CA\n";

Result<RecoveryKey> read_recovery_key(const std::string& path) {
  const auto text = read_file(path);
  if (!text) return text.error();
  if (!*text) return Error{Code::NotFound, path + ": no such file", Reason::RecoveryKeyInvalid};
  auto key = parse_recovery_key(**text);
  if (!key) return std::move(key).error().within(path);
  return key;
}

}  // namespace

Result<void> ensure_recovery_key(const ClusterContext& context) {
  if (!context.config.backup.enabled || !check_state_access(context)) return {};
  const std::string sealing_path = context.state_dir + kSealingKeyFile;
  const auto in_use = read_file(sealing_path);
  if (!in_use) return in_use.error();
  std::error_code error;
  const auto directory = std::filesystem::absolute(context.file, error).parent_path();
  const std::string path = (directory / "recovery.key").lexically_normal();
  if (!std::filesystem::exists(path, error)) {
    if (*in_use) return {};  // The operator has moved it off-site.
    auto stored = store_copy(directory, path, generate_recovery_key().reveal());
    if (!stored) return stored;
    print_stderr(fmt::format(kOffSiteNotice, path, backup_password_path(context)));
  }
  const auto key = read_recovery_key(path);
  if (!key) return key.error();
  if (*in_use == key->sealing_key.reveal()) return {};
  if (*in_use) print_stderr("From now on, Skep's saved state needs " + path + ".\n");
  if (auto created = create_state_directory(context); !created) return created;
  return store_copy(context.state_dir, sealing_path, key->sealing_key.reveal());
}

Result<StateFile> fetch_saved_state(const ClusterContext& context, const std::string& key_file) {
  const auto key = read_recovery_key(key_file);
  if (!key) return key.error();
  const auto output =
      run_backup_here(context, {.arguments = {"get-state", recovery_key_id(key->sealing_key)}});
  if (!output) return output.error();
  const auto sealed = decode_json<protocol::SealedState>(*output);
  if (!sealed) return sealed.error();
  return open_sealed_state(*sealed, *key);
}

Result<void> recover_credentials(const ClusterContext& context, const StateFile& saved) {
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return ledger.error();
  const Facts& facts = (*ledger)->facts();
  // This cluster's own credentials may be newer than the saved ones.
  if (facts.get(fact::kClusterId) == saved.facts.get(fact::kClusterId)) return {};
  if (auto created = create_state_directory(context); !created) return created;
  const auto inherited = inherit_client_credentials(saved, context.state_dir, facts);
  if (!inherited) return inherited.error();
  print_stderr(fmt::format("Recovered {} and the client CA, as of {}.\n",
                           plural(inherited->passwords, "password"), format_rfc3339(saved.at)));
  if (inherited->needs_rotation) {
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
