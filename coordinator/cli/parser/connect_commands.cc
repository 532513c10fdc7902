// The commands that give access to the database and the nodes.

#include "coordinator/cli/parser/command_table.h"

namespace skep::coordinator {

void add_connect_commands(const CommandGroup& group) {
  auto credentials = group.add<CredentialsOptions>(
      {.name = "credentials",
       .summary = "Print a user's password and connection URL",
       .examples = {"credentials app", "credentials app -o json", "credentials app --rotate"}});
  credentials.app.add_option("USER", credentials.options.user, "User name from skep.yaml")
      ->required();
  credentials.app.add_flag("--rotate", credentials.options.rotate,
                           "Generate a new password first. The old one stops working at once");
  credentials.app.add_flag("--password-only", credentials.options.password_only,
                           "Print nothing but the password");

  auto sql = group.add<SqlOptions>(
      {.name = "sql",
       .summary = "Open a MariaDB prompt or run SQL on a node",
       .details = "Connects as the database user root. Reads statements from standard input if that"
                  " is not a terminal.",
       .examples = {"sql sw1", "sql sw1 -e \"SHOW DATABASES\"", "sql sw1 < schema.sql"}});
  add_node(sql.app, sql.options.node);
  add_optional(sql.app, "-e", sql.options.statement, "Run this statement and exit")
      ->option_text("STATEMENT");

  auto load = group.add<ImportOptions>(
      {.name = "import",
       .summary = "Load an SQL dump",
       .details = "Scans the dump first, and converts or refuses what Galera would not replicate. "
                  "Asks before it changes existing tables.",
       .examples = {"import all.sql.gz --dry-run", "import shop.sql --database shop"}});
  load.app.add_option("FILE", load.options.file, "The dump, which may be compressed")->required();
  load.app
      .add_option("--database", load.options.database,
                  "Create and use this database if the dump selects none")
      ->option_text("NAME");
  load.app.add_flag("--dry-run", load.options.dry_run, "Scan the dump, but change nothing");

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
