// The commands that give access to the database and the nodes.

#include "common/strings.h"
#include "coordinator/cli/parser/command_table.h"
#include "coordinator/render/driver_settings.h"

namespace skep::coordinator {
namespace {

void add_import_command(const CommandGroup& group) {
  auto [app, options] = group.add<ImportOptions>(
      {.name = "import",
       .summary = "Load an SQL dump, or move in from a running server",
       .details = "Checks the dump or the server first, and converts or refuses what Galera would "
                  "not replicate. A server is copied, and then followed until the cutover.",
       .examples = {"import all.sql.gz --dry-run", "import shop.sql --database shop",
                    "import --from mariadb://mover@10.0.0.5",
                    "import --from mariadb://mover@10.0.0.5 --seed backup.xbstream"}});
  auto* file = app.add_option("FILE", options.file, "The dump, which may be compressed");
  app.add_option("--database", options.database,
                 "Create and use this database if the dump selects none")
      ->option_text("NAME")
      ->needs(file);
  auto* dry_run = app.add_flag("--dry-run,--check", options.dry_run, "Check, but change nothing");
  auto* from = app.add_option("--from", options.from,
                              "Copy and follow mariadb:// or mysql://USER@HOST[:PORT], or resume")
                   ->option_text("URL")
                   ->excludes(file);
  app.add_option("--password-file", options.password_file, "Read its password instead of asking")
      ->option_text("FILE")
      ->excludes(file);
  app.add_option("--ca-file", options.ca_file, "Require TLS, and verify the server with this CA")
      ->option_text("FILE")
      ->needs(from);
  app.add_option("--seed", options.seed, "Copy from its mariadb-backup stream; - is standard input")
      ->option_text("FILE")
      ->needs(from);

  const CommandGroup live{app, "Commands for a running server", group.selected};
  // Each also has a flag, as in 1.0. The callback of `import` runs after that of its subcommand.
  const auto add_step = [&, &parent = app](const std::string& name, const std::string& summary,
                                           bool& chosen) {
    CLI::App* step =
        live.add_parser({.name = name, .summary = summary, .examples = {"import " + name}})
            .callback([&chosen] { chosen = true; });
    parent.add_flag("--" + name, chosen)->group("");
    for (CLI::Option* other : {file, from, dry_run}) step->excludes(other);
    return step;
  };
  add_step("status", "Show the replication lag", options.status);
  CLI::App* compare =
      add_step("compare", "Compare checksums while the server is in use", options.compare);
  CLI::App* cutover =
      add_step("cutover", "Check that nothing differs, and detach", options.cutover);
  cutover->add_flag("--compare", options.compare_all,
                    "Compare all checksums, even after `skep import compare`");
  add_step("abort", "Detach without comparing, and delete no data", options.abort);
  for (CLI::App* step : {compare, cutover}) {
    step->add_option("--password-file", options.password_file,
                     "Read the server's password instead of asking")
        ->option_text("FILE");
  }
}

void add_scheduler_commands(const CommandGroup& group) {
  const CommandGroup scheduler = group.add_parent("scheduler", "List or enable scheduled events");
  scheduler.add<SchedulerOptions>({.name = "status",
                                   .summary = "Show the events, and the member that runs them",
                                   .examples = {"scheduler status"}});
  auto enable = scheduler.add<SchedulerOptions>(
      {.name = "enable",
       .summary = "Enable the events that an import or a restore has left off",
       .details = "Each event keeps its definer. One that was disabled with ALTER EVENT stays so.",
       .examples = {"scheduler enable", "scheduler enable shop crm.cleanup"}});
  enable.options.enable = true;
  enable.app.add_option("NAME", enable.options.names, "DATABASE or DATABASE.EVENT (default: all)");
}

}  // namespace

void add_connect_commands(const CommandGroup& group) {
  auto credentials = group.add<CredentialsOptions>(
      {.name = "credentials",
       .summary = "Print a user's password and connection settings",
       .examples = {"credentials app", "credentials app --format jdbc --ca-out /etc/app/ca.pem",
                    "credentials app -o json", "credentials app --rotate"}});
  credentials.app.add_option("USER", credentials.options.user, "User name from skep.yaml")
      ->required();
  credentials.app.add_flag("--rotate", credentials.options.rotate,
                           "Generate a new password first. The old one stops working at once");
  credentials.app.add_flag("--password-only", credentials.options.password_only,
                           "Print nothing but the password");
  credentials.app
      .add_option("--format", credentials.options.format,
                  "Print settings to paste into an application: " + join(driver_formats(), ", "))
      ->option_text("FORMAT")
      ->check(CLI::IsMember(driver_formats()).description(""))
      ->excludes("--password-only");
  credentials.app
      .add_option("--ca-out", credentials.options.ca_out,
                  "Write the CA certificates to this file, and name it in the settings")
      ->option_text("FILE");

  auto sql = group.add<SqlOptions>(
      {.name = "sql",
       .summary = "Open a MariaDB prompt or run SQL on a node",
       .details = "Connects as the database user root. Reads statements from standard input if that"
                  " is not a terminal.",
       .examples = {"sql sw1", "sql sw1 -e \"SHOW DATABASES\"", "sql sw1 < schema.sql"}});
  add_node(sql.app, sql.options.node);
  add_optional(sql.app, "-e", sql.options.statement, "Run this statement and exit")
      ->option_text("STATEMENT");

  add_import_command(group);
  add_scheduler_commands(group);

  auto ssh = group.add<SshOptions>(
      {.name = "ssh",
       .summary = "Open a root shell or run a command on a node",
       .details =
           "Put the command after \"--\". Its arguments are passed unchanged, and skep exits "
           "with its exit status.",
       .examples = {"ssh sw1", "ssh sw1 -- docker ps"}});
  add_node(ssh.app, ssh.options.node);

  auto env = group.add<EnvOptions>(
      {.name = "env",
       .summary = "Print shell variables that point `docker` at a node",
       .details = "Apply them to the current shell with eval \"$(skep env NODE)\".",
       .examples = {"env sw1", "env --swarm sw1"}});
  add_node(env.app, env.options.node);
  env.app.add_flag("--swarm", env.options.swarm, "Use the whole swarm through the node's manager");
}

}  // namespace skep::coordinator
