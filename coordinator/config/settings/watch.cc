// Declares the section `watch`.

#include "coordinator/config/period.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Settings watch_settings(Config& config) {
  WatchConfig& watch = config.watch;
  return {
      {.key = "watch",
       .type = Type::Section,
       .description =
           "Alerts and metrics of `skep serve`. An alert is sent when a problem has lasted 10 s, "
           "if it becomes critical, and when it is resolved. A warning that returns with the "
           "same cause is not reported for 5 minutes after its resolution, and at most ten node "
           "alerts are sent a minute. A cluster that was stopped on purpose raises no alerts. "
           "During an operation that you requested, only the loss of service does.",
       .starter = "Alerts and metrics, while `skep serve` is running."},
      {.key = "watch.webhook",
       .type = Type::Text,
       .shown = watch.webhook,
       .secret = true,
       .description =
           "A URL that receives each alert as a JSON POST (see "
           "/usr/share/skep/schema/alert.json). It must respond within 10 s. Delivery is "
           "attempted four times in half a minute and then once a minute: for half an hour if "
           "the server returns an error, and for a day if it is unreachable. A rejected alert "
           "does not delay others, and is sent once more when the server accepts another.",
       .examples = {"https://alerts.example.com/skep"},
       .schema = R"({"pattern": "^https?://"})",
       .starter = "receives each alert as a JSON POST"},
      {.key = "watch.slack",
       .type = Type::Text,
       .shown = watch.slack,
       .secret = true,
       .description =
           "The URL of an incoming webhook of Slack. Delivery is retried as for `webhook`.",
       .examples = {"https://hooks.slack.com/services/T0/B0/KEY"},
       .schema = R"({"pattern": "^https?://"})",
       .starter = "try it with `skep alerts test`"},
      {.key = "watch.alertmanager",
       .type = Type::Text,
       .shown = watch.alertmanager,
       .secret = true,
       .description =
           "The base URL of a Prometheus Alertmanager, such as http://10.0.8.5:9093. Alerts are "
           "repeated every 15 s, and expire after 15 minutes if the service stops.",
       .examples = {"http://10.0.8.5:9093"},
       .schema = R"({"pattern": "^https?://"})",
       .starter = "Prometheus Alertmanager"},
      {.key = "watch.heartbeat",
       .type = Type::Text,
       .shown = watch.heartbeat,
       .secret = true,
       .description =
           "A URL that gets a GET request every 30 s while the service is monitoring the "
           "cluster, whether or not the cluster is healthy. Its receiver should alert you when "
           "the requests stop.",
       .examples = {"https://hc-ping.com/KEY"},
       .schema = R"({"pattern": "^https?://"})",
       .starter = "requested every 30 s while Skep works"},
      {.key = "watch.command",
       .type = Type::Command,
       .member = &watch.command,
       .secret = true,
       .description =
           "A command, as [/absolute/path, argument, ...], that receives the webhook's JSON on "
           "stdin. Unless it exits with status 0 within a minute, it is retried for about half "
           "an hour. In an installed service it runs as the user skep, cannot see home "
           "directories, can write only to /var/lib/skep/CLUSTER and cannot gain privileges. "
           "That rules out sudo and sendmail; send mail with an SMTP client such as curl.",
       .examples = {"[/usr/local/bin/page, dba]"},
       .starter = "receives each alert as JSON on stdin"},
      {.key = "watch.metrics",
       .type = Type::Listener,
       .shown = watch.metrics,
       .description =
           "The address and port on which Prometheus can scrape /metrics, or `off`. Alert rules, "
           "a scrape configuration and a dashboard are in /usr/share/skep/prometheus.",
       .examples = {"off"},
       .starter = "where Prometheus can scrape, or off"},
      {.key = "watch.verify_data",
       .type = Type::Text,
       .shown =
           watch.verify_data == Duration{0} ? "off" : "every " + format_period(watch.verify_data),
       .description =
           "How long the service waits between comparisons of all rows, like those of `skep "
           "verify --data`: from `every 1h` to `every 365d`, or `off`. Each one reads the whole "
           "database on every member, with 2.5 % of one core. Unless this is `off`, the service "
           "also compares each table soon after its definition has changed.",
       .examples = {"off"},
       .schema = R"({"pattern": "^(off|every [0-9]+[mhd])$"})",
       .starter = "or off: slowly compares the members' rows"},
      {.key = "watch.standby",
       .type = Type::Flag,
       .member = &watch.standby,
       .description =
           "Whether another machine runs `skep serve --standby`. The coordinator then keeps an "
           "encrypted copy of its state on every node, and the service alerts if no standby is "
           "watching. Not for the `local` provider."},
  };
}

}  // namespace skep::coordinator::config
