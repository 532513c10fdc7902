// The commands for replica clusters.

#include "coordinator/cli/parser/command_table.h"

namespace skep::coordinator {
namespace {

void add_replica_name(CLI::App& app, std::string& name) {
  app.add_option("NAME", name, "The `cluster` setting of the replica")->required();
}

void add_pairing_commands(const CommandGroup& replica) {
  auto add = replica.add<ReplicaAddOptions>(
      {.name = "add",
       .summary = "Pair this cluster with a replica",
       .details = "Run it on the primary. It writes a secret file, which the replica's skep.yaml "
                  "names as replica_of.pairing_file. Adding a name again replaces its pairing.",
       .examples = {"replica add lyra --promotable --subnet 10.0.9.0/24", "replica add reports"}});
  add_replica_name(add.app, add.options.name);
  add.app.add_flag("--promotable", add.options.promotable,
                   "Allow the replica to become the primary. Only one replica can");
  add.app
      .add_option("--subnet", add.options.subnet,
                  "The subnet of the replica's nodes, which the firewall then admits")
      ->option_text("CIDR");
  add.app.add_option("--file", add.options.file, "The file to write (default: NAME.pairing)")
      ->option_text("FILE");

  auto remove = replica.add<ReplicaRemoveOptions>(
      {.name = "remove",
       .summary = "End the pairing with a replica",
       .details = "Run it on the primary. The replica keeps its data, and stops following.",
       .examples = {"replica remove lyra"}});
  add_replica_name(remove.app, remove.options.name);

  auto seed = replica.add<ReplicaSeedOptions>(
      {.name = "seed",
       .summary = "Replace this cluster's data with the primary's, and follow it",
       .details = "For a replica that can no longer follow, and for a former primary, which needs "
                  "a new pairing file. The old data is set aside. A new replica only needs "
                  "`skep up`.",
       .examples = {"replica seed"}});
  add_confirm(seed.app, seed.options.confirm);
}

void add_role_commands(const CommandGroup& replica) {
  replica.add<ReplicaSwitchOptions>(
      {.name = "switch",
       .summary = "Make the promotable replica the primary, without losing anything",
       .details = "Run it on the primary, which then becomes the replica. Writes pause meanwhile.",
       .examples = {"replica switch"}});

  auto promote = replica.add<ReplicaPromoteOptions>(
      {.name = "promote",
       .summary = "Make this replica the primary by force",
       .details = "Use it only if the primary is lost. Transactions that have not arrived are "
                  "missing afterwards, and the old primary accepts writes until it has contact.",
       .examples = {"replica promote"}});
  add_confirm(promote.app, promote.options.confirm);

  auto confirm = replica.add<ReplicaConfirmOptions>(
      {.name = "confirm",
       .summary = "Open a primary that cannot reach its replica after a full outage",
       .details = "Make sure first that the replica has not been promoted.",
       .examples = {"replica confirm"}});
  add_confirm(confirm.app, confirm.options.confirm);
}

void add_following_commands(const CommandGroup& replica) {
  auto stop = replica.add<ReplicaStopOptions>(
      {.name = "stop",
       .summary = "Apply everything before a transaction, and stop there",
       .details = "Run it on a delayed replica to recover from a mistake. On the primary, "
                  "`skep backup events` finds the GTID.",
       .examples = {"replica stop --before 700-7000-4711"}});
  stop.app.add_option("--before", stop.options.before, "The first transaction not to apply")
      ->option_text("GTID")
      ->required();

  replica.add<ReplicaResumeOptions>({.name = "resume",
                                     .summary = "Follow again after a stop or a failed transaction",
                                     .examples = {"replica resume"}});

  auto save = replica.add<ReplicaExportOptions>(
      {.name = "export",
       .summary = "Save the transactions that a former primary never replicated",
       .details = "Run it after a forced promotion, and before `skep replica seed`. "
                  "The file has the output of mariadb-binlog, for review.",
       .examples = {"replica export unreplicated.sql"}});
  save.app.add_option("FILE", save.options.file, "The file to write")->required();
}

}  // namespace

void add_replica_commands(const CommandGroup& group) {
  const CommandGroup replica =
      group.add_parent("replica", "Pair clusters as primary and replica, and change their roles");
  add_pairing_commands(replica);
  add_role_commands(replica);
  add_following_commands(replica);
}

}  // namespace skep::coordinator
