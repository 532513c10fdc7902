// The options and the entry point of each command.
//
// Each execute() overload is defined in the file named after its command. It prints its result and
// returns an exit status listed in skep(1), or returns an error for run_command() to print. The
// help texts in ../parser describe the options.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/ledger/operation_params.h"
#include "protocol/stage.h"

namespace skep::coordinator {

struct AcknowledgeOptions {
  std::string node;  // Empty means all nodes.
};
Result<int> execute(const Invocation&, const ClusterContext&, const AcknowledgeOptions&);

struct AdoptOptions {
  std::string confirm;  // The cluster name, which replaces the prompt.
  std::string trust{};  // The node whose state counts if the nodes disagree.
};
Result<int> execute(const Invocation&, const ClusterContext&, const AdoptOptions&);

struct AlterOptions {
  std::string table;  // "shop.orders"
  std::string change;
  bool dry_run = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const AlterOptions&);

struct AlertsTestOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const AlertsTestOptions&);

struct BackupCreateOptions {
  std::string node;  // Empty means the backup node.
};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupCreateOptions&);

struct BackupEventsOptions {
  std::string match;
  std::string since;  // Both as for parse_time_argument(), or empty.
  std::string until;
  std::uint32_t limit = 20;
};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupEventsOptions&);

struct BackupListOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupListOptions&);

struct BackupPruneOptions {
  bool dry_run = false;
  std::vector<std::string> remove;
  std::vector<std::string> accept;
};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupPruneOptions&);

struct BackupRepairOptions {
  bool forget_lost = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupRepairOptions&);

struct BackupVerifyOptions {
  std::string backup;  // Empty means the newest.
  std::string node;    // Empty means the backup node.
};
Result<int> execute(const Invocation&, const ClusterContext&, const BackupVerifyOptions&);

struct CancelOptions {
  std::vector<std::string> nodes;  // Without duplicates. Empty means all.
  bool surplus = false;
  Confirmation confirm;
};
Result<int> execute(const Invocation&, const ClusterContext&, const CancelOptions&);

struct CheckOptions {
  bool config_only = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const CheckOptions&);

struct CredentialsOptions {
  std::string user;
  bool rotate = false;
  bool password_only = false;
  std::string format{};  // One of driver_formats(), or empty.
  std::string ca_out{};
};
Result<int> execute(const Invocation&, const ClusterContext&, const CredentialsOptions&);

struct DiagnoseOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const DiagnoseOptions&);

struct DiscardOptions {
  std::string machine;
  Confirmation confirm;
};
Result<int> execute(const Invocation&, const ClusterContext&, const DiscardOptions&);

struct DiskEncryptOptions {
  std::vector<std::string> nodes;  // Empty for all.
};
Result<int> execute(const Invocation&, const ClusterContext&, const DiskEncryptOptions&);

struct DiskGiveOptions {
  std::string node;
  std::string disk;    // A device path on the node, such as "/dev/vdb".
  std::string serial;  // If not empty, replaces the prompt and must match the disk.
};
Result<int> execute(const Invocation&, const ClusterContext&, const DiskGiveOptions&);

struct DiskPassphraseOptions {
  std::string node;
};
Result<int> execute(const Invocation&, const ClusterContext&, const DiskPassphraseOptions&);

struct DownOptions {
  bool purge = false;
  std::optional<std::string> wipe_data;  // The cluster name, or "" to prompt.
};
Result<int> execute(const Invocation&, const ClusterContext&, const DownOptions&);

struct EnvOptions {
  std::string node;
  bool swarm = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const EnvOptions&);

struct EventsOptions {
  std::string node;  // Empty means all nodes.
  std::size_t lines = kDefaultLineCount;
};
Result<int> execute(const Invocation&, const ClusterContext&, const EventsOptions&);

struct ImportOptions {
  std::string file;
  std::string database;  // For a dump that selects none.
  bool dry_run = false;
  std::string from{};  // The URL of a running server. It may contain a password.
  std::string password_file{};
  std::string ca_file{};
  bool status = false;
  bool cutover = false;
  bool abort = false;
  std::string seed{};  // The file with a mariadb-backup stream of the source. "-" is stdin.
  bool compare = false;
  bool compare_all = false;  // In the cutover, even if `compare` has been run.

  bool is_live() const { return !from.empty() || status || compare || cutover || abort; }
};
Result<int> execute(const Invocation&, const ClusterContext&, const ImportOptions&);

struct InitOptions {
  std::string provider;  // Empty for the default.
  std::string cluster = "vega";
};
Result<int> execute(const Invocation&, const ClusterContext&, const InitOptions&);

struct LocalConsoleOptions {
  std::string node;
};
Result<int> execute(const Invocation&, const ClusterContext&, const LocalConsoleOptions&);

struct LocalCutOptions {
  std::string node;
};
Result<int> execute(const Invocation&, const ClusterContext&, const LocalCutOptions&);

struct LocalDestroyOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const LocalDestroyOptions&);

struct LocalListOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const LocalListOptions&);

struct LocalStartOptions {
  std::string node;
};
Result<int> execute(const Invocation&, const ClusterContext&, const LocalStartOptions&);

struct LogsOptions {
  std::string node;
  std::string container = "db";  // "db", "consul" or "agent".
  std::size_t lines = kDefaultLineCount;
  bool follow = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const LogsOptions&);

struct OperationAbortOptions {
  std::optional<std::uint64_t> id;  // If set, it must be the ID of the current operation.
};
Result<int> execute(const Invocation&, const ClusterContext&, const OperationAbortOptions&);

struct OperationListOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const OperationListOptions&);

struct OperationResumeOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const OperationResumeOptions&);

struct OperationShowOptions {
  std::optional<std::uint64_t> id;  // The default is the current or else the last operation.
};
Result<int> execute(const Invocation&, const ClusterContext&, const OperationShowOptions&);

struct OrphansOptions {
  bool cancel = false;
  Confirmation confirm;
};
Result<int> execute(const Invocation&, const ClusterContext&, const OrphansOptions&);

struct PauseOptions {
  NodeSelection nodes;
};
Result<int> execute(const Invocation&, const ClusterContext&, const PauseOptions&);

struct PlanOptions {
  bool exit_code = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const PlanOptions&);

struct PromoteOptions {
  bool dry_run = false;
  bool force = false;  // Accepts a state that may be outdated.
};
Result<int> execute(const Invocation&, const ClusterContext&, const PromoteOptions&);

struct RebuildOptions {
  bool dry_run = false;
  Confirmation confirm;
  bool skip_checks = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const RebuildOptions&);

struct RecoverOptions {
  std::vector<std::string> missing;
  std::vector<std::string> assume_off;
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool dry_run = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const RecoverOptions&);

struct RepairOptions {
  std::string table;  // "DATABASE.TABLE", or the name of the trigger or view.
  std::string source;
  bool trigger = false;
  bool view = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const RepairOptions&);

struct ReplaceOptions {
  NodeSelection nodes;
  std::vector<std::string> addresses;      // --with: the new host of each node.
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool order = false;                      // Approves the price of new machines without a prompt.
  Confirmation confirm;
  bool skip_checks = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplaceOptions&);

struct ReplicaAddOptions {
  std::string name;
  bool promotable = false;
  std::string subnet;  // In CIDR notation, or empty.
  std::string file;    // Empty means NAME.pairing.
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaAddOptions&);

struct ReplicaConfirmOptions {
  Confirmation confirm;  // The cluster name.
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaConfirmOptions&);

struct ReplicaExportOptions {
  std::string file;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaExportOptions&);

struct ReplicaPromoteOptions {
  Confirmation confirm;  // The cluster name.
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaPromoteOptions&);

struct ReplicaRemoveOptions {
  std::string name;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaRemoveOptions&);

struct ReplicaResumeOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaResumeOptions&);

struct ReplicaSeedOptions {
  Confirmation confirm;  // The cluster name.
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaSeedOptions&);

struct ReplicaStopOptions {
  std::string before;  // A GTID.
};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaStopOptions&);

struct ReplicaSwitchOptions {};
Result<int> execute(const Invocation&, const ClusterContext&, const ReplicaSwitchOptions&);

struct RestoreOptions {
  std::string backup;  // Empty lets Skep choose.
  std::string to_time;
  std::string to_gtid;
  std::string database;  // If set, only this database is recovered, under the name `as_name`.
  std::string as_name;
  std::string from_cluster;
  std::string recovery_key;
  Confirmation confirm;  // The cluster name.
  bool order = false;    // This and the next are as for `skep up`, if the cluster is new.
  bool skip_checks = false;
  bool dry_run = false;
  bool discard_old_data = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const RestoreOptions&);

struct ResumeOptions {
  NodeSelection nodes;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ResumeOptions&);

struct ResyncOptions {
  std::string node;
  std::string donor;  // Empty lets Skep choose.
  bool discard_old_data = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ResyncOptions&);

struct RotateOptions {
  RotateParams params;
};
Result<int> execute(const Invocation&, const ClusterContext&, const RotateOptions&);

struct SchedulerOptions {
  bool enable = false;
  std::vector<std::string> names{};  // Each is DATABASE or DATABASE.EVENT. Empty means all.
};
Result<int> execute(const Invocation&, const ClusterContext&, const SchedulerOptions&);

struct ServeOptions {
  bool standby = false;
  std::string export_file{};  // For `standby`: the state to start from.
  std::string passphrase_file{};
  bool install = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const ServeOptions&);

struct SetAsideDeleteOptions {
  std::string node;
  std::string name;
  Confirmation confirm;
};
Result<int> execute(const Invocation&, const ClusterContext&, const SetAsideDeleteOptions&);

struct SetAsideExportOptions {
  std::string node;
  std::string name;
  std::string database;             // Empty means all databases.
  std::vector<std::string> tables;  // Empty means all tables.
  bool tar = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const SetAsideExportOptions&);

struct SetAsideListOptions {
  std::string node;  // Empty means all nodes.
};
Result<int> execute(const Invocation&, const ClusterContext&, const SetAsideListOptions&);

struct SettleOptions {
  std::string node;
  Confirmation confirm;
};
Result<int> execute(const Invocation&, const ClusterContext&, const SettleOptions&);

struct SqlOptions {
  std::string node;
  std::optional<std::string> statement;  // Never blank.
};
Result<int> execute(const Invocation&, const ClusterContext&, const SqlOptions&);

struct SshOptions {
  std::string node;
  std::vector<std::string> command;  // The arguments after "--". Empty opens a shell.
};
Result<int> execute(const Invocation&, const ClusterContext&, const SshOptions&);

/// For every command whose options are simply the parameters of an operation, such as `restart`.
struct StartOperationOptions {
  OperationParams params;
};
Result<int> execute(const Invocation&, const ClusterContext&, const StartOperationOptions&);

struct StateExportOptions {
  std::string file;
  bool encrypt = false;
  std::string passphrase_file{};  // Implies `encrypt`.
};
Result<int> execute(const Invocation&, const ClusterContext&, const StateExportOptions&);

struct StateImportOptions {
  std::string file;
  std::string passphrase_file{};
};
Result<int> execute(const Invocation&, const ClusterContext&, const StateImportOptions&);

struct StateRestoreOptions {
  std::string recovery_key;
};
Result<int> execute(const Invocation&, const ClusterContext&, const StateRestoreOptions&);

struct StatusOptions {
  bool watch = false;
  bool exit_code = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const StatusOptions&);

struct QueriesOptions {
  std::string node;           // Empty for all members.
  std::string sort = "time";  // Or "calls" or "rows".
  bool full = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const QueriesOptions&);

struct TopOptions {
  bool once = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const TopOptions&);

struct UiOptions {
  std::optional<std::string> listen;  // "ADDRESS:PORT".
  bool new_token = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const UiOptions&);

struct UninstallOptions {
  std::string host;  // A former node's name, or [USER@]ADDRESS[:PORT]. Empty means the cluster.
  std::string key;   // The SSH key for `host`. If empty, that of the first node is used.
  std::vector<std::string> missing;
  std::optional<std::string> wipe_data;  // The cluster name, or "" to prompt.
};
Result<int> execute(const Invocation&, const ClusterContext&, const UninstallOptions&);

struct UpOptions {
  protocol::Stage until = protocol::Stage::Serving;
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool order = false;                      // Approves the price of new machines without a prompt.
  Confirmation confirm;                    // Confirms the removal of nodes.
  bool have_backup = false;
  bool skip_checks = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const UpOptions&);

struct VerifyOptions {
  bool data = false;
};
Result<int> execute(const Invocation&, const ClusterContext&, const VerifyOptions&);

struct WhyOptions {
  std::string node;  // Empty for all problems.
};
Result<int> execute(const Invocation&, const ClusterContext&, const WhyOptions&);

/// Selects a command and holds its options.
using CommandOptions = std::variant<
    AcknowledgeOptions, AdoptOptions, AlertsTestOptions, AlterOptions, BackupCreateOptions,
    BackupEventsOptions, BackupListOptions, BackupPruneOptions, BackupRepairOptions,
    BackupVerifyOptions, CancelOptions, CheckOptions, CredentialsOptions, DiagnoseOptions,
    DiscardOptions, DiskEncryptOptions, DiskGiveOptions, DiskPassphraseOptions, DownOptions,
    EnvOptions, EventsOptions, ImportOptions, InitOptions, LocalConsoleOptions, LocalCutOptions,
    LocalDestroyOptions, LocalListOptions, LocalStartOptions, LogsOptions, OperationAbortOptions,
    OperationListOptions, OperationResumeOptions, OperationShowOptions, OrphansOptions,
    PauseOptions, PlanOptions, PromoteOptions, QueriesOptions, RebuildOptions, RecoverOptions,
    RepairOptions, ReplaceOptions, ReplicaAddOptions, ReplicaConfirmOptions, ReplicaExportOptions,
    ReplicaPromoteOptions, ReplicaRemoveOptions, ReplicaResumeOptions, ReplicaSeedOptions,
    ReplicaStopOptions, ReplicaSwitchOptions, RestoreOptions, ResumeOptions, ResyncOptions,
    RotateOptions, SchedulerOptions, ServeOptions, SetAsideDeleteOptions, SetAsideExportOptions,
    SetAsideListOptions, SettleOptions, SqlOptions, SshOptions, StartOperationOptions,
    StateExportOptions, StateImportOptions, StateRestoreOptions, StatusOptions, TopOptions,
    UiOptions, UninstallOptions, UpOptions, VerifyOptions, WhyOptions>;

/// Loads skep.yaml, executes the command and prints any error. Returns the exit status.
int run_command(const Invocation& invocation, const CommandOptions& options);

}  // namespace skep::coordinator
