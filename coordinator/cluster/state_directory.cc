#include "coordinator/cluster/state_directory.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "common/explanation.h"
#include "common/files.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "common/reasons/state.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/state/standby_copy.h"
#include "coordinator/store/identity.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

constexpr std::uint32_t kOwnerOnly = 0700;

std::string ledger_path(const ClusterContext& context) {
  return context.state_dir + "/ledger.db";
}

/// applied.yaml is written only while a ledger is open, so it shows that one existed. An `adopt`
/// that failed leaves it as applied.yaml.before.
bool has_lost_ledger(const ClusterContext& context) {
  std::error_code ec;
  const std::string applied = applied_config_path(context);
  const bool had_ledger = fs::exists(applied, ec) || fs::exists(applied + ".before", ec);
  return had_ledger && (!has_ledger(context) || fs::is_empty(ledger_path(context), ec));
}

Result<void> claim_for_cluster(Ledger& ledger, const std::string& name) {
  RETURN_IF_ERROR(check_cluster_name(ledger, name));
  return ledger.has(fact::kClusterName) ? Result<void>{} : ledger.put({{fact::kClusterName, name}});
}

}  // namespace

std::string applied_config_path(const ClusterContext& context) {
  return context.state_dir + "/applied.yaml";
}

std::string copied_key_path(const std::string& directory, const NodeId& node) {
  return directory + "/node-keys/" + node.value;
}

bool is_half_moved(const ClusterContext& context) {
  std::error_code ec;
  // A permission error does not count as "not found".
  return fs::status(context.state_dir, ec).type() == fs::file_type::not_found &&
         fs::exists(context.state_dir + ".moved/ledger.db", ec);
}

Result<void> create_state_directory(const ClusterContext& context) {
  if (is_half_moved(context)) {
    return Error{Code::Refused,
                 "`skep serve --install` was interrupted while moving " + context.state_dir,
                 Reason::InstallInterrupted,
                 {.fix = {"sudo skep serve --install"}}};
  }
  return make_directory(context.state_dir, kOwnerOnly);
}

Result<void> check_state_access(const ClusterContext& context) {
  if (::access(context.state_dir.c_str(), R_OK) == 0 || errno != EACCES) return {};
  return Error{Code::Refused,
               "cannot read " + context.state_dir + ": permission denied",
               Reason::RootRequired,
               {.fix = {"Run this command with sudo."}}};
}

bool has_ledger(const ClusterContext& context) {
  std::error_code ec;
  // After a permission error, assume that it exists: open_ledger() then asks for sudo.
  return fs::status(ledger_path(context), ec).type() != fs::file_type::not_found;
}

Result<void> check_cluster_name(const Ledger& ledger, const std::string& name) {
  const std::string known = ledger.facts().find(fact::kClusterName).value_or(name);
  if (known == name) return {};
  return Error{
      Code::Refused,
      "the ledger in this directory belongs to cluster " + known + ", not " + name,
      Reason::ClusterMismatch,
      {.fix = {"Restore the name in skep.yaml, or use a separate directory for each cluster."}}};
}

Result<void> check_same_cluster(const ClusterContext& context, const StateFile& state) {
  if (state.cluster == context.config.cluster) return {};
  return refusal(Reason::ClusterMismatch, "the state was exported from cluster " + state.cluster +
                                              ", but " + context.file + " describes " +
                                              context.config.cluster + "; nothing was changed");
}

Result<std::unique_ptr<Ledger>> open_ledger(const ClusterContext& context) {
  RETURN_IF_ERROR(create_state_directory(context));
  RETURN_IF_ERROR(check_state_access(context));
  if (is_waiting_standby(context.state_dir)) {
    return Error{Code::Refused,
                 "this machine is a standby, and does not manage the cluster",
                 Reason::NotPromoted,
                 {.fix = {"Run this command on the service's machine.",
                          "skep promote --dry-run  # shows whether the service is running",
                          "skep promote  # to manage the cluster from here"}}};
  }
  if (has_lost_ledger(context)) {
    return Error{
        Code::Refused,
        ledger_path(context) + " is missing or empty, but this directory has managed a cluster",
        Reason::LedgerLost,
        {.fix = {"Move any remaining ledger.db* files away.",
                 "skep state restore --recovery-key recovery.key  # if the cluster has backups",
                 "skep state import FILE  # if you have an export",
                 "skep state adopt  # otherwise"}}};
  }
  auto ledger = open_sqlite_ledger(ledger_path(context));
  if (!ledger) return std::move(ledger).error().within(ledger_path(context));
  RETURN_IF_ERROR(claim_for_cluster(**ledger, context.config.cluster));
  return ledger;
}

Result<std::unique_ptr<Ledger>> open_ledger_or_empty(const ClusterContext& context) {
  if (has_ledger(context) || has_lost_ledger(context) || is_waiting_standby(context.state_dir))
    return open_ledger(context);
  return make_memory_ledger();
}

Result<std::unique_ptr<const Ledger>> read_ledger(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger_or_empty(context));
  return std::unique_ptr<const Ledger>(std::move(ledger));
}

bool is_standby(const ClusterContext& context) {
  const auto ledger = read_ledger(context);
  return ledger ? (*ledger)->has(fact::kStandby) : is_waiting_standby(context.state_dir);
}

bool is_kept_machine(const ClusterContext& context, const std::string& name) {
  const auto ledger = read_ledger(context);
  return ledger && (*ledger)->has(fact::kKeptMachine.of(name));
}

Result<ClusterId> ensure_cluster_id(const ClusterContext& context) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger(context));
  SystemRandom random;
  ASSIGN_OR_RETURN(auto known, load_or_create_identity(*ledger, random));
  return known.cluster;
}

}  // namespace skep::coordinator
