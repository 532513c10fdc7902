// The commands for planned changes to a running cluster.

#include "common/strings.h"
#include "coordinator/cli/parser/command_table.h"
#include "coordinator/config/period.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

void add_rolling_commands(const CommandGroup& group) {
  auto restart = group.add<StartOperationOptions>(
      {.name = "restart",
       .summary = "Restart or reboot nodes, one at a time",
       .details = "Drains each member, stops it cleanly, and waits until it is serving again. Stops"
                  " at the first failure. Prompts only if the restart means downtime.",
       .examples = {"restart", "restart sw2 --reboot --update-packages"}});
  auto& params = restart.options.params.emplace<RestartParams>();
  restart.app.add_option_function<std::vector<std::string>>(
      "NODE",
      [&params](const std::vector<std::string>& names) {
        for (const std::string& name : names) params.nodes.emplace_back(name);
      },
      "Node names from skep.yaml (default: all)");
  restart.app.add_flag("--all")->description("Select every node (the default)")->excludes("NODE");
  restart.app.add_flag("--reboot", params.reboot, "Also reboot each machine");
  restart.app.add_flag("--update-packages", params.update_packages,
                       "Update the operating system's packages while the member is stopped");

  auto switchover = group.add<StartOperationOptions>(
      {.name = "switchover",
       .summary = "Make another member the writer",
       .details = "New connections to the writer port go to NODE. Those to the old writer are "
                  "closed after client.drain_timeout or, with single_writer, as soon as the long "
                  "transactions have ended.",
       .examples = {"switchover", "switchover sw2"}});
  switchover.app.add_option("NODE",
                            switchover.options.params.emplace<SwitchoverParams>().node.value,
                            "Node name from skep.yaml (default: any other usable member)");

  auto alter = group.add<AlterOptions>(
      {.name = "alter",
       .summary = "Change a table without pausing writes for long",
       .details =
           "A plain ALTER TABLE stops the commits of the whole cluster until it ends. This uses "
           "ALGORITHM=INSTANT if it can, a plain ALTER TABLE if that takes under a second, "
           "and otherwise a copy. It refuses what could drop rows or make the members differ.",
       .examples = {"alter shop.orders \"ADD KEY (customer)\" --dry-run"}});
  alter.app.add_option("TABLE", alter.options.table, "DATABASE.TABLE, unquoted")->required();
  alter.app.add_option("CHANGE", alter.options.change, "What would follow the name in ALTER TABLE")
      ->required();
  alter.app.add_flag("--dry-run", alter.options.dry_run,
                     "Only show the method, the space and the pause");

  auto eject = group.add<StartOperationOptions>(
      {.name = "eject",
       .summary = "Stop a slow member for a while",
       .details =
           "Drains the member and stops it cleanly. The service starts it again when the time "
           "is over, when another member fails, or before it would need a full copy (SST).",
       .examples = {"eject sw2", "eject sw2 --for 10m"}});
  auto& ejection = eject.options.params.emplace<EjectParams>();
  ejection.duration = std::chrono::hours(1);
  eject.app.add_option("NODE", ejection.node.value, "Node name from skep.yaml")->required();
  const auto check_period = [](const std::string& text) -> std::string {
    const auto period = parse_period(text);
    return period > Duration{0} && period <= kMaxEjection ? "" : "expected 1m to 30d";
  };
  eject.app
      .add_option_function<std::string>(
          "--for",
          [&ejection](const std::string& text) { ejection.duration = *parse_period(text); },
          "The longest time for which it stays stopped (default: 1h)")
      ->option_text("TIME")
      ->check(CLI::Validator(check_period, ""));
}

void add_replace_command(const CommandGroup& group) {
  auto replace = group.add<ReplaceOptions>(
      {.name = "replace",
       .summary = "Move nodes to new machines, one at a time",
       .details = "The new machine of a serving node joins before the old one leaves and is "
                  "destroyed. It has the size and operating system that skep.yaml gives now, and a "
                  "new address. Refuses if that could lose transactions or quorum.",
       .examples = {"replace sw2", "replace sw2 --with 10.0.8.22",
                    "replace --all --confirm \"replace all of vega\""}});
  add_selection(replace.app, replace.options.nodes);
  replace.app
      .add_option("--with", replace.options.addresses,
                  "For existing hosts: the new host, once for each node. Write SSH=PRIVATE if its "
                  "SSH and private addresses differ")
      ->option_text("ADDRESS")
      ->allow_extra_args(false);
  add_order(replace.app, replace.options.order);
  replace.app.add_flag("--skip-checks", replace.options.skip_checks,
                       "Do not check new hosts first");
  add_lose_after(replace.app, replace.options.lose_after);
  add_confirm(replace.app, replace.options.confirm);
}

void add_rotate_command(const CommandGroup& group) {
  auto rotate = group.add<RotateOptions>(
      {.name = "rotate",
       .summary = "Replace certificates, keys and Skep's own passwords",
       .details = "The cluster keeps serving. certificates, ca and all end with a rolling restart. "
                  "client-ca, the CA that applications trust, is not part of all and takes two "
                  "steps. For the password of a user, see `skep credentials --rotate`.",
       .examples = {"rotate all", "rotate client-ca", "rotate client-ca --finish"}});
  RotateParams& params = rotate.options.params;
  const auto& names = protocol::kEnumNames<RotationScope>;
  const std::vector<std::string> scopes(names.begin(), names.end());
  rotate.app
      .add_option_function<std::string>(
          "WHAT",
          [&params](const std::string& name) {
            params.scope = *protocol::parse_enum<RotationScope>(name);
          },
          "One of " + join(scopes, ", "))
      ->required()
      ->check(CLI::IsMember(scopes).description(""));
  rotate.app.add_flag("--finish", params.finish,
                      "For client-ca: switch to the new CA, which all applications now trust");
}

void add_operation_commands(const CommandGroup& group) {
  const CommandGroup operation =
      group.add_parent("operation", "Inspect, resume or abort a change, such as a restart");
  operation.add<OperationListOptions>(
      {.name = "list", .summary = "List recent operations", .examples = {"operation list"}});

  auto show =
      operation.add<OperationShowOptions>({.name = "show",
                                           .summary = "Show the steps of an operation",
                                           .examples = {"operation show", "operation show 14"}});
  show.app.add_option("ID", show.options.id, "The operation (default: the latest)");

  operation.add<OperationResumeOptions>(
      {.name = "resume",
       .summary = "Continue the current operation and wait for its result",
       .examples = {"operation resume"}});

  auto abort = operation.add<OperationAbortOptions>(
      {.name = "abort",
       .summary = "Stop the current operation",
       .details = "Undoes the unfinished work where possible, and otherwise completes the current "
                  "node. Takes over from any command that is following the operation.",
       .examples = {"operation abort", "operation abort 14"}});
  abort.app.add_option("ID", abort.options.id, "Refuse unless this is the current operation");
}

void add_node_commands(const CommandGroup& group) {
  auto pause = group.add<PauseOptions>(
      {.name = "pause",
       .summary = "Put nodes into maintenance mode",
       .details = "Skep keeps monitoring a paused node, but does not restart, repair or upgrade "
                  "anything on it, and sends no alerts about it. MariaDB keeps running. `skep down`"
                  " and outage recovery are refused while a node is paused.",
       .examples = {"pause sw2", "pause --all"}});
  add_selection(pause.app, pause.options.nodes);

  auto resume = group.add<ResumeOptions>(
      {.name = "resume",
       .summary = "Take nodes out of maintenance mode",
       .details = "If skep.yaml has been edited, shows the edits and asks whether to apply them. "
                  "Without a terminal, or with --yes, keeps the applied settings.",
       .examples = {"resume sw2", "resume --all"}});
  add_selection(resume.app, resume.options.nodes);
}

void add_disk_commands(const CommandGroup& group) {
  const CommandGroup disk = group.add_parent("disk", "Manage data disks");
  auto give = disk.add<DiskGiveOptions>(
      {.name = "give",
       .summary = "Allow Skep to erase and use a disk",
       .details = "Skep needs this permission for a disk that is not empty or that replaces a "
                  "failed one. The node erases the disk at once. A disk without a serial number "
                  "is used only if it is empty.",
       .examples = {"disk give sw3 /dev/vdb", "disk give sw3 /dev/vdb --serial SK-0007"}});
  add_node(give.app, give.options.node);
  give.app.add_option("DISK", give.options.disk, "Device path on the node")->required();
  give.app
      .add_option("--serial", give.options.serial,
                  "Confirm with the disk's serial number instead of at the prompt")
      ->option_text("SERIAL");

  auto encrypt = disk.add<DiskEncryptOptions>(
      {.name = "encrypt",
       .summary = "Encrypt the data disks of a running cluster",
       .details = "Set disks.encryption and run `skep up` first. One node at a time is drained and "
                  "rebooted, overwrites its whole data disk, and copies the data from another "
                  "member. Your own containers and volumes on that node are lost.",
       .examples = {"disk encrypt", "disk encrypt sw2"}});
  encrypt.app.add_option("NODE", encrypt.options.nodes, "Node names from skep.yaml (default: all)");

  auto passphrase = disk.add<DiskPassphraseOptions>(
      {.name = "passphrase",
       .summary = "Print the recovery passphrase of a node's encrypted disk",
       .details = "cryptsetup unlocks the disk with it on any machine. The node need not be "
                  "reachable.",
       .examples = {"disk passphrase sw2"}});
  add_node(passphrase.app, passphrase.options.node);
}

}  // namespace

void add_maintain_commands(const CommandGroup& group) {
  add_rolling_commands(group);
  add_replace_command(group);
  add_rotate_command(group);
  add_operation_commands(group);
  add_node_commands(group);
  add_disk_commands(group);
}

}  // namespace skep::coordinator
