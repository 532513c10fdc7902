// The options and the entry point of each command.
//
// Each run_command() overload is defined in the file named after its command. It prints results and
// errors itself, and returns an exit status listed in skep(1). The help texts in ../parser
// describe the options.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "coordinator/cli/commands/limits.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/model/ledger/operation_params.h"
#include "protocol/stage.h"

namespace skep::coordinator {

struct AcknowledgeOptions {
  std::string node;  // Empty means all nodes.
};
int run_command(const Invocation& invocation, const AcknowledgeOptions& options);

struct AdoptOptions {
  std::string confirm;  // The cluster name, which replaces the prompt.
  std::string trust{};  // The node whose state counts if the nodes disagree.
};
int run_command(const Invocation& invocation, const AdoptOptions& options);

struct AlertsTestOptions {};
int run_command(const Invocation& invocation, const AlertsTestOptions& options);

struct BackupCreateOptions {
  std::string node;  // Empty means the backup node.
};
int run_command(const Invocation& invocation, const BackupCreateOptions& options);

struct BackupEventsOptions {
  std::string match;
  std::string since;  // Both as for parse_time_argument(), or empty.
  std::string until;
  std::uint32_t limit = 20;
};
int run_command(const Invocation& invocation, const BackupEventsOptions& options);

struct BackupListOptions {};
int run_command(const Invocation& invocation, const BackupListOptions& options);

struct BackupPruneOptions {
  bool dry_run = false;
};
int run_command(const Invocation& invocation, const BackupPruneOptions& options);

struct BackupVerifyOptions {
  std::string backup;  // Empty means the newest.
  std::string node;    // Empty means the backup node.
};
int run_command(const Invocation& invocation, const BackupVerifyOptions& options);

struct CancelOptions {
  std::vector<std::string> nodes;  // Without duplicates. Empty means all.
  bool surplus = false;
  Confirmation confirm;
};
int run_command(const Invocation& invocation, const CancelOptions& options);

struct CheckOptions {
  bool config_only = false;
};
int run_command(const Invocation& invocation, const CheckOptions& options);

struct CredentialsOptions {
  std::string user;
  bool rotate = false;
  bool password_only = false;
};
int run_command(const Invocation& invocation, const CredentialsOptions& options);

struct DiagnoseOptions {};
int run_command(const Invocation& invocation, const DiagnoseOptions& options);

struct DiskGiveOptions {
  std::string node;
  std::string disk;    // A device path on the node, such as "/dev/vdb".
  std::string serial;  // If not empty, replaces the prompt and must match the disk.
};
int run_command(const Invocation& invocation, const DiskGiveOptions& options);

struct DownOptions {
  bool purge = false;
  std::optional<std::string> wipe_data;  // The cluster name, or "" to prompt.
};
int run_command(const Invocation& invocation, const DownOptions& options);

struct EnvOptions {
  std::string node;
  bool swarm = false;
};
int run_command(const Invocation& invocation, const EnvOptions& options);

struct EventsOptions {
  std::string node;  // Empty means all nodes.
  std::size_t lines = kDefaultLineCount;
};
int run_command(const Invocation& invocation, const EventsOptions& options);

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
};
int run_command(const Invocation& invocation, const ImportOptions& options);

struct InitOptions {
  std::string provider;  // Empty for the default.
  std::string cluster = "vega";
};
int run_command(const Invocation& invocation, const InitOptions& options);

struct LocalConsoleOptions {
  std::string node;
};
int run_command(const Invocation& invocation, const LocalConsoleOptions& options);

struct LocalCutOptions {
  std::string node;
};
int run_command(const Invocation& invocation, const LocalCutOptions& options);

struct LocalDestroyOptions {};
int run_command(const Invocation& invocation, const LocalDestroyOptions& options);

struct LocalListOptions {};
int run_command(const Invocation& invocation, const LocalListOptions& options);

struct LocalStartOptions {
  std::string node;
};
int run_command(const Invocation& invocation, const LocalStartOptions& options);

struct LogsOptions {
  std::string node;
  std::string container = "db";  // "db", "consul" or "agent".
  std::size_t lines = kDefaultLineCount;
  bool follow = false;
};
int run_command(const Invocation& invocation, const LogsOptions& options);

struct OperationAbortOptions {
  std::optional<std::uint64_t> id;  // If set, it must be the ID of the current operation.
};
int run_command(const Invocation& invocation, const OperationAbortOptions& options);

struct OperationListOptions {};
int run_command(const Invocation& invocation, const OperationListOptions& options);

struct OperationResumeOptions {};
int run_command(const Invocation& invocation, const OperationResumeOptions& options);

struct OperationShowOptions {
  std::optional<std::uint64_t> id;  // The default is the current or else the last operation.
};
int run_command(const Invocation& invocation, const OperationShowOptions& options);

struct OrphansOptions {
  bool cancel = false;
  Confirmation confirm;
};
int run_command(const Invocation& invocation, const OrphansOptions& options);

struct PauseOptions {
  NodeSelection nodes;
};
int run_command(const Invocation& invocation, const PauseOptions& options);

struct PlanOptions {
  bool exit_code = false;
};
int run_command(const Invocation& invocation, const PlanOptions& options);

struct RebuildOptions {
  bool dry_run = false;
  Confirmation confirm;
  bool skip_checks = false;
};
int run_command(const Invocation& invocation, const RebuildOptions& options);

struct RecoverOptions {
  std::vector<std::string> missing;
  std::vector<std::string> assume_off;
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool dry_run = false;
};
int run_command(const Invocation& invocation, const RecoverOptions& options);

struct ReplaceOptions {
  NodeSelection nodes;
  std::vector<std::string> addresses;      // --with: the new host of each node.
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool order = false;                      // Approves the price of new machines without a prompt.
  Confirmation confirm;
  bool skip_checks = false;
};
int run_command(const Invocation& invocation, const ReplaceOptions& options);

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
};
int run_command(const Invocation& invocation, const RestoreOptions& options);

struct ResumeOptions {
  NodeSelection nodes;
};
int run_command(const Invocation& invocation, const ResumeOptions& options);

struct ResyncOptions {
  std::string node;
  std::string donor;  // Empty lets Skep choose.
};
int run_command(const Invocation& invocation, const ResyncOptions& options);

struct RotateOptions {
  RotateParams params;
};
int run_command(const Invocation& invocation, const RotateOptions& options);

struct ServeOptions {
  bool install = false;
};
int run_command(const Invocation& invocation, const ServeOptions& options);

struct SetAsideDeleteOptions {
  std::string node;
  std::string name;
  Confirmation confirm;
};
int run_command(const Invocation& invocation, const SetAsideDeleteOptions& options);

struct SetAsideExportOptions {
  std::string node;
  std::string name;
  std::string database;             // Empty means all databases.
  std::vector<std::string> tables;  // Empty means all tables.
  bool tar = false;
};
int run_command(const Invocation& invocation, const SetAsideExportOptions& options);

struct SetAsideListOptions {
  std::string node;  // Empty means all nodes.
};
int run_command(const Invocation& invocation, const SetAsideListOptions& options);

struct SettleOptions {
  std::string node;
  Confirmation confirm;
};
int run_command(const Invocation& invocation, const SettleOptions& options);

struct SqlOptions {
  std::string node;
  std::optional<std::string> statement;  // Never blank.
};
int run_command(const Invocation& invocation, const SqlOptions& options);

struct SshOptions {
  std::string node;
  std::vector<std::string> command;  // The arguments after "--". Empty opens a shell.
};
int run_command(const Invocation& invocation, const SshOptions& options);

/// For every command whose options are simply the parameters of an operation, such as `restart`.
struct StartOperationOptions {
  OperationParams params;
};
int run_command(const Invocation& invocation, const StartOperationOptions& options);

struct StateExportOptions {
  std::string file;
  bool encrypt = false;
  std::string passphrase_file{};  // Implies `encrypt`.
};
int run_command(const Invocation& invocation, const StateExportOptions& options);

struct StateImportOptions {
  std::string file;
  std::string passphrase_file{};
};
int run_command(const Invocation& invocation, const StateImportOptions& options);

struct StateRestoreOptions {
  std::string recovery_key;
};
int run_command(const Invocation& invocation, const StateRestoreOptions& options);

struct StatusOptions {
  bool watch = false;
  bool exit_code = false;
};
int run_command(const Invocation& invocation, const StatusOptions& options);

struct TopOptions {
  bool once = false;
};
int run_command(const Invocation& invocation, const TopOptions& options);

struct UiOptions {
  std::optional<std::string> listen;  // "ADDRESS:PORT".
  bool new_token = false;
};
int run_command(const Invocation& invocation, const UiOptions& options);

struct UninstallOptions {
  std::string host;  // A former node's name, or [USER@]ADDRESS[:PORT]. Empty means the cluster.
  std::string key;   // The SSH key for `host`. If empty, that of the first node is used.
  std::vector<std::string> missing;
  std::optional<std::string> wipe_data;  // The cluster name, or "" to prompt.
};
int run_command(const Invocation& invocation, const UninstallOptions& options);

struct UpOptions {
  protocol::Stage until = protocol::Stage::Serving;
  std::optional<std::int64_t> lose_after;  // Transactions after this seqno may be discarded.
  bool order = false;                      // Approves the price of new machines without a prompt.
  Confirmation confirm;                    // Confirms the removal of nodes.
  bool have_backup = false;
  bool skip_checks = false;
};
int run_command(const Invocation& invocation, const UpOptions& options);

struct VerifyOptions {
  bool data = false;
};
int run_command(const Invocation& invocation, const VerifyOptions& options);

struct WhyOptions {
  std::string node;  // Empty for all problems.
};
int run_command(const Invocation& invocation, const WhyOptions& options);

/// Selects a command and holds its options.
using CommandOptions = std::variant<
    AcknowledgeOptions, AdoptOptions, AlertsTestOptions, BackupCreateOptions, BackupEventsOptions,
    BackupListOptions, BackupPruneOptions, BackupVerifyOptions, CancelOptions, CheckOptions,
    CredentialsOptions, DiagnoseOptions, DiskGiveOptions, DownOptions, EnvOptions, EventsOptions,
    ImportOptions, InitOptions, LocalConsoleOptions, LocalCutOptions, LocalDestroyOptions,
    LocalListOptions, LocalStartOptions, LogsOptions, OperationAbortOptions, OperationListOptions,
    OperationResumeOptions, OperationShowOptions, OrphansOptions, PauseOptions, PlanOptions,
    RebuildOptions, RecoverOptions, ReplaceOptions, RestoreOptions, ResumeOptions, ResyncOptions,
    RotateOptions, ServeOptions, SetAsideDeleteOptions, SetAsideExportOptions, SetAsideListOptions,
    SettleOptions, SqlOptions, SshOptions, StartOperationOptions, StateExportOptions,
    StateImportOptions, StateRestoreOptions, StatusOptions, TopOptions, UiOptions, UninstallOptions,
    UpOptions, VerifyOptions, WhyOptions>;

}  // namespace skep::coordinator
