#include "coordinator/cli/parser/command_table.h"

#include <string>

#include "coordinator/version.h"

namespace skep::coordinator {

void define_commands(CLI::App& app, Invocation& invocation,
                     std::optional<CommandOptions>& selected) {
  // Commands inherit these two settings, so they have to come first.
  app.fallthrough();
  app.require_subcommand(1);
  app.name("skep");
  app.description(
      "Skep deploys a MariaDB Galera cluster and keeps it running\n"
      "Describe the cluster in skep.yaml, then run `skep up`.");
  app.footer(format_examples({"init       # Create skep.yaml for a test cluster on this computer",
                              "up         # Create the cluster (local machines need sudo)",
                              "status     # Check its health",
                              "sql sw1    # Open a MariaDB prompt on node sw1"}));
  app.add_option("-c", invocation.config,
                 "Configuration file (default: skep.yaml in the current directory or a parent)")
      ->option_text("FILE");
  const auto set_format = [&invocation](const std::string& format) {
    invocation.json = format == "json";
  };
  app.add_option_function<std::string>("-o", set_format,
                                       "Output format: table (the default) or json")
      ->option_text("FORMAT")
      ->check(CLI::IsMember({"table", "json"}));
  app.add_flag("--yes", invocation.yes,
               "Answer yes where a command asks for confirmation. Does not approve purchases, "
               "removals or --wipe-data");
  app.add_flag("-v,--verbose", invocation.verbose,
               "Show the detailed activity of each node in the progress output");
  app.add_flag("--no-color", invocation.no_color, "Disable colored output");
  app.set_version_flag("--version", std::string("skep ") + kVersion, "Print the version");
  app.set_help_flag("-h,--help", "Show help");

  add_deploy_commands({app, "Deploy", selected});
  add_inspect_commands({app, "Inspect", selected});
  add_connect_commands({app, "Connect", selected});
  const CommandGroup maintain{app, "Maintain and recover", selected};
  add_maintain_commands(maintain);
  add_backup_commands(maintain);
  add_replica_commands(maintain);
  add_recover_commands(maintain);
  add_machine_commands({app, "Manage machines", selected});
}

}  // namespace skep::coordinator
