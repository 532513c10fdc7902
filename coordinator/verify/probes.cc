#include "coordinator/verify/probes.h"

#include <cstdlib>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/ssh/argv.h"

namespace skep::coordinator::verify {
namespace {

using install::shell_quote;

constexpr std::string_view kSectionPrefix = "--skep:";
constexpr std::string_view kSectionSuffix = "--";

/// Passes the statements in a here-document, to keep them out of the process list. On a closed
/// site, sessions are read-only by default. These write only to Skep's own schema.
std::string sql_command(const NodeId& node, const std::string& statements) {
  return "docker exec -i " + shell_quote("db-" + configured_name(node).value) +
         " mariadb --user=root --batch --skip-column-names <<'SKEP_SQL'\nSET tx_read_only = 0;\n" +
         statements + "\nSKEP_SQL\n";
}

std::string section(const std::string& name, const std::string& command) {
  return "printf '\\n%s\\n' '--skep:" + name + "--'\n" + command + "\n";
}

constexpr const char* kStatusQuery =
    "SET SESSION wsrep_sync_wait=1;\n"
    "SELECT LOWER(VARIABLE_NAME), VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE "
    "VARIABLE_NAME IN ('wsrep_local_state_comment', 'wsrep_cluster_status', 'wsrep_cluster_size', "
    "'wsrep_cluster_state_uuid', 'wsrep_last_committed', 'wsrep_ready');";

std::string probe_container(const NodeId& node) {
  return shell_quote("skep-probe-" + configured_name(node).value);
}

/// ping needs a capability that the probe container itself does not have.
std::string overlay_shell(const NodeId& node) {
  const std::string probe = probe_container(node);
  const std::string image = "\"$(docker inspect -f '{{.Image}}' " + probe + ")\"";
  return "docker run --rm --log-driver none --user 0:0 --cap-drop ALL --cap-add NET_RAW "
         "--security-opt no-new-privileges --network container:" +
         probe + " " + image + " sh -c ";
}

/// Prints the overlay address of a container, unless it publishes a port.
constexpr const char* kPrintUnpublishedAddress =
    "docker inspect -f '{{if not .HostConfig.PortBindings}}{{(index .NetworkSettings.Networks "
    "(print .HostConfig.NetworkMode)).IPAddress}}{{end}}' ";

std::string table_name(const std::string& run_id) {
  return "skep_verify.run_" + run_id;
}

}  // namespace

std::string observe_script(const Config& config, const NodeId& node) {
  const std::string member = shell_quote("db-" + configured_name(node).value);
  const std::string control = shell_quote(config.disk.mysql_path + "/control");
  const std::string network = protocol::NetworkSpec{}.name;
  std::string script = "exec 2>&1\n";
  script += section("clock", "for i in 1 2 3 4 5; do date +clock%s%N; done");
  script += section("galera", sql_command(node, std::string(kAwaitSynced) + kStatusQuery));
  script += section("raft", "docker exec consul consul operator raft list-peers </dev/null");
  script += section("anonymous", "docker exec consul consul kv get skep/galera/view </dev/null");
  script += section("dns", "getent ahostsv4 mariadb.service.consul </dev/null");
  script +=
      section("swarm", "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'");
  script += section("probe", "docker inspect -f '{{with index .NetworkSettings.Networks \"" +
                                 network + "\"}}{{.IPAddress}}{{end}}' " + probe_container(node));
  script += section("scope", "docker network inspect -f '{{.Scope}} {{.Id}}' " + network);
  script += section("resolv", "cat /etc/resolv.conf");
  script += section("addresses", "hostname -I");
  script += section("mount", "findmnt -no SOURCE " + shell_quote(config.disk.docker_path));
  script += section("root", "findmnt -no SOURCE /");
  script += section("unpublished", kPrintUnpublishedAddress + member + " 2>/dev/null");
  script += section("inspect", "docker inspect " + member);
  script += section("token", "ls -1 " + control + " | grep -x token || :");
  script += section("settings", "cat /etc/skep/galera/skep.cnf");
  return script + section("end", ":");
}

std::string create_script(const NodeId& node, const std::string& run_id) {
  return sql_command(node, std::string(kAwaitSynced) +
                               "CREATE DATABASE IF NOT EXISTS skep_verify;\nCREATE TABLE " +
                               table_name(run_id) +
                               " (node VARCHAR(64) PRIMARY KEY) ENGINE=InnoDB;");
}

std::string insert_script(const NodeId& node, const std::string& run_id) {
  return sql_command(node, "SET SESSION wsrep_sync_wait=15;\nINSERT INTO " + table_name(run_id) +
                               " VALUES ('" + node.value + "');");
}

std::string count_script(const NodeId& node, const std::string& run_id,
                         const std::vector<std::string>& probes) {
  std::string script =
      section("rows", sql_command(node, "SET SESSION wsrep_sync_wait=1;\nSELECT COUNT(*) FROM " +
                                            table_name(run_id) + ";"));
  std::string loop = "for peer in";
  for (const std::string& probe : probes) loop += " " + shell_quote(probe);
  loop +=
      "; do if timeout 2 wget -qO- \"http://$peer:7000/\" >/dev/null; then "
      "echo \"reachable $peer $(ping -c 1 -W 1 -q \"$peer\" 2>/dev/null | sed -n 's|.*= "
      "[^/]*/\\([^/]*\\)/.*|\\1|p')\"; "
      "else echo \"unreachable $peer\"; fi; done";
  if (!probes.empty()) {
    script += section("pairs",
                      overlay_shell(node) + install::shell_quote(loop) + " </dev/null 2>/dev/null");
  }
  return script;
}

std::string drop_script(const NodeId& node, const std::string& run_id) {
  return sql_command(node, kAwaitSynced + ("DROP TABLE IF EXISTS " + table_name(run_id) + ";"));
}

std::map<std::string, std::string> parse_sections(std::string_view text) {
  std::map<std::string, std::string> sections;
  std::string* current = nullptr;
  for (const std::string& line : split_crlf_lines(text)) {
    if (line.starts_with(kSectionPrefix) && line.ends_with(kSectionSuffix) &&
        line.size() > kSectionPrefix.size() + kSectionSuffix.size()) {
      current = &sections[line.substr(kSectionPrefix.size(),
                                      line.size() - kSectionPrefix.size() - kSectionSuffix.size())];
    } else if (current != nullptr && !line.empty()) {
      *current += (current->empty() ? "" : "\n") + line;
    }
  }
  return sections;
}

std::optional<Duration> clock_offset(std::string_view line, Utc now) {
  constexpr std::string_view kHead = "clock";
  if (!line.starts_with(kHead)) return std::nullopt;
  line.remove_prefix(kHead.size());
  const auto nanoseconds = parse_leading_integer<std::int64_t>(line);
  if (!nanoseconds) return std::nullopt;
  return Duration(*nanoseconds / 1'000'000) - now.time_since_epoch();
}

std::map<std::string, std::optional<double>> parse_peer_latencies(std::string_view text) {
  std::map<std::string, std::optional<double>> peer_latencies;
  for (const std::string& line : split_crlf_lines(text)) {
    const auto fields = split_fields(line);
    if (fields.size() >= 2 && fields[0] == "unreachable") peer_latencies[fields[1]] = std::nullopt;
    if (fields.size() >= 2 && fields[0] == "reachable") {
      peer_latencies[fields[1]] = fields.size() > 2 ? std::strtod(fields[2].c_str(), nullptr) : 0.0;
    }
  }
  return peer_latencies;
}

std::string Observation::section(const std::string& name) const {
  const auto found = sections.find(name);
  return found == sections.end() ? "" : found->second;
}

std::string Observation::status(const std::string& name) const {
  for (const std::string& line : split_crlf_lines(section("galera"))) {
    const auto fields = split_fields(line);
    if (fields.size() >= 2 && fields[0] == name) return fields[1];
  }
  return "";
}

std::string Observation::probe_address() const {
  const auto lines = split_crlf_lines(section("probe"));
  const bool valid =
      lines.size() == 1 && lines[0].find_first_not_of("0123456789.") == std::string::npos;
  return valid ? lines[0] : "";
}

}  // namespace skep::coordinator::verify
