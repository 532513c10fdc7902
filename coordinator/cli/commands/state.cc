// skep state export FILE | import FILE: the ledger with its secrets and CA, to another machine.

#include <filesystem>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/random.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/runtime/state/transfer.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {
namespace {

int print_state_result(const Invocation& invocation, const std::string& file, const std::string& cluster,
         const std::string& message, const std::string& next) {
  if (invocation.json) {
    print_json(json_envelope(invocation.command, cluster, SystemClock().now().utc,
                                 {{"file", file}, {"words", message}}));
  } else {
    print(message + "\n  next   " + next + "\n");
  }
  return 0;
}

bool path_exists(const std::string& path) {
  std::error_code ec;
  return std::filesystem::exists(path, ec);
}

Result<StateFile> read_state(const std::string& file) {
  auto text = read_file(file, kMaxStateExportSize);
  if (!text) return std::move(text).error();
  if (!*text) return Error{Code::NotFound, file + ": no such file"};
  auto state = decode_state(**text);
  if (!state) return std::move(state).error().within(file);
  return state;
}

}  // namespace

int run_command(const Invocation& invocation, const StateExportOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (!has_ledger(context)) {
    return refuse(invocation, cluster, Reason::ClusterNotCreated, "there is no ledger here",
                  {"skep up"});
  }
  if (path_exists(options.file)) {
    return refuse(invocation, cluster, Reason::FileExists,
                  options.file + " is there already: it stays as it is");
  }
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  const auto state = export_state(context.state_dir, cluster, **ledger, SystemClock().now().utc);
  if (!state) return fail(invocation, cluster, state.error());
  if (auto written = replace_file(options.file, encode(*state), 0600); !written) {
    return fail(invocation, cluster, written.error());
  }
  return print_state_result(invocation, options.file, cluster,
              options.file + " holds the ledger of " + cluster +
                  " with its secrets and keys: whoever reads it owns the cluster",
              "skep state import FILE, beside a copy of " + context.file);
}

int run_command(const Invocation& invocation, const StateImportOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (auto allowed = check_state_access(context); !allowed) return fail(invocation, cluster, allowed.error());
  if (has_ledger(context)) {
    return refuse(invocation, cluster, Reason::LedgerExists,
                  "there is a ledger in " + context.state_dir + " already: nothing was changed",
                  {"move " + context.state_dir + "/ledger.db* elsewhere, if it is damaged or too old",
                   retry_command(invocation)});
  }
  const auto state = read_state(options.file);
  if (!state) return fail(invocation, cluster, state.error());
  if (state->cluster != cluster) {
    return refuse(invocation, cluster, Reason::ClusterMismatch,
                  options.file + " is of cluster " + state->cluster + ", and " + context.file +
                      " of " + cluster + ": nothing was changed");
  }
  auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  SystemRandom random;
  const auto term = import_state(context.state_dir, *state, random);
  if (!term) return fail(invocation, cluster, term.error());
  return print_state_result(invocation, options.file, cluster,
              "the ledger of " + cluster + " is here, in term " + std::to_string(*term) +
                  ": once a node has heard of it, it obeys the place it came from no more",
              "skep up");
}

}  // namespace skep::coordinator
