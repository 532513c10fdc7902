// Tasks: one-time work that an operation asks of a node, such as a reboot.
//
// A task is part of the node's spec. The agent runs it on a worker of its own, stores the result on
// disk and repeats that result in every health sample. An ID that has a result never runs again.

#pragma once

#include <cstdint>
#include <string>

#include "common/reason.h"
#include "common/result.h"
#include "protocol/backup/job.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/spec/accounts.h"
#include "protocol/spec/alter.h"
#include "protocol/spec/checksums.h"
#include "protocol/spec/galera.h"
#include "protocol/spec/repair.h"

namespace skep::protocol {

enum class TaskKind : std::uint8_t {
  Drain,             // Waits, for a limited time, until the member's clients have disconnected.
  UpdatePackages,    // Updates the operating system's packages.
  Reboot,            // Reboots the machine. Succeeds once the boot ID has changed.
  ValidateSettings,  // Pulls the image of TaskSpec::server and tries the settings with its binary.
  ApplySettings,     // Sets dynamic variables on the running member.
  CheckUpgrade,      // Checks that the running member is ready for a major upgrade.
  UpgradeTables,     // Runs mariadb-upgrade on the running member.
  SetDataAside,      // Renames the data directory of the stopped member.
  ApplyAccounts,     // Makes the databases and users match NodeSpec::accounts.
  RunInitScripts,    // Runs those scripts of NodeSpec::accounts that have not run yet.
  BackupJob,         // Has the backup service run TaskSpec::job. Withdrawing it cancels the job.
  ChecksumTables,    // Reads the page of tables that TaskSpec::checksums describes.
  RepairTable,       // Runs the phase of a table's repair that TaskSpec::repair describes.
  AlterTable,        // Runs the phase of a schema change that TaskSpec::alter describes.
  DiscardData,       // Deletes TaskSpec::copy, or else the data directory of the stopped member.
  TryEncryption,     // Checks that the node could encrypt its data disk, and unlock it.
  WipeDisk,          // Gives up everything on the data disk, so that it is formatted encrypted.
};

constexpr auto enum_names(TaskKind) {
  return std::to_array<std::string_view>(
      {"drain", "update_packages", "reboot", "validate_settings", "apply_settings", "check_upgrade",
       "upgrade_tables", "set_data_aside", "apply_accounts", "run_init_scripts", "backup_job",
       "checksum_tables", "repair_table", "alter_table", "discard_data", "try_encryption",
       "wipe_disk"});
}

struct TaskSpec {
  std::uint64_t id = 0;  // Unique in the cluster, and increasing.
  TaskKind kind = TaskKind::Drain;
  ServerSettings server{};                // ValidateSettings, ApplySettings: the new settings.
  ServerSettings previous{};              // ApplySettings: the settings that the member has now.
  std::optional<BackupJobRequest> job{};  // BackupJob.
  std::optional<ChecksumRequest> checksums{};  // ChecksumTables.
  std::optional<RepairRequest> repair{};       // RepairTable.
  std::optional<AlterRequest> alter{};         // AlterTable.
  std::string copy{};        // DiscardData: the name of a copy that was set aside.
  bool keeps_proxy = false;  // Drain: the proxy will keep running, so its clients may stay.

  bool loads_image() const {
    return kind == TaskKind::ValidateSettings || kind == TaskKind::AlterTable;
  }
  bool operator==(const TaskSpec&) const = default;
};

enum class TaskState : std::uint8_t { Running, Succeeded, Failed };

constexpr EnumNames<3> enum_names(TaskState) {
  return {"running", "succeeded", "failed"};
}

struct TaskStatus {
  std::uint64_t id = 0;
  TaskState state = TaskState::Running;
  std::string message{};  // For display: the current activity, the result or the error.
  ReasonCode reason{};    // Set if the task has failed.
  Explanation explanation{};
  AccountsResult accounts{};             // Set if ApplyAccounts or RunInitScripts has succeeded.
  std::optional<BackupJobResult> job{};  // Set if BackupJob has succeeded.
  std::optional<ChecksumResult> checksums{};  // Set if ChecksumTables has succeeded.
  /// Also set on ChecksumRequest::source_reader. It has no seqno.
  std::optional<ChecksumResult> source_checksums{};
  bool operator==(const TaskStatus&) const = default;
};

}  // namespace skep::protocol
