// The commands for local test machines and billed servers.

#include "coordinator/cli/parser/command_table.h"

namespace skep::coordinator {
namespace {

void add_local_commands(const CommandGroup& group) {
  const CommandGroup local = group.add_parent("local", "Manage test machines on this computer");
  local.add<LocalListOptions>(
      {.name = "list", .summary = "List the machines", .examples = {"local list"}});

  auto console =
      local.add<LocalConsoleOptions>({.name = "console",
                                      .summary = "Attach the terminal to a machine's console",
                                      .examples = {"local console sw1"}});
  add_node(console.app, console.options.node);

  auto cut =
      local.add<LocalCutOptions>({.name = "cut",
                                  .summary = "Cut a machine's power, without a clean shutdown",
                                  .examples = {"local cut sw2"}});
  add_node(cut.app, cut.options.node);

  auto start =
      local.add<LocalStartOptions>({.name = "start",
                                    .summary = "Power a machine on, creating it if necessary",
                                    .examples = {"local start sw2"}});
  add_node(start.app, start.options.node);

  local.add<LocalDestroyOptions>(
      {.name = "destroy",
       .summary = "Delete all machines, their data and Skep's state",
       .details = "This cannot be undone. Prompts for confirmation unless --yes is given.",
       .examples = {"local destroy"}});
}

void add_billing_commands(const CommandGroup& group) {
  auto cancel = group.add<CancelOptions>(
      {.name = "cancel",
       .summary = "Cancel billed servers and delete their data",
       .details =
           "A serving node is drained and leaves the cluster first. Refuses if the remaining "
           "nodes could lose transactions or quorum, unless all servers are cancelled.",
       .examples = {"machine cancel sw3",
                    "machine cancel sw3 --confirm \"cancel 100015 of vega\""}});
  cancel.app.add_option("NODE", cancel.options.nodes,
                        "Nodes whose servers to cancel (default: all)");
  cancel.app.add_flag("--surplus", cancel.options.surplus,
                      "Cancel only the duplicates of an order that was filled more than once");
  add_confirm(cancel.app, cancel.options.confirm);

  auto settle = group.add<SettleOptions>(
      {.name = "settle",
       .summary = "Record the outcome of a server order that was never answered",
       .details = "Skep never repeats an order whose outcome is unknown. Look the order up in your "
                  "provider's portal, then tell Skep which server it created, if any.",
       .examples = {"machine settle sw2", "machine settle sw2 --confirm \"sw2 is guest 100015\"",
                    "machine settle sw2 --confirm \"sw2 was not bought\""}});
  add_node(settle.app, settle.options.node);
  add_confirm(settle.app, settle.options.confirm);

  auto orphans = group.add<OrphansOptions>(
      {.name = "orphans",
       .summary = "List billed servers that Skep no longer tracks",
       .details = "Finds servers that were ordered for this cluster but are missing from Skep's "
                  "state, and checks over SSH whether they are in use.",
       .examples = {"machine orphans", "machine orphans --cancel"}});
  orphans.app.add_flag("--cancel", orphans.options.cancel,
                       "Cancel those that have no agent, Skep disk or database");
  add_confirm(orphans.app, orphans.options.confirm);
}

void add_discard_command(const CommandGroup& group) {
  auto discard = group.add<DiscardOptions>(
      {.name = "discard",
       .summary = "Give up a machine that the service has replaced",
       .details =
           "Destroys the machine with its disk, and stops its billing. An existing host is only "
           "forgotten, so shut it down or erase it first.",
       .examples = {"machine discard sw2",
                    "machine discard sw2 --confirm \"discard sw2 of vega\""}});
  discard.app.add_option("MACHINE", discard.options.machine, "Its name, as `skep status` shows it")
      ->required();
  add_confirm(discard.app, discard.options.confirm);
}

}  // namespace

void add_machine_commands(const CommandGroup& group) {
  add_local_commands(group);
  const CommandGroup machine =
      group.add_parent("machine", "Discard replaced machines, and cancel or find billed servers");
  add_billing_commands(machine);
  add_discard_command(machine);
  add_billing_commands(group.hidden());
}

}  // namespace skep::coordinator
