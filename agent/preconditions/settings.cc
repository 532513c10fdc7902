// Server variables that endanger the cluster if SET GLOBAL changes them.

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/sql.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

struct WatchedVariable {
  std::string_view name;
  /// False if operators change it for a while on purpose, as for a bulk load.
  bool reset;
};

constexpr WatchedVariable kWatchedVariables[]{
    {"binlog_format", true},
    {"default_storage_engine", true},
    {"proxy_protocol_networks", true},
    {"wsrep_certify_nonpk", true},
    {"wsrep_forced_binlog_format", true},
    {"wsrep_gtid_domain_id", true},
    {"wsrep_gtid_mode", true},
    {"wsrep_mode", true},
    {"wsrep_on", true},
    {"wsrep_sst_donor_rejects_queries", true},
    {"wsrep_sst_method", true},
    {"wsrep_sst_receive_address", true},
    {"innodb_flush_log_at_trx_commit", false},
    {"sync_binlog", false},
    {"wsrep_auto_increment_control", false},
    {"wsrep_dirty_reads", false},
    {"wsrep_osu_method", false},
};

RunSql run_locally(std::string statement) {
  return {.socket = std::string(database::kSocket),
          .statements = {"SET SESSION wsrep_sync_wait = 0", std::move(statement)},
          .timeout = kProbeTimeout};
}

/// Selects the name, value and default of each variable that SET GLOBAL has ever assigned.
RunSql assigned_variables() {
  return run_locally(
      "SELECT LOWER(VARIABLE_NAME), GLOBAL_VALUE, DEFAULT_VALUE"
      " FROM information_schema.SYSTEM_VARIABLES WHERE GLOBAL_VALUE_ORIGIN = 'SQL'");
}

/// Makes the spellings of an option file comparable with those of the server.
std::vector<std::string> normalized_value(const std::string& value) {
  std::vector<std::string> parts = split(to_lower(value), ',');
  for (std::string& part : parts) {
    if (part == "on" || part == "true") part = "1";
    if (part == "off" || part == "false") part = "0";
  }
  std::ranges::sort(parts);
  return parts;
}

}  // namespace

Probes probe_variables(const Node& node) {
  // That task assigns new values before the spec has them.
  if (node.spec.task && node.spec.task->kind == protocol::TaskKind::ApplySettings) return {};
  return {assigned_variables()};
}

Finding check_variables(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto variables, as<Rows>(results[0]));
  Problem problem{.explanation = {.cause = "The value endangers replication or durability. Make "
                                           "lasting changes in galera.settings in skep.yaml."}};
  std::vector<std::string> names;
  std::vector<std::string> resets;
  for (const auto& row : variables.rows) {
    const auto* watched = std::ranges::find(kWatchedVariables, row[0], &WatchedVariable::name);
    if (watched == std::end(kWatchedVariables) || row.size() != 3) continue;
    // It then belongs to the member's role, which has its own repair (routing/role_keeper.h).
    if (node.spec.endpoint.single_writer && row[0] == "proxy_protocol_networks") continue;
    const std::string expected =
        trim(database::configured_value(node.spec, node.host, row[0]).value_or(row[2]), "\"'");
    if (normalized_value(row[1]) == normalized_value(expected)) continue;
    const std::string assignment =
        "GLOBAL " + row[0] + " = " + (is_digits(expected) ? expected : quote_string(expected));
    names.push_back(row[0]);
    if (watched->reset) resets.push_back(assignment);
    problem.explanation.evidence.push_back(row[0] + " is '" + row[1] + "', not '" + expected + "'");
    problem.explanation.fix.push_back("skep sql " + node.spec.node.value + " -e \"SET " +
                                      assignment + "\"");
  }
  if (names.empty()) return std::nullopt;
  problem.message = "SET GLOBAL changed " + join(names, ", ");
  if (contains(names, "wsrep_on"))
    problem.message += "; run `skep verify --data` to find writes that did not replicate";
  if (!resets.empty()) problem.repairs = {{run_locally("SET " + join(resets, ", "))}};
  return problem;
}

Probes probe_sst_auth(const Node& /*node*/) {
  return {assigned_variables()};
}

/// MariaDB shows this variable as "********", so all that is known is that somebody assigned it.
Finding check_sst_auth(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto variables, as<Rows>(results[0]));
  const auto is_auth = [](const auto& row) { return row[0] == "wsrep_sst_auth"; };
  if (std::ranges::none_of(variables.rows, is_auth)) return std::nullopt;
  return Problem{
      .message = "SET GLOBAL changed wsrep_sst_auth",
      .explanation = {.cause = "With wrong credentials, this member cannot send its data to "
                               "another. MariaDB does not reveal the value.",
                      .fix = {"skep restart " + node.spec.node.value}},
      .repairs = {{run_locally("SET GLOBAL wsrep_sst_auth = 'mysql:'")}},
      .unverifiable = true};
}

}  // namespace skep::agent::preconditions
