// skep state export, import and restore: move the ledger, secrets and CA to another machine.

#include "common/reasons/state.h"

#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/inputs/passphrase.h"
#include "coordinator/cli/inputs/recovery_key.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/runtime/state/encryption.h"
#include "coordinator/runtime/state/state_file.h"
#include "coordinator/runtime/state/transfer.h"

namespace skep::coordinator {
namespace {

int print_state_result(const Invocation& invocation, const std::string& file,
                       const std::string& cluster, const std::string& message,
                       const std::string& next) {
  if (invocation.json) {
    print_json(json_envelope(invocation.command, cluster, SystemClock().now().utc,
                             {{"file", file}, {"message", message}}));
  } else {
    print(message + "\n" + next_steps({next}));
  }
  return 0;
}

bool path_exists(const std::string& path) {
  std::error_code ec;
  return std::filesystem::exists(path, ec);
}

Result<StateFile> read_state(const StateImportOptions& options) {
  const std::string& file = options.file;
  ASSIGN_OR_RETURN(auto text, read_file(file, kMaxStateExportSize));
  if (!text) return Error{Code::NotFound, file + ": no such file"};
  if (is_encrypted_export(*text)) {
    ASSIGN_OR_RETURN(const auto passphrase, read_passphrase(options.passphrase_file));
    auto plain = decrypt_export(*text, passphrase);
    if (!plain) return std::move(plain).error().within(file);
    *text = std::move(*plain);
  } else if (!options.passphrase_file.empty()) {
    // Anyone can forge a plain export, and the operator expects an authenticated one.
    return Error{Code::Refused,
                 file + " is not an encrypted export; nothing was changed",
                 Reason::DecryptionFailed,
                 {.fix = {"If it was never encrypted, import it without --passphrase-file."}}};
  }
  auto state = decode_state(*text);
  if (!state) return std::move(state).error().within(file);
  return state;
}

/// Imports the state that `obtain` returns. `file` is the export or the recovery key.
int take_over_state(const Invocation& invocation, const std::string& file,
                    const std::function<Result<StateFile>(const ClusterContext&)>& obtain) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (auto allowed = check_state_access(context); !allowed)
    return fail(invocation, cluster, allowed.error());
  if (has_ledger(context)) {
    return refuse(invocation, cluster, Reason::LedgerExists,
                  "cannot import: " + context.state_dir + " already has a ledger",
                  {"If it is damaged or outdated, move " + context.state_dir + "/ledger.db* away.",
                   retry_command(invocation)});
  }
  const auto state = obtain(context);
  if (!state) return fail(invocation, cluster, state.error());
  if (state->cluster != cluster) {
    return refuse(invocation, cluster, Reason::ClusterMismatch,
                  "the state was exported from cluster " + state->cluster + ", but " +
                      context.file + " describes " + cluster + "; nothing was changed");
  }
  auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  SystemRandom random;
  const auto term = import_state(context.state_dir, *state, random);
  if (!term) return fail(invocation, cluster, term.error());
  return print_state_result(
      invocation, file, cluster,
      "Imported the state of " + cluster + " from " + format_rfc3339(state->at) +
          " (coordinator term " + std::to_string(*term) +
          "). Once contacted, the nodes stop accepting the previous coordinator.",
      "skep up");
}

}  // namespace

int run_command(const Invocation& invocation, const StateExportOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (!has_ledger(context)) {
    return refuse(invocation, cluster, Reason::ClusterNotCreated,
                  "nothing to export: the cluster has not been created yet", {"skep up"});
  }
  if (path_exists(options.file)) {
    return refuse(invocation, cluster, Reason::FileExists, options.file + " already exists",
                  {"Choose another file name."});
  }
  const bool encrypt = options.encrypt || !options.passphrase_file.empty();
  const auto passphrase = encrypt ? read_new_passphrase(options.passphrase_file) : Secret{};
  if (!passphrase) return fail(invocation, cluster, passphrase.error());
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  const auto state = export_state(context.state_dir, cluster, **ledger, SystemClock().now().utc);
  if (!state) return fail(invocation, cluster, state.error());
  const auto bytes = encrypt ? encrypt_export(encode(*state), *passphrase) : encode(*state);
  if (!bytes) return fail(invocation, cluster, bytes.error());
  if (auto written = replace_file(options.file, *bytes, 0600); !written) {
    return fail(invocation, cluster, written.error());
  }
  return print_state_result(
      invocation, options.file, cluster,
      "Exported the state of " + cluster + " to " + options.file +
          (encrypt ? ". It is encrypted, and cannot be restored without the passphrase."
                   : ". Anyone who can read this file has full control of the cluster. To "
                     "protect an export with a passphrase, add --encrypt."),
      "skep state import FILE  # to restore it, next to a copy of " + context.file);
}

int run_command(const Invocation& invocation, const StateImportOptions& options) {
  return take_over_state(invocation, options.file,
                         [&](const ClusterContext&) { return read_state(options); });
}

int run_command(const Invocation& invocation, const StateRestoreOptions& options) {
  return take_over_state(invocation, options.recovery_key, [&](const ClusterContext& context) {
    return fetch_saved_state(context, options.recovery_key);
  });
}

}  // namespace skep::coordinator
