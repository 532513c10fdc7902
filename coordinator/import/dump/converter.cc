#include "coordinator/import/dump/converter.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "coordinator/import/dump/account_statement.h"
#include "coordinator/import/dump/definitions.h"
#include "coordinator/import/dump/grant_tables.h"
#include "coordinator/import/dump/variables.h"

namespace skep::coordinator::dump {
namespace {

/// Limits the statements that stay in memory until the end of the dump.
constexpr Bytes kMaxRetainedSize = mib(256);

bool uses_system_schema(const Tokens& tokens) {
  for (std::size_t i = 0; i < tokens.size(); i = tokens.find(i + 1, {"FROM", "JOIN"})) {
    const std::size_t name = tokens.skip(i + 1, {"("});
    if (tokens.is(name + 1, {"."}) && is_system_schema(tokens[name].value)) return true;
  }
  return false;
}

std::string full_name(const Classified& object) {
  return object.database.empty() ? object.name : object.database + "." + object.name;
}

std::string leading_keywords(const Tokens& tokens) {
  constexpr std::size_t kMaxLength = 40;
  return truncated(trim(tokens[0].keyword + " " + tokens[1].keyword), kMaxLength);
}

/// Returns the text with nothing before or between the first two tokens. The server then agrees on
/// the kind of statement, even if it reads a comment differently.
std::string with_certain_kind(const Tokens& tokens) {
  return std::string(tokens.spelling(0)) + " " + tokens.text_from(1);
}

/// Returns whether a statement other than an INSERT can call a function or fire a trigger.
bool may_run_programs(const Tokens& tokens, Kind kind) {
  if (kind == Kind::Table) return tokens.find(0, {"SELECT"}) < tokens.size();
  if (kind == Kind::Set) return tokens.find(0, {"("}) < tokens.size();
  const bool from_dump_program = tokens.is(1, {"SETVAL"}) || tokens.is(3, {"CURRENT_ROLE"});
  return kind == Kind::Modify || (kind == Kind::Other && !from_dump_program);
}

}  // namespace

std::optional<Step> Converter::convert(Statement statement) {
  line_ = statement.line;
  Tokens tokens(statement.text, kLeadingTokens, statement.dialect);
  Classified object = classify(tokens);
  if (object.database.empty()) object.database = database_;
  // The rows of user tables are nearly all of a dump, and need not be examined.
  if (object.kind != Kind::Insert || object.database == "mysql" ||
      tokens.find(0, {"SELECT"}) < tokens.size())
    tokens = Tokens(statement.text, kMaxTokens, statement.dialect);

  const auto action = decide(tokens, object);
  if (!action)
    refuse(line_, (object.name.empty() ? "" : full_name(object) + ": ") + action.error().message);
  if (action != Action::Run) return std::nullopt;
  if (statement.text.size() >= target_.max_allowed_packet.count) {
    refuse(line_, "the statement has " + format_bytes({statement.text.size()}) +
                      "; raise max_allowed_packet in galera.settings");
    return std::nullopt;
  }
  ++findings_.statements;
  findings_.size.count += statement.text.size();
  if (object.kind == Kind::Account || object.kind == Kind::Extension) return std::nullopt;
  if (object.kind == Kind::Program) return std::exchange(program_, {});
  note_references(tokens, object);
  statement.changes_rows = tokens.is(0, {"INSERT", "REPLACE", "UPDATE", "DELETE"});
  statement.text = with_certain_kind(tokens);
  if (object.kind == Kind::Use) return Use{std::move(statement), database_};
  return statement;
}

void Converter::add(const CatalogProgram& stored) {
  const ProgramSettings& settings = stored.settings;
  if (!selected_.contains(settings.database)) return;
  Tokens tokens(stored.statement, kMaxTokens,
                Dialect::of(target_.server.version, settings.sql_mode, settings.character_set));
  auto program = parse_program(tokens);
  if (!program || (!program->database.empty() && program->database != settings.database)) {
    refuse(0, settings.database + " has a stored program whose definition cannot be read");
    return;
  }
  program->database = settings.database;
  if (programs_.contains(*program)) return;
  program->replaces = true;
  program->conditional = false;
  program->number = ++program_count_;
  program->settings = settings;
  read_program_text(tokens, *program);
  programs_.add(std::move(*program));
}

Result<Converter::Action> Converter::decide(Tokens& tokens, const Classified& object) {
  switch (object.kind) {
    case Kind::Indirect:
      // Dump programs use dynamic SQL to adapt their session to the server.
      if (tokens[0].in_comment || is_system_schema(database_)) {
        findings_.skipped.insert(tokens[0].keyword);
        return Action::Skip;
      }
      return Error{Code::Invalid, tokens[0].keyword +
                                      " cannot be imported, because it could run "
                                      "any statement; run it with `skep sql`"};
    case Kind::Unsupported:
      return Error{Code::Invalid, "\"" + leading_keywords(tokens) + "\" cannot be imported"};
    case Kind::Unneeded:
      return Action::Skip;
    case Kind::Local:
      findings_.skipped.insert(leading_keywords(tokens));
      return Action::Skip;
    case Kind::Set:
      return on_set(tokens);
    case Kind::Account:
    case Kind::Extension:
      return on_account(tokens, object.kind);
    case Kind::Use:
      database_ = object.database;
      if (is_system_schema(database_)) return Action::Skip;
      RETURN_IF_ERROR(note_database(database_));
      selected_.insert(database_);
      return Action::Run;
    case Kind::Other:
      return is_system_schema(database_) ? on_system_object(tokens, object) : Action::Run;
    default:
      return is_system_schema(object.database) ? on_system_object(tokens, object)
                                               : on_user_object(tokens, object);
  }
}

Result<Converter::Action> Converter::on_set(Tokens& tokens) {
  // Dump programs restore this variable after each stored program, and write the definition as the
  // server returns it. An application can make that text continue with statements of its choice.
  if (accounts_after_program_ != 0 && tokens.is(tokens.size() - 1, {"SAVED_SQL_MODE"})) {
    refuse(std::exchange(accounts_after_program_, 0),
           "a dump program does not change accounts here, so a trigger, event or routine may have "
           "injected this statement; if you added it, import it from a file of its own");
  }
  for (const auto& name : remove_unsafe_assignments(tokens))
    findings_.skipped.insert("SET " + name);
  return check_collations(tokens);
}

Result<Converter::Action> Converter::on_system_object(const Tokens& tokens,
                                                      const Classified& object) {
  findings_.skipped.insert("system schema " + object.database);
  if (object.database != "mysql") return Action::Skip;
  const std::string& table = object.name;
  // The operator has to recreate these, whereas the other tables only describe the old server.
  const std::vector<std::string> notable{"plugin", "func", "servers", "role_edges"};
  if (object.kind == Kind::Insert && contains(notable, table))
    findings_.skipped.insert("rows of mysql." + table);
  if (!SystemRows::is_collected(table)) return Action::Skip;

  if (tokens.is(0, {"UPDATE", "DELETE"}))
    return Error{Code::Invalid, "direct changes do not replicate; use ALTER USER, GRANT or REVOKE"};
  if (object.kind == Kind::Table && tokens.is(0, {"CREATE"}))
    system_rows_.on_create(table, tokens, object.body);
  if (object.kind == Kind::Insert) {
    if (is_single_database_) note_accounts();
    RETURN_IF_ERROR(system_rows_.on_insert(table, tokens, object.body));
  }
  return Action::Skip;
}

Result<Converter::Action> Converter::on_user_object(Tokens& tokens, const Classified& object) {
  if (object.database.empty()) {
    database_ = "(none)";  // Report this only once.
    return Error{Code::Invalid, "the dump selects no database; name one with --database"};
  }
  RETURN_IF_ERROR(note_database(object.database));
  note_change(object);
  if (object.kind == Kind::Program) return on_program(tokens, object);
  if (tokens.is(0, {"RENAME", "ALTER"})) {
    RETURN_IF_ERROR(on_rename(tokens, object));
  }
  const bool drops = tokens.is(0, {"DROP"});
  if (object.kind == Kind::Table)
    return drops ? on_drop_tables(tokens, object) : on_table_definition(tokens, object);
  if (object.kind == Kind::Insert && tokens.is(1, {"DELAYED"})) tokens.replace(1, 1, "");
  if (object.kind == Kind::Database && (drops || tokens.is(2, {"REPLACE"}))) {
    programs_.drop_database(object.database);
    for (const std::string& table : target_.tables) {
      if (table.starts_with(object.database + ".")) findings_.overwritten.insert(table);
    }
  }
  // skep.yaml or --database may have created it already.
  if (tokens.is(0, {"CREATE"}) && tokens.is(1, {"DATABASE", "SCHEMA"}) && !tokens.is(2, {"IF"}))
    tokens.replace(1, 1, "DATABASE IF NOT EXISTS");
  return check_collations(tokens);
}

Result<Converter::Action> Converter::on_program(Tokens& tokens, const Classified& object) {
  Program program = parse_program(tokens).value_or(Program{});
  program.database = object.database;
  program.line = line_;
  program.number = ++program_count_;
  if (program.verb == "ALTER") {
    return Error{Code::Invalid,
                 "ALTER " + program.type + " cannot be imported; use CREATE OR REPLACE"};
  }
  if (program.type == "VIEW" && uses_system_schema(tokens))
    return Error{Code::Invalid, "Galera does not replicate views of system tables"};
  RETURN_IF_ERROR(check_collations(tokens));
  read_program_text(tokens, program);
  RETURN_IF_ERROR(retain(program.text.size()));

  if (program.verb == "DROP") {
    programs_.drop(program);
    for (Classified view = object; tokens.is(view.body, {","});) {
      view = read_name(Kind::Program, tokens, view.body + 1);
      if (view.database.empty()) view.database = database_;
      note_change(view);
      programs_.drop({.type = program.type, .database = view.database, .name = view.name});
    }
    program.conditional = true;  // Its creation may have been postponed.
  } else if (program.conditional && programs_.contains(program)) {
    return Action::Skip;
  } else {
    programs_.add(program);
  }
  if (program.type == "VIEW") {
    note_references(tokens, object);
  } else if (!std::exchange(has_stored_program_, true)) {
    is_single_database_ = selected_.empty();
  }
  program_ = std::move(program);
  return Action::Run;
}

Result<Converter::Action> Converter::on_rename(const Tokens& tokens, const Classified& table) {
  for (std::size_t i = tokens.find(0, {"RENAME"}); i < tokens.size(); ++i) {
    const bool names_table =
        tokens.is(i, {"RENAME", "TO", "AS"}) || (table.kind == Kind::Modify && tokens.is(i, {","}));
    if (!names_table || !tokens.is(i + 2, {"."})) continue;
    RETURN_IF_ERROR(note_database(tokens[i + 1].value));
  }
  return Action::Run;
}

Result<Converter::Action> Converter::on_table_definition(Tokens& tokens, const Classified& table) {
  const std::string name = full_name(table);
  if (tokens.is(table.body, {"LIKE"}) &&
      is_system_schema(read_name(Kind::Table, tokens, table.body + 1).database))
    return Error{Code::Invalid, "a copy of a system table would not be InnoDB"};
  ASSIGN_OR_RETURN(const auto previous_engine, convert_to_innodb(tokens, table.body));
  if (!previous_engine.empty()) findings_.converted.insert(name);
  if (tokens.is(0, {"CREATE"})) {
    findings_.tables.insert(name);
    if (tokens.is(tokens.find(0, {"TABLE", "SEQUENCE"}), {"SEQUENCE"})) {
      if (disable_sequence_cache(tokens, table.body)) findings_.uncached.insert(name);
    } else if (!tokens.is(table.body, {"LIKE"})) {
      findings_.without_primary_key.insert(name);
    }
  }
  // Some dump programs add the keys later, with ALTER TABLE.
  if (tokens.find(table.body, {"PRIMARY"}) < tokens.size())
    findings_.without_primary_key.erase(name);
  return check_collations(tokens);
}

Result<Converter::Action> Converter::on_drop_tables(const Tokens& tokens, Classified table) {
  for (;; table = read_name(Kind::Table, tokens, table.body + 1)) {
    if (table.database.empty()) table.database = database_;
    if (is_system_schema(table.database))
      return Error{Code::Invalid, "the statement also drops " + full_name(table)};
    RETURN_IF_ERROR(note_database(table.database));
    note_change(table);
    programs_.drop_table(table.database, table.name);
    // Older dumps create a table as a placeholder for each view.
    for (auto* names : {&findings_.tables, &findings_.converted, &findings_.without_primary_key})
      names->erase(full_name(table));
    if (!tokens.is(table.body, {","})) return Action::Run;
  }
}

Result<Converter::Action> Converter::on_account(Tokens& tokens, Kind kind) {
  note_accounts();
  ASSIGN_OR_RETURN(auto sql, kind == Kind::Account
                                 ? convert_account_statement(tokens, database_, target_, findings_)
                                 : rebuild(tokens));
  if (sql.empty()) return Action::Skip;
  RETURN_IF_ERROR(retain(sql.size()));
  if (kind == Kind::Account && target_.has_sha2_plugin && contains(sql, kSha2Plugin) &&
      !contains(account_statements_, kInstallSha2Plugin))
    account_statements_.emplace_back(kInstallSha2Plugin);
  if (leading_keywords(tokens) == "INSTALL PLUGIN" && !tokens.is(2, {"IF"}))
    sql.replace(0, std::string_view("INSTALL PLUGIN").size(), "INSTALL PLUGIN IF NOT EXISTS");
  account_statements_.push_back(std::move(sql));
  return Action::Run;
}

Result<Converter::Action> Converter::check_collations(const Tokens& tokens) const {
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const bool assigned = tokens.is(i, {"COLLATION_CONNECTION"}) && tokens.is(i + 1, {"="});
    if (!assigned && !tokens.is(i, {"COLLATE"})) continue;
    std::string collation = to_lower(tokens[tokens.skip(i + 1, {"="})].value);
    if (collation.starts_with("utf8_")) collation.insert(collation.find('_'), "mb3");
    if (contains(collation, "_") && !target_.collations.contains(collation))
      return Error{Code::Invalid, "this version of MariaDB lacks the collation " + collation};
  }
  return Action::Run;
}

Result<void> Converter::note_database(const std::string& database) {
  // The server ignores this prefix when it looks for the database's directory.
  if (is_system_schema(database) || database.starts_with("#mysql50#"))
    return Error{Code::Invalid, "a dump may not change the database " + database};
  findings_.databases.insert(database);
  return {};
}

void Converter::note_change(const Classified& object) {
  if (target_.tables.contains(full_name(object))) findings_.overwritten.insert(full_name(object));
}

void Converter::note_references(const Tokens& tokens, const Classified& object) {
  for (std::size_t dot = tokens.find(1, {"."}); dot < tokens.size();
       dot = tokens.find(dot + 1, {"."})) {
    const std::string& name = tokens[dot - 1].value;
    if (target_.databases.contains(name) && (name == "sys" || !is_system_schema(name)))
      findings_.read_databases.insert(name);
  }
  if (!programs_.has_callable()) return;
  // A table that the dump has not created can be a view, or have other triggers.
  if (object.kind == Kind::Insert ? !findings_.tables.contains(full_name(object)) ||
                                        programs_.has_callable(object.database, object.name)
                                  : may_run_programs(tokens, object.kind))
    runs_programs_ = true;
}

void Converter::note_accounts() {
  if (has_stored_program_ && accounts_after_program_ == 0) accounts_after_program_ = line_;
}

Result<void> Converter::retain(std::size_t bytes) {
  retained_.count += bytes + sizeof(Program);
  if (retained_ <= kMaxRetainedSize) return {};
  return Error{Code::Invalid, "the stored programs and account statements exceed " +
                                  format_bytes(kMaxRetainedSize) + "; split the dump"};
}

void Converter::list_programs(const std::vector<Program>& programs) {
  for (const Program& program : programs) {
    const AccountName owner = program.owner();
    findings_.definers[owner.host ? owner.text() : owner.user].insert(program.full_name());
    if (program.definer && owner.host && !target_.accounts.contains(owner.text()) &&
        !findings_.accounts.contains(owner.text()))
      findings_.missing_definers.insert(owner.text());
    if (program.type == "EVENT" && !program.disabled)
      (target_.runs_events ? findings_.disabled_events : findings_.dormant_events)
          .insert(program.full_name());
    // A backtick that follows half a character would not end the definer's name.
    if (program.dialect.encoding != Dialect::Encoding::Other &&
        std::ranges::any_of(owner.text(), [](unsigned char c) { return c >= 0x80; }))
      refuse(program.line, program.full_name() + ": its character set needs a definer in ASCII");
  }
}

void Converter::refuse(std::uint64_t line, const std::string& message) {
  if (findings_.refusals.size() >= kMaxRefusals) return;
  findings_.refusals.push_back(line == 0 ? message
                                         : "line " + std::to_string(line) + ": " + message);
}

Scan Converter::finish() && {
  std::vector<std::string> statements = std::move(account_statements_);
  for (std::string& sql : account_statements(system_rows_, target_, findings_))
    statements.push_back(std::move(sql));
  for (const std::string& sql : statements)
    findings_.account_statements.push_back(without_passwords(sql));
  for (const SystemRow& row : system_rows_.of("proc")) add(routine_from_row(row));
  std::vector<Program> programs = std::move(programs_).take();
  list_programs(programs);

  if (!target_.database.empty() && !is_system_schema(target_.database)) {
    if (auto usable = note_database(target_.database); !usable) refuse(0, usable.error().message);
  }
  for (const std::string& name : findings_.databases) findings_.read_databases.erase(name);
  if (findings_.statements == 0 && statements.empty() && findings_.refusals.empty())
    findings_.refusals.emplace_back("the file has nothing to import");
  // The operator probably wants a copy, and the dump would overwrite the original instead.
  const auto is_in_target = [this](const std::string& table) {
    return target_.database.empty() || table.starts_with(target_.database + ".");
  };
  if (!findings_.tables.empty() && std::ranges::none_of(findings_.tables, is_in_target)) {
    findings_.refusals.push_back("--database has no effect, because the dump names its own: " +
                                 *findings_.tables.begin());
  }
  return {std::move(findings_), std::move(statements), std::move(programs), runs_programs_};
}

}  // namespace skep::coordinator::dump
