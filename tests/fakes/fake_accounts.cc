#include "tests/fakes/fake_accounts.h"

#include "agent/effects/results.h"
#include "agent/tasks/accounts/session.h"
#include "common/strings.h"

namespace skep::fakes {
namespace {

/// Returns the string literal with this index in `statement`, or "".
std::string nth_literal(const std::string& statement, std::size_t index) {
  const std::vector<std::string> parts = split(statement, '\'');
  std::string text = 2 * index + 1 < parts.size() ? parts[2 * index + 1] : "";
  while (contains(text, "\\\\")) text.erase(text.find("\\\\"), 1);
  return text;
}

/// The fake has no tables, so a grant on one needs CREATE.
Result<void> grant_or_revoke(const std::string& statement,
                             agent::tasks::accounts::Privileges& held) {
  const std::string target = text_between(statement, " ON ", " ");
  const std::vector<std::string> names = split(text_between(statement, " ", " ON "), ',');
  const bool all = names.front() == protocol::kAllPrivileges;
  if (statement.starts_with("GRANT")) {
    if (!target.ends_with('*') && !all && names.front() != "CREATE")
      return agent::sql_error(1146, "Table doesn't exist");
    for (const std::string& name : names) held.insert({target, trim(name)});
    return {};
  }
  const auto revoked = std::erase_if(held, [&](const auto& each) {
    return each.target == target &&
           (all ? each.name != protocol::kGrantOption : each.name == names.front());
  });
  if (revoked == 0) return agent::sql_error(1141, "There is no such grant");
  return {};
}

}  // namespace

std::optional<agent::EffectResult> FakeAccounts::perform(const agent::Effect& effect) {
  using agent::tasks::accounts::kReplicatedSession;
  const auto* tool = std::get_if<agent::RunTool>(&effect);
  if (tool != nullptr && contains(tool->argv, kReplicatedSession)) {
    const std::string values = text_between(join(tool->argv, " "), "init_scripts SELECT", ")");
    const std::string name = nth_literal(values, 0);
    if (script_records.contains(name)) return agent::ToolResult{1, "", "ERROR 1062: Duplicate"};
    const bool fails = script_errors.contains(name);
    script_records[name] = {name, nth_literal(values, 1), "2026-01-01 00:00:00", fails ? "0" : "1"};
    scripts_started.push_back(name);
    return fails ? agent::ToolResult{1, "", script_errors[name]} : agent::ToolResult{};
  }
  const auto* sql = std::get_if<agent::RunSql>(&effect);
  if (sql == nullptr) return std::nullopt;
  const bool lists_definers =
      sql->statements == agent::tasks::accounts::query_definers().statements;
  if (!lists_definers && !contains(sql->statements, kReplicatedSession)) return std::nullopt;
  Result<agent::Rows> rows;
  for (const std::string& statement : sql->statements) {
    rows = run(trim(statement));
    if (!rows) return rows.error();
  }
  return *rows;
}

Result<agent::Rows> FakeAccounts::run(const std::string& statement) {
  agent::Rows result;
  if (statement.starts_with("SHOW GRANTS")) {
    const auto& account = state.accounts.at({nth_literal(statement, 0), nth_literal(statement, 1)});
    for (const auto& [target, name] : account.held)
      result.rows.push_back({join({"GRANT", name, "ON", target, "TO `u`@`h`"}, " ")});
  } else if (contains(statement, "information_schema.VIEWS")) {
    for (const std::string& definer : state.definers) result.rows.push_back({definer});
  } else if (statement.starts_with("BEGIN") && contains(statement, "SIGNAL")) {
    if (!tables_.contains("grants")) return agent::sql_error(1146, "skep.grants is missing");
  } else if (statement.starts_with("SELECT")) {
    const std::string table = text_between(statement, "FROM skep.", " ");
    if (!tables_.contains(table)) return agent::sql_error(1146, "Table doesn't exist");
    if (table == "grants") return account_rows();
    for (const auto& [name, row] : script_records) result.rows.push_back(row);
  } else if (!statement.starts_with("SET ")) {
    if (auto changed = change(statement); !changed) return changed.error();
    if (++writes == failing_write) return agent::sql_error(2013, "Lost connection");
  }
  return result;
}

agent::Rows FakeAccounts::account_rows() const {
  agent::Rows result;
  for (const auto& [name, each] : state.databases)
    result.rows.push_back({"database", name, each.character_set, each.collation});
  for (const auto& [name, privileges] : state.recorded) {
    for (const auto& each : privileges)
      result.rows.push_back({"record", name.user, name.host, each.target, each.name});
  }
  for (const auto& [name, each] : state.accounts) {
    result.rows.push_back({"account", name.user, name.host, each.authentication.plugin,
                           each.authentication.hash.reveal(), each.max_connections,
                           each.locked ? "1" : "0", each.expired ? "0" : "1",
                           each.requires_tls ? "1" : "0"});
  }
  for (auto& row : result.rows) row.resize(9);
  return result;
}

Result<void> FakeAccounts::change(const std::string& statement) {
  const agent::tasks::accounts::AccountName name{nth_literal(statement, 0),
                                                 nth_literal(statement, 1)};
  const std::string identifier = text_between(statement, "`", "`");
  if (contains(statement, "IF NOT EXISTS skep")) {
    tables_.insert(text_between(statement, "IF NOT EXISTS skep.", " "));
  } else if (contains(statement, " DATABASE ")) {
    state.databases[identifier] = {identifier, text_between(statement, "SET '", "'"),
                                   text_between(statement, "COLLATE '", "'")};
  } else if (statement.starts_with("REPLACE")) {
    state.recorded[name].insert({nth_literal(statement, 2), nth_literal(statement, 3)});
  } else if (statement.starts_with("DELETE")) {
    state.recorded[name].erase({nth_literal(statement, 2), nth_literal(statement, 3)});
  } else if (state.accounts.contains(name) == statement.starts_with("CREATE USER")) {
    return agent::sql_error(1396, "Operation failed");
  } else if (statement.starts_with("DROP USER")) {
    state.accounts.erase(name);
  } else if (contains(statement, " ON ")) {
    return grant_or_revoke(statement, state.accounts[name].held);
  } else {
    auto& account = state.accounts[name];
    if (contains(statement, " IDENTIFIED ")) {
      account.authentication = {identifier, Secret(nth_literal(statement, 2))};
      account.expired = false;
    }
    if (contains(statement, " REQUIRE ")) account.requires_tls = contains(statement, " SSL");
    if (contains(statement, " WITH ")) account.max_connections = split_fields(statement).back();
    if (contains(statement, " ACCOUNT ")) account.locked = statement.ends_with(" LOCK");
  }
  return {};
}

}  // namespace skep::fakes
