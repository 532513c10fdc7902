// The commands that create, run and stop a cluster.

#include "common/strings.h"
#include "coordinator/cli/parser/command_table.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator {
namespace {

void add_setup_commands(const CommandGroup& group) {
  auto init =
      group.add<InitOptions>({.name = "init",
                              .summary = "Create a commented skep.yaml",
                              .details = "An existing file is never overwritten.",
                              .examples = {"init", "init --provider hosts --cluster shop"}});
  std::vector<std::string> providers;
  std::vector<std::string> summaries;
  for (const ProviderType* type : provider_types()) {
    providers.push_back(type->name());
    summaries.push_back(type->name() + " (" + type->summary() + ")");
  }
  init.app
      .add_option("--provider", init.options.provider,
                  "Where machines come from: " + join(summaries, ", "))
      ->option_text("NAME")
      ->check(CLI::IsMember(providers));
  init.app.add_option("--cluster", init.options.cluster, "Name of the cluster (default: vega)")
      ->option_text("NAME");

  auto check = group.add<CheckOptions>(
      {.name = "check",
       .summary = "Validate skep.yaml and inspect the hosts",
       .details = "Checks each host's system, memory, disks, clock and package sources, looks for "
                  "conflicts, and tests the network between the hosts. Changes nothing. Exits "
                  "with 2 if skep.yaml is invalid, and with 8 if a check fails.",
       .examples = {"check", "check --config-only"}});
  check.app.add_flag("--config-only", check.options.config_only,
                     "Only validate skep.yaml, without contacting the provider or any host");

  auto plan = group.add<PlanOptions>(
      {.name = "plan", .summary = "Show what `skep up` would change", .examples = {"plan"}});
  plan.app.add_flag("--exit-code", plan.options.exit_code, "Exit with 8 if there are changes");
}

void add_lifecycle_commands(const CommandGroup& group) {
  auto up = group.add<UpOptions>(
      {.name = "up",
       .summary = "Create or update the cluster to match skep.yaml",
       .details =
           "It is safe to run this command again: it resumes after an interruption, and "
           "changes nothing if the cluster is up to date. Requires --yes when there is no "
           "terminal. Removing nodes and upgrading MariaDB need a confirmation of their own.",
       .examples = {"up", "up --yes --until prepared",
                    "up --yes --confirm \"remove sw4 sw5 from vega\""}});
  const auto set_until = [&until = up.options.until](const std::string& stage) {
    until = *protocol::parse_enum<protocol::Stage>(stage);
  };
  up.app
      .add_option_function<std::string>(
          "--until", set_until,
          "Stop setting up a new cluster at this stage: prepared (packages, disks and "
          "Docker), quorate (Consul), swarmed (Docker swarm) or networked (overlay network)")
      ->option_text("STAGE")
      ->check(CLI::IsMember({"prepared", "quorate", "swarmed", "networked"}));
  add_order(up.app, up.options.order);
  up.app.add_flag("--skip-checks", up.options.skip_checks, "Do not check new hosts first");
  add_lose_after(up.app, up.options.lose_after);
  add_confirm(up.app, up.options.confirm);
  up.app.add_flag("--have-backup", up.options.have_backup,
                  "Rely on your own backup for a major upgrade of MariaDB");

  auto down = group.add<DownOptions>(
      {.name = "down",
       .summary = "Stop the cluster, keeping its data and machines",
       .details = "Stops MariaDB on one node at a time, then Consul, the swarm and Docker. The Skep"
                  " agents keep running. `skep up` starts the cluster again.",
       .examples = {"down", "down --purge --wipe-data=vega"}});
  down.app.add_flag("--purge", down.options.purge,
                    "Also uninstall the packages that Skep installed");
  add_optional(down.app, "--wipe-data", down.options.wipe_data,
               "Also delete all data, permanently. Prompts for confirmation, even with --yes, "
               "unless the cluster name is given")
      ->option_text("[CLUSTER]")
      ->expected(0, 1);

  auto serve = group.add<ServeOptions>(
      {.name = "serve",
       .summary = "Monitor and repair the cluster continuously",
       .details = "Runs the coordinator until it is stopped, with the alerts and metrics configured"
                  " in skep.yaml. Meanwhile commands that change the cluster send their requests"
                  " to it. Edits to skep.yaml take effect with the next `skep up`.",
       .examples = {"serve", "serve --install", "serve --standby --from vega.state --install"}});
  serve.app.add_flag("--install", serve.options.install,
                     "Install and start it as a systemd service (requires root)");
  CLI::Option* standby =
      serve.app.add_flag("--standby", serve.options.standby,
                         "Watch the service on another machine, and take over if it is gone");
  CLI::Option* from = serve.app
                          .add_option("--from", serve.options.export_file,
                                      "Set up the standby from a file of `skep state export`")
                          ->option_text("FILE")
                          ->needs(standby);
  serve.app
      .add_option("--passphrase-file", serve.options.passphrase_file,
                  "Read the passphrase of an encrypted export from this file, not the prompt")
      ->option_text("FILE")
      ->needs(from);
}

void add_rebuild_command(const CommandGroup& group) {
  auto command = group.add<RebuildOptions>(
      {.name = "rebuild",
       .summary = "Erase Docker, the swarm and Consul, and set them up again",
       .details = "The machines and databases are kept, but the cluster is down for some minutes. "
                  "This applies a change of `swarm` or `engine.storage_driver`, and also works if "
                  "Docker or Consul is broken. If other containers, volumes or services would be "
                  "lost, --yes is not enough. It resumes after an interruption.",
       .examples = {"rebuild --dry-run", "rebuild", "rebuild --confirm \"rebuild vega\""}});
  command.app.add_flag("--dry-run", command.options.dry_run,
                       "Run the checks and list what would be lost, but change nothing");
  add_confirm(command.app, command.options.confirm);
  command.app.add_flag("--skip-checks", command.options.skip_checks,
                       "Do not check that the hosts can be set up again");
}

void add_uninstall_command(const CommandGroup& group) {
  auto command = group.add<UninstallOptions>(
      {.name = "uninstall",
       .summary = "Put the hosts back as they were found, keeping the data",
       .details = "Stops the cluster and `skep serve`. Then removes the agent, and the packages, "
                  "mounts and settings that Skep added. It is safe to run this command again.",
       .examples = {"uninstall", "uninstall --wipe-data=vega", "uninstall 10.0.8.12"}});
  CLI::Option* host = command.app.add_option(
      "HOST", command.options.host,
      "Only this host, which was removed or replaced: its former name, or [USER@]ADDRESS[:PORT]");
  command.app
      .add_option("--key", command.options.key, "SSH key for HOST (default: the first node's)")
      ->option_text("FILE")
      ->needs(host);
  command.app.add_option("--missing", command.options.missing, "Skip these unreachable nodes")
      ->option_text("NODE...")
      ->take_all()
      ->excludes(host);
  add_optional(command.app, "--wipe-data", command.options.wipe_data,
               "Also erase the data disks, with the copies that are set aside. Prompts for "
               "confirmation, even with --yes, unless the cluster name is given")
      ->option_text("[CLUSTER]")
      ->expected(0, 1);
}

}  // namespace

void add_deploy_commands(const CommandGroup& group) {
  add_setup_commands(group);
  add_lifecycle_commands(group);
  add_rebuild_command(group);
  add_uninstall_command(group);
}

}  // namespace skep::coordinator
