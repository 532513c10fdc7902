// The commands for backups.

#include "coordinator/cli/parser/command_table.h"

namespace skep::coordinator {
namespace {

void add_job_node(CLI::App& app, std::string& node) {
  app.add_option("--node", node, "Run on this node (default: one that is not the writer)")
      ->option_text("NODE");
}

void add_backup_events_command(const CommandGroup& backup) {
  auto events = backup.add<BackupEventsOptions>(
      {.name = "events",
       .summary = "Find a statement in the archived binlogs",
       .details = "Prints the time and GTID of each matching transaction, and the command that "
                  "restores to just before it. A TIME is 2026-11-23T14:05:00Z, "
                  "\"2026-11-23 15:05 +01:00\" or \"10m ago\".",
       .examples = {"backup events --match \"DROP TABLE\"",
                    "backup events --match shop.orders --since \"2h ago\""}});
  events.app
      .add_option("--match", events.options.match,
                  "Part of a statement or table name. Case and backticks are ignored")
      ->option_text("TEXT");
  events.app.add_option("--since", events.options.since, "Skip earlier transactions")
      ->option_text("TIME");
  events.app.add_option("--until", events.options.until, "Skip later transactions")
      ->option_text("TIME");
  events.app.add_option("-n", events.options.limit, "Show the newest N matches (default: 20)")
      ->option_text("N")
      ->check(CLI::Range(1, 1'000));
}

}  // namespace

void add_backup_commands(const CommandGroup& group) {
  const CommandGroup backup =
      group.add_parent("backup", "Create, list, verify, prune, repair or search backups");
  auto create = backup.add<BackupCreateOptions>(
      {.name = "create",
       .summary = "Take a backup now",
       .details = "The cluster keeps serving. Ctrl-C cancels the backup. If the command is killed "
                  "or loses its connection, the backup continues; run it again to follow it.",
       .examples = {"backup create"}});
  add_job_node(create.app, create.options.node);

  backup.add<BackupListOptions>(
      {.name = "list",
       .summary = "List the backups and the times that can be restored",
       .details = "If no node is reachable, reads the repository from this computer.",
       .examples = {"backup list"}});

  auto check = backup.add<BackupVerifyOptions>(
      {.name = "verify",
       .summary = "Restore a backup into a scratch container and check its tables",
       .details = "The live data is not touched. The node needs space for a second copy.",
       .examples = {"backup verify", "backup verify 4f2a91c7"}});
  check.app.add_option("BACKUP", check.options.backup,
                       "ID from `skep backup list` (default: the newest)");
  add_job_node(check.app, check.options.node);

  auto prune = backup.add<BackupPruneOptions>(
      {.name = "prune",
       .summary = "Remove the backups and binlogs that backup.keep no longer covers",
       .details = "The cluster also does this by itself. The last verified backup always stays.",
       .examples = {"backup prune --dry-run", "backup prune"}});
  prune.app.add_flag("--dry-run", prune.options.dry_run, "Show what would be removed");
  prune.app
      .add_option("--remove", prune.options.remove,
                  "Only remove these snapshots, which a stopped prune has named")
      ->option_text("ID...");
  prune.app
      .add_option("--accept", prune.options.accept,
                  "Only record that these snapshots are genuine, so that pruning continues")
      ->option_text("ID...");

  auto repair = backup.add<BackupRepairOptions>(
      {.name = "repair",
       .summary = "Remove what blocks the backup repository, and repair its damage",
       .details =
           "Removes leftover locks and files that cannot be decoded, reads all data, salvages "
           "damaged files, and lists what is lost. It deletes nothing that a backup needs.",
       .examples = {"backup repair", "backup repair --forget-lost"}});
  repair.app.add_flag("--forget-lost", repair.options.forget_lost,
                      "Also remove the backups and binlogs whose data is incomplete");

  add_backup_events_command(backup);
}

}  // namespace skep::coordinator
