#include "coordinator/config/grant.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/ipv4.h"
#include "common/strings.h"
#include "coordinator/config/spelling.h"

namespace skep::coordinator::config {
namespace {

constexpr std::size_t kMaxSqlNameLength = 64;

// The privileges that all supported release series have, by the lowest level at which they can be
// granted. Source: MariaDB manual, "GRANT".
constexpr std::string_view kTablePrivileges =
    "ALL PRIVILEGES,ALTER,CREATE,CREATE VIEW,DELETE,DELETE HISTORY,DROP,GRANT OPTION,INDEX,INSERT,"
    "REFERENCES,SELECT,SHOW VIEW,TRIGGER,UPDATE,USAGE";
constexpr std::string_view kDatabasePrivileges =
    "ALTER ROUTINE,CREATE ROUTINE,CREATE TEMPORARY TABLES,EVENT,EXECUTE,LOCK TABLES";
constexpr std::string_view kGlobalPrivileges =
    "BINLOG ADMIN,BINLOG MONITOR,BINLOG REPLAY,CONNECTION ADMIN,CREATE TABLESPACE,CREATE USER,"
    "FEDERATED ADMIN,FILE,PROCESS,READ_ONLY ADMIN,RELOAD,REPLICATION MASTER ADMIN,"
    "REPLICATION SLAVE,REPLICATION SLAVE ADMIN,SET USER,SHOW DATABASES,SHUTDOWN,SLAVE "
    "MONITOR,SUPER";

constexpr std::pair<std::string_view, std::string_view> kPrivilegeAliases[] = {
    {"ALL", protocol::kAllPrivileges},
    {"READ ONLY ADMIN", "READ_ONLY ADMIN"},
    {"REPLICA MONITOR", "SLAVE MONITOR"},
    {"REPLICATION CLIENT", "BINLOG MONITOR"},
    {"REPLICATION REPLICA", "REPLICATION SLAVE"},
    {"REPLICATION REPLICA ADMIN", "REPLICATION SLAVE ADMIN"},
};

Result<std::string> parse_privilege(std::string name, const protocol::GrantSpec& grant) {
  for (const auto& [alias, canonical] : kPrivilegeAliases) {
    if (name == alias) name = canonical;
  }
  if (contains(split(kGlobalPrivileges, ','), name) && grant.database != "*")
    return Error{Code::Invalid, name + " can only be granted ON *.*"};
  if (contains(split(kDatabasePrivileges, ','), name) && grant.table != "*")
    return Error{Code::Invalid, name + " cannot be granted on a table"};
  const auto known =
      split(join(std::vector{kTablePrivileges, kDatabasePrivileges, kGlobalPrivileges}, ","), ',');
  if (contains(known, name)) return name;
  const auto suggestion = closest_match(name, known);
  return Error{Code::Invalid, "\"" + name + "\" is not a supported privilege" +
                                  (suggestion ? "; did you mean " + *suggestion + "?" : "")};
}

}  // namespace

bool is_plain_name(std::string_view name, std::string_view others) {
  const auto is_allowed = [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != std::string_view::npos;
  };
  return !name.empty() && name.size() <= kMaxSqlNameLength && std::ranges::all_of(name, is_allowed);
}

Result<protocol::GrantSpec> parse_grant(std::string_view text) {
  constexpr std::string_view kOn = " ON ";
  constexpr std::string_view kWithOption = " WITH GRANT OPTION";
  std::string line = join(split_fields(text), " ");
  const bool with_option = to_upper(line).ends_with(kWithOption);
  if (with_option) line.resize(line.size() - kWithOption.size());
  const std::string upper = to_upper(line);
  if (contains(line, "(") || contains(upper, " ON PROCEDURE ") || contains(upper, " ON FUNCTION "))
    return Error{Code::Invalid, "grant privileges on columns and routines in an init script"};

  const Error malformed{Code::Invalid, "\"" + std::string(text) +
                                           "\" is not a grant such as \"SELECT, INSERT ON app.*\" "
                                           "(keep the quotes)"};
  const std::size_t on = upper.find(kOn);
  if (on == std::string::npos) return malformed;
  std::string target = line.substr(on + kOn.size());
  while (contains(target, "\\_")) target.erase(target.find("\\_"), 1);
  const std::vector<std::string> names = split(target, '.');
  if (names.size() != 2) return malformed;
  protocol::GrantSpec grant{.database = trim(names[0], "`"), .table = trim(names[1], "`")};
  const bool valid =
      names[1] == "*" ? names[0] == "*" || is_plain_name(grant.database, "_$-%")
                      : is_plain_name(grant.database, "_$-") && is_plain_name(grant.table, "_$-");
  if (!valid) return malformed;
  for (const std::string& name : split(upper.substr(0, on), ',')) {
    ASSIGN_OR_RETURN(auto privilege, parse_privilege(trim(name), grant));
    grant.privileges.push_back(std::move(privilege));
  }
  if (with_option) grant.privileges.emplace_back(protocol::kGrantOption);
  return grant;
}

Result<std::string> parse_client_host(const std::string& text) {
  if (parse_cidr(text)) {
    ASSIGN_OR_RETURN(const auto subnet, parse_subnet(text));
    if (subnet.prefix == 0) return std::string("%");
    return format_ipv4(subnet.first()) + "/" + format_ipv4(subnet.mask());
  }
  const std::vector<std::string> parts = split(text, '/');
  const bool masked = parts.size() == 2 && parse_ipv4(parts[0]) && parse_ipv4(parts[1]);
  const bool pattern = text.find_first_not_of("0123456789.%_") == std::string::npos &&
                       text.find_first_of("%_") != std::string::npos && is_plain_name(text, ".%_");
  if (masked || pattern || parse_ipv4(text) || text == "localhost") return text;
  return Error{Code::Invalid,
               "\"" + text +
                   "\" is not an address, a subnet such as 10.0.8.0/24 or a pattern such "
                   "as \"10.0.%\" (members do not resolve host names)"};
}

}  // namespace skep::coordinator::config
