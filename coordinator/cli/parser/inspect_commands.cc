// The commands that show status and logs.

#include "common/strings.h"
#include "coordinator/cli/parser/command_table.h"

namespace skep::coordinator {
namespace {

void add_lines(CLI::App& app, std::size_t& lines) {
  const auto check_positive = [](const std::string& text) {
    const bool valid = parse_integer<std::size_t>(text).value_or(0) > 0;
    return valid ? "" : "expected a positive whole number, but got \"" + text + "\"";
  };
  app.add_option("-n,--lines", lines,
                 "Show the last N lines (default: " + std::to_string(lines) + ")")
      ->option_text("N")
      ->check(CLI::Validator(check_positive, ""));
}

void add_status_commands(const CommandGroup& group) {
  auto status = group.add<StatusOptions>({.name = "status",
                                          .summary = "Show the health of the cluster and its nodes",
                                          .examples = {"status --watch", "status -o json"}});
  status.app.add_flag("--watch", status.options.watch, "Keep updating until q or Ctrl-C");
  status.app.add_flag("--exit-code", status.options.exit_code,
                      "Exit with 8 if there is a critical problem, or if a node is not serving, "
                      "paused or in planned maintenance");

  auto why = group.add<WhyOptions>({.name = "why",
                                    .summary = "Explain each problem, with its cause and fix",
                                    .examples = {"why", "why sw2"}});
  why.app.add_option("NODE", why.options.node, "Explain why this node is waiting or unhealthy");

  auto verify = group.add<VerifyOptions>(
      {.name = "verify",
       .summary = "Run end-to-end checks on every node",
       .details = "Connects over SSH and checks Galera, Consul, the swarm and the overlay network, "
                  "without relying on the agents. Tests replication by writing to a scratch table "
                  "through each node. Exits with 8 if a check fails.",
       .examples = {"verify", "verify --data"}});
  verify.app.add_flag("--data", verify.options.data,
                      "Also compare the checksums of all tables on all members, at the same seqno. "
                      "Clients can keep writing");
}

void add_monitoring_commands(const CommandGroup& group) {
  auto top = group.add<TopOptions>(
      {.name = "top",
       .summary = "Show the load on each node and the longest statements, live",
       .details =
           "The columns are queries (QPS) and commits (TPS) a second, connections and their limit "
           "(CONNS), running threads (RUN), the time lost to flow control (PAUSED), write sets "
           "waiting to be applied (RECVQ) or sent (SENDQ), conflicts a second (CONFL), the buffer "
           "pool's use (POOL) and hit ratio (HIT), the oldest open transaction (TRX), and how long "
           "a node can be away without needing a full copy (IST). Press q to quit.",
       .examples = {"top", "top --once", "top -o json"}});
  top.app.add_flag("--once", top.options.once,
                   "Print the figures once, as with -o json or without a terminal");

  auto queries = group.add<QueriesOptions>(
      {.name = "queries",
       .summary = "Rank the statements of the last five minutes by their cost",
       .details = "Statements that differ only in their literals count as one. The columns are "
                  "their total response time (TIME), its share of all statements' (SHARE), their "
                  "number (CALLS), the time of one (MEAN), and the rows that they read (EXAMINED).",
       .examples = {"queries", "queries --sort rows", "queries sw2 --full"}});
  queries.app.add_option("NODE", queries.options.node, "Count only this node's statements");
  queries.app
      .add_option("--sort", queries.options.sort, "Rank by time (the default), calls or rows")
      ->option_text("MEASURE")
      ->check(CLI::IsMember({"time", "calls", "rows"}).description(""));
  queries.app.add_flag("--full", queries.options.full,
                       "Wrap long statements instead of cutting them");

  group.add_parent("alerts", "Test the delivery of alerts")
      .add<AlertsTestOptions>(
          {.name = "test",
           .summary = "Send a test alert to each receiver in skep.yaml",
           .details = "Also sends one heartbeat. Exits with 8 if a delivery fails.",
           .examples = {"alerts test"}});
}

void add_ui_command(const CommandGroup& group) {
  auto ui = group.add<UiOptions>(
      {.name = "ui",
       .summary = "Show the cluster in a web browser",
       .details = "Prints the link to a read-only console. The link includes the access token. If "
                  "no service is serving the console, this command does so until Ctrl-C.",
       .examples = {"ui", "ui --listen 127.0.0.1:8080"}});
  add_optional(ui.app, "--listen", ui.options.listen,
               "Serve on this address. Any but loopback needs console.certificate in skep.yaml")
      ->option_text("ADDRESS:PORT");
  ui.app.add_flag("--new-token", ui.options.new_token,
                  "Replace the token, so that earlier links stop working");
}

void add_log_commands(const CommandGroup& group) {
  auto events = group.add<EventsOptions>(
      {.name = "events",
       .summary = "List recent cluster events, oldest first",
       .details =
           "Events are recorded only while `skep serve` or a command such as `skep up` is running.",
       .examples = {"events", "events sw2 -n 20"}});
  events.app.add_option("NODE", events.options.node, "Show only the events of this node");
  add_lines(events.app, events.options.lines);

  auto logs =
      group.add<LogsOptions>({.name = "logs",
                              .summary = "Show a node's MariaDB, Consul or agent log",
                              .examples = {"logs sw1 -f", "logs sw1 --container agent -n 50"}});
  add_node(logs.app, logs.options.node);
  logs.app
      .add_option("--container", logs.options.container,
                  "Which log: db (the default), consul, proxy, keepalived or agent")
      ->option_text("NAME")
      ->check(CLI::IsMember({"db", "consul", "proxy", "keepalived", "agent", "backup"}));
  add_lines(logs.app, logs.options.lines);
  logs.app.add_flag("-f,--follow", logs.options.follow, "Keep printing new lines until Ctrl-C");

  group.add<DiagnoseOptions>(
      {.name = "diagnose",
       .summary = "Collect diagnostics for a bug report",
       .details = "Prints versions, status, events and agent logs as one JSON document. It includes"
                  " host names and addresses, but no passwords or keys.",
       .examples = {"diagnose > diagnostics.json"}});
}

}  // namespace

void add_inspect_commands(const CommandGroup& group) {
  add_status_commands(group);
  add_monitoring_commands(group);
  add_ui_command(group);
  add_log_commands(group);
}

}  // namespace skep::coordinator
