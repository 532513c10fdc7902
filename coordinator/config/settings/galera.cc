// Declares the section `galera`.

#include "coordinator/config/settings/tables.h"
#include "protocol/options/member_options.h"

namespace skep::coordinator::config {
namespace {

PlanValues option_entries(const std::vector<std::string>& options) {
  PlanValues entries;
  for (const std::string& option : options) {
    const std::size_t equals = option.find('=');
    const std::string value = equals == std::string::npos ? "ON" : option.substr(equals + 1);
    // Some options, such as plugin_load_add, can be repeated.
    PlanValue& entry = entries[option.substr(0, equals)];
    entry.apply = ApplyBy::RestartMariaDb;
    entry.text = entry.text ? *entry.text + ", " + value : value;
    entry.secret = entry.secret || options::may_be_secret(option);
  }
  return entries;
}

}  // namespace

Settings galera_settings(Config& config) {
  protocol::GaleraSpec& galera = config.galera;
  return {
      {.key = "galera",
       .type = Type::Section,
       .description = "MariaDB and Galera.",
       .starter = "MariaDB and Galera."},
      {.key = "galera.version",
       .type = Type::Text,
       .shown = galera.series,
       .apply = ApplyBy::Upgrade,
       .description =
           "The release series of MariaDB, such as 10.11 or 11.8. A later one than the cluster "
           "has makes `skep up` upgrade it, and an earlier one is refused.",
       .computed_default =
           "the series in the image's tag, else the cluster's current series, else 11.8",
       .examples = {"\"11.8\"", "\"10.11\""},
       .schema = R"({"type": ["string", "number"]})",
       .starter = "by default the cluster's current series"},
      {.key = "galera.image",
       .type = Type::Image,
       .member = &galera.image,
       .apply = ApplyBy::RestartMariaDb,
       .description = "The MariaDB image, which must have that series, and MariaDB 10.9 or later.",
       .computed_default = "skep/mariadb:VERSION"},
      {.key = "galera.cluster_name",
       .type = Type::Text,
       .shown = galera.cluster_name,
       .apply = ApplyBy::StoppedCluster,
       .description = "The value of wsrep_cluster_name.",
       .computed_default = "the value of `cluster`",
       .examples = {"shop"},
       .schema = R"({"maxLength": 32})",
       .starter = "by default the value of `cluster`"},
      {.key = "galera.client",
       .type = Type::Section,
       .description = "Direct connections to a member.",
       .starter = ""},
      {.key = "galera.client.port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &galera.client_port,
       .apply = ApplyBy::RestartMariaDb,
       .description = "The port for applications, on each node's private address.",
       .starter = "applications connect here, on each node's private address"},
      {.key = "galera.buffer_pool",
       .type = Type::Size,
       .range = at_least(mib(32)),
       .member = &galera.buffer_pool,
       .apply = ApplyBy::RestartMariaDb,
       .description = "The size of the InnoDB buffer pool.",
       .computed_default = "derived from the node's memory",
       .examples = {"512MiB"},
       .starter = "by default sized from the node's memory"},
      {.key = "galera.gcache",
       .type = Type::Size,
       .range = at_least(mib(16)),
       .member = &galera.gcache,
       .apply = ApplyBy::RestartMariaDb,
       .description = "The size of Galera's write-set cache.",
       .computed_default = "derived from the node's disk",
       .examples = {"128MiB", "2GiB"},
       .starter = "by default sized from the node's disk"},
      {.key = "galera.init_scripts",
       .type = Type::List,
       .shown = kShownElsewhere,
       .description =
           "A list of SQL files, of at most 512 KiB together. `skep up` runs each once for the "
           "cluster, in order, as root in the first of `databases`. The table skep.init_scripts "
           "records them by file name. A script that has failed or was interrupted runs again "
           "only after you delete its row.",
       .examples = {"[schema.sql]"},
       .starter = "SQL files to run once"},
      {.key = "galera.sentinel",
       .type = Type::Flag,
       .member = &galera.sentinel,
       .description =
           "If `true`, one member writes a row to skep.sentinel every 10 s, and Skep compares "
           "that table on all members. If `false`, Skep compares only their commit positions.",
       .starter = "check replication by writing a test row every 10 s"},
      {.key = "galera.fast_failover",
       .type = Type::Flag,
       .member = &galera.fast_failover,
       .description =
           "If `true` and `skep serve` is running, the other members drop a crashed MariaDB "
           "after about 1 s instead of 6 s, during which writes pause. Skep shortens their "
           "timeouts for up to 3 s when its agent reports the exit. Has no effect in a cluster "
           "with an arbitrator.",
       .starter = "drop a crashed member sooner (needs `skep serve`)"},
      // This key and the next become options, which `skep plan` shows under galera.settings.
      {.key = "galera.timers",
       .type = Type::Choice,
       .choices = {"default", "lan"},
       .shown = kShownElsewhere,
       .apply = ApplyBy::RestartMariaDb,
       .description =
           "With `lan`, the members drop a machine that has been silent for 1 s instead of 5 s. "
           "That shortens the write pause after a power cut, but a healthy member that stalls as "
           "long is dropped too.",
       .starter = "lan drops a lost machine sooner; for reliable networks"},
      {.key = "galera.unreplicated_writes",
       .type = Type::Choice,
       .choices = {"reject", "allow", "convert"},
       .shown = kShownElsewhere,
       .description =
           "With `reject`, creating or changing a table that Galera does not replicate, such as "
           "a MyISAM table, fails with error 4165. With `allow`, its rows exist on only one "
           "member. With `convert`, a new table of that kind becomes InnoDB before it gets its "
           "first row.",
       .starter = "convert makes new MyISAM tables InnoDB; allow permits them"},
      {.key = "galera.config_file",
       .type = Type::Text,
       .member = &config.option_file,
       .description =
           "The path of an existing my.cnf, relative to skep.yaml. Its server options are "
           "treated like `settings`, which take precedence, except that those that Skep manages "
           "are ignored with a warning.",
       .examples = {"my.cnf"},
       .starter = "MariaDB options from an existing file"},
      {.key = "galera.settings",
       .type = Type::Map,
       .entries = option_entries(galera.settings),
       .description =
           "A map of additional MariaDB options, such as \"max_connections: 500\". Options that "
           "would break replication or that Skep manages are refused, unless they have Skep's "
           "own value. Options that weaken durability give a warning. Those that the data files "
           "depend on, such as lower_case_table_names, cannot change once data exists. "
           "wsrep_provider_options and wsrep_mode are merged with Skep's values. An option that "
           "can be repeated, such as plugin_load_add, takes a list. Common dynamic variables are "
           "changed online. Other options restart one member at a time, and are rolled back if a "
           "member does not start. `skep plan` shows which applies.",
       .examples = {"{max_connections: 500}"},
       .schema = R"({
           "additionalProperties": {"type": ["string", "number", "boolean", "array", "null"]}})",
       .starter = "additional MariaDB options"},
  };
}

}  // namespace skep::coordinator::config
