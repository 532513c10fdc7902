#include "coordinator/import/dump/trial.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/import/dump/account_statement.h"
#include "coordinator/import/dump/client_input.h"

namespace skep::coordinator::dump {
namespace {

constexpr std::size_t kMaxTrialFailures = 1'000;
constexpr std::size_t kMaxTrialMessageBytes = 200;

/// Returns the suggestion for a form that only MySQL 8 has, if one begins at token `i`.
/// Source: MariaDB manual, "Incompatibilities and Feature Differences Between MariaDB and MySQL".
const char* suggestion_at(const Tokens& tokens, std::size_t i) {
  if (tokens.is(i, {"UUID_TO_BIN"}))
    return "Write UNHEX(REPLACE(x, '-', '')) for UUID_TO_BIN(x), or use the type UUID.";
  if (tokens.is(i, {"BIN_TO_UUID"}))
    return "Write CAST(CAST(x AS UUID) AS CHAR) for BIN_TO_UUID(x).";
  if (tokens.is(i, {"ARRAY"}) && tokens.is(i + 1, {")"}))
    return "MariaDB has no multi-valued indexes. Remove those with CAST(... ARRAY).";
  if (tokens.is(i, {"KEY", "INDEX"}) && tokens.is(i + 2, {"("}) && tokens.is(i + 3, {"("}))
    return "Replace an index on an expression by a generated column with an index.";
  if (tokens.is(i, {"-"}) && tokens.is(i + 1, {">"}))
    return "Write JSON_EXTRACT(x, path) for x->path, and JSON_VALUE(x, path) for x->>path.";
  if (tokens.is(i, {"AS"}) && tokens.is(i + 1, {"JSON"}) && tokens.is(i + 2, {")"}))
    return "Write JSON_EXTRACT(x, '$') for CAST(x AS JSON).";
  if (tokens.is(i, {"VIRTUAL", "STORED"}) && tokens.is(i + 1, {"NOT", "NULL"}))
    return "Remove NULL and NOT NULL from generated columns. A CHECK constraint can replace them.";
  if (tokens.is(i, {"PARSER"}))
    return "MariaDB lacks MySQL's full-text parsers. Remove WITH PARSER.";
  if (tokens.is(i, {"REGEXP_LIKE"})) return "Write x REGEXP pattern for REGEXP_LIKE(x, pattern).";
  if (tokens.is(i, {"MEMBER"}) && tokens.is(i + 1, {"OF"}))
    return "Write JSON_CONTAINS(array, JSON_QUOTE(x)) for x MEMBER OF (array).";
  if (tokens.is(i, {"ANY_VALUE"})) return "Write MIN(x) for ANY_VALUE(x).";
  if (tokens.is(i, {"LATERAL"}))
    return "Replace a LATERAL table by a subquery or a window function.";
  if (tokens.is(i, {"PASSWORD"}) && tokens.is(i + 1, {"HISTORY", "REUSE", "REQUIRE"}))
    return "Remove PASSWORD HISTORY, PASSWORD REUSE and PASSWORD REQUIRE from CREATE USER.";
  return nullptr;
}

/// Returns whether the error says that a table, routine or database is missing.
bool is_about_missing_object(const std::string& number, const std::string& message) {
  return contains({"1046", "1049", "1051", "1146", "1305", "1356"}, number) ||
         (number == "1005" && contains(message, "errno: 150"));
}

/// The scratch server has neither the cluster's accounts nor its named time zones. The import
/// itself skips a grant on something that does not exist.
bool is_expected(const std::string& number, bool is_account) {
  return number == "1298" || number == "1449" ||
         (is_account && contains({"1054", "1133", "1141", "1146", "1147", "1305", "1396", "1403",
                                  "1959", "1961", "1962"},
                                 number));
}

/// Returns whether the dump may rely on tables that only the cluster has.
bool extends_cluster(const Target& target, const Findings& findings) {
  return !findings.read_databases.empty() ||
         std::ranges::any_of(target.tables, [&](const std::string& table) {
           const auto defines = [&](const auto& entry) { return entry.second.contains(table); };
           return findings.databases.contains(table.substr(0, table.find('.'))) &&
                  !findings.tables.contains(table) &&
                  std::ranges::none_of(findings.definers, defines);
         });
}

}  // namespace

std::string Trial::begin() {
  std::string input;
  std::set<std::string> databases = target_->databases;
  if (!target_->database.empty()) databases.insert(target_->database);
  for (const std::string& name : databases) {
    if (!is_system_schema(name))
      input += attempt({"CREATE DATABASE IF NOT EXISTS " + quote_identifier(name)}, name);
  }
  database_ = target_->database;
  if (!database_.empty()) input += attempt({"USE " + quote_identifier(database_)}, database_);
  return input;
}

std::string Trial::add(const Step& step) {
  if (const auto* program = std::get_if<Program>(&step))
    return attempt({program_sql(*program), program->line, program->dialect}, program->full_name());
  if (const auto* use = std::get_if<Use>(&step)) {
    database_ = use->database;
    return attempt(use->statement, database_);
  }
  const auto& statement = std::get<Statement>(step);
  if (statement.changes_rows) return "";
  const Classified object = classify(Tokens(statement.text, kLeadingTokens, statement.dialect));
  const std::string& database = object.database.empty() ? database_ : object.database;
  return attempt(statement, object.name.empty() ? object.database : database + "." + object.name);
}

std::string Trial::end(const Scan& scan) {
  std::string input;
  for (const Program& program : scan.programs) {
    if (!program.settings) continue;
    has_late_routines_ = true;
    input += attempt({"SET NAMES utf8mb4"}, "");
    input += attempt({"USE " + quote_identifier(program.database)}, program.database);
    input += attempt({"SET sql_mode = " + quote_string(program.settings->sql_mode)}, "");
    input += add(program);
  }
  if (scan.account_statements.empty()) return input;
  input += attempt({"SET NAMES utf8mb4, sql_mode = 'NO_AUTO_CREATE_USER'"}, "");
  for (const std::string& statement : scan.account_statements) {
    input += attempt({statement}, truncated(without_passwords(statement), kMaxTrialMessageBytes));
    attempts_.back().is_account = true;
  }
  return input;
}

std::string Trial::attempt(const Statement& statement, std::string subject) {
  Attempt& added = attempts_.emplace_back(Attempt{statement.line, std::move(subject)});
  const Tokens tokens(statement.text, kMaxTokens, statement.dialect);
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const char* suggestion = suggestion_at(tokens, i);
    if (suggestion != nullptr && std::ranges::count(added.suggestions, suggestion) == 0)
      added.suggestions.push_back(suggestion);
  }
  return single_statement(statement.text, target_->max_allowed_packet);
}

TrialResult Trial::judge(const std::vector<std::string>& output, const Findings& findings) const {
  TrialResult result;
  std::vector<std::string> missing;
  for (const std::string& text : output) {
    // "ERROR 1901 (HY000) at line 7: Function or expression ..."
    const auto index = parse_integer<std::size_t>(text_between(text, ") at line ", ":"));
    if (!text.starts_with("ERROR ") || !index || *index == 0 || *index > attempts_.size()) continue;
    const Attempt& failed = attempts_[*index - 1];
    const std::string number = text_between(text, "ERROR ", " ");
    if (is_expected(number, failed.is_account)) continue;
    std::string message = text.substr(text.find(':') + 1);
    // A syntax error quotes the statement, which may have a password.
    if (number == "1064") {
      const std::size_t near = message.find(" near '");
      message = " syntax error" +
                (failed.is_account || near == std::string::npos ? "" : message.substr(near));
    }
    const bool is_missing = is_about_missing_object(number, message) && failed.suggestions.empty();
    std::vector<std::string>& list = is_missing ? missing : result.failures;
    if (list.size() == kMaxTrialFailures) continue;
    list.push_back(fmt::format("{}{}ERROR {}:{}",
                               failed.line == 0 ? "" : fmt::format("line {}: ", failed.line),
                               failed.subject.empty() ? "" : failed.subject + ": ", number,
                               truncated(message, kMaxTrialMessageBytes)));
    result.suggestions.insert(failed.suggestions.begin(), failed.suggestions.end());
  }
  // An object is also missing if its definition has failed or was refused, which is then reported.
  if (!result.failures.empty() || !findings.refusals.empty() || has_late_routines_ ||
      extends_cluster(*target_, findings)) {
    result.untried = missing.size();
  } else {
    result.failures = std::move(missing);
  }
  return result;
}

}  // namespace skep::coordinator::dump
