#include "agent/tasks/task.h"

#include "agent/tasks/accounts/apply_accounts.h"
#include "agent/tasks/accounts/run_init_scripts.h"
#include "agent/tasks/alter/alter_table.h"
#include "agent/tasks/apply_settings.h"
#include "agent/tasks/backup_job.h"
#include "agent/tasks/check_upgrade.h"
#include "agent/tasks/checksums/checksum_tables.h"
#include "agent/tasks/discard_data.h"
#include "agent/tasks/drain.h"
#include "agent/tasks/encryption_tasks.h"
#include "agent/tasks/host_tasks.h"
#include "agent/tasks/repair/repair_table.h"
#include "agent/tasks/set_data_aside.h"
#include "agent/tasks/upgrade_tables.h"
#include "agent/tasks/validate_settings.h"

namespace skep::agent::tasks {

std::unique_ptr<Task> make_task(const Context& context) {
  using protocol::TaskKind;
  switch (context.spec.task->kind) {
    case TaskKind::UpdatePackages:
      return std::make_unique<UpdatePackagesTask>();
    case TaskKind::Reboot:
      return std::make_unique<RebootTask>();
    case TaskKind::ValidateSettings:
      return std::make_unique<ValidateSettingsTask>();
    case TaskKind::ApplySettings:
      return std::make_unique<ApplySettingsTask>();
    case TaskKind::CheckUpgrade:
      return std::make_unique<CheckUpgradeTask>();
    case TaskKind::ApplyAccounts:
      return std::make_unique<accounts::ApplyAccountsTask>();
    case TaskKind::RunInitScripts:
      return std::make_unique<accounts::RunInitScriptsTask>();
    case TaskKind::UpgradeTables:
      return std::make_unique<UpgradeTablesTask>();
    case TaskKind::DiscardData:
      return std::make_unique<DiscardDataTask>(*context.spec.task);
    case TaskKind::TryEncryption:
      return std::make_unique<TryEncryptionTask>(context);
    case TaskKind::WipeDisk:
      return std::make_unique<WipeDiskTask>();
    case TaskKind::SetDataAside:
      return std::make_unique<SetDataAsideTask>();
    case TaskKind::BackupJob:
      return std::make_unique<BackupJobTask>(context.spec);
    case TaskKind::ChecksumTables:
      return std::make_unique<ChecksumTablesTask>();
    case TaskKind::RepairTable:
      return std::make_unique<RepairTableTask>();
    case TaskKind::AlterTable:
      if (context.spec.task->alter->phase == protocol::AlterPhase::CleanUp)
        return std::make_unique<AlterCleanUpTask>();
      return std::make_unique<AlterTableTask>();
    case TaskKind::Drain:
      break;
  }
  return std::make_unique<DrainTask>();
}

}  // namespace skep::agent::tasks
