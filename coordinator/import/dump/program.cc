#include "coordinator/import/dump/program.h"

#include <utility>

#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/import/dump/classify.h"

namespace skep::coordinator::dump {
namespace {

/// Reads the clauses between the verb and the type, and returns the index of the type.
std::size_t read_clauses(const Tokens& tokens, Program& program) {
  std::size_t next = 1;
  program.replaces = tokens.is(next, {"OR"}) && tokens.is(next + 1, {"REPLACE"});
  if (program.replaces) next += 2;
  if (tokens.is(next, {"ALGORITHM"}) && tokens.is(next + 2, {"UNDEFINED", "MERGE", "TEMPTABLE"})) {
    program.algorithm = tokens[next + 2].keyword;
    next += 3;
  }
  if (tokens.is(next, {"DEFINER"})) {
    program.definer = read_account_name(tokens, next + 2);
    next = program.definer->end;
  }
  if (tokens.is(next, {"SQL"})) {
    program.invoker = tokens.is(next + 2, {"INVOKER"});
    next += 3;
  }
  program.aggregate = tokens.is(next, {"AGGREGATE"});
  return program.aggregate ? next + 1 : next;
}

std::string definer_clause(const AccountName& account) {
  return " DEFINER=" + quote_identifier(account.user) +
         (account.host ? "@" + quote_identifier(*account.host) : "");
}

/// Splits "user@host". A role has no host, with or without "@".
AccountName stored_definer(const std::string& definer) {
  const std::size_t at = definer.rfind('@');
  if (at == std::string::npos || definer.ends_with('@')) return {definer.substr(0, at)};
  return {definer.substr(0, at), definer.substr(at + 1)};
}

}  // namespace

std::optional<Program> parse_program(const Tokens& tokens) {
  if (!tokens.is(0, {"CREATE", "ALTER", "DROP"})) return std::nullopt;
  Program program{.verb = tokens[0].keyword};
  std::size_t next = read_clauses(tokens, program);
  if (!tokens.is(next, {"VIEW", "TRIGGER", "FUNCTION", "PROCEDURE", "PACKAGE", "EVENT"}))
    return std::nullopt;
  program.type = tokens[next++].keyword;
  if (program.type == "PACKAGE" && tokens.is(next, {"BODY"})) {
    program.type = "PACKAGE BODY";
    ++next;
  }
  program.conditional = tokens.is(next, {"IF"});
  const std::size_t name = tokens.skip(next, {"IF", "NOT", "EXISTS"});
  Classified object = read_name(Kind::Program, tokens, name);
  program.database = std::move(object.database);
  program.name = std::move(object.name);
  program.body = object.body;
  for (std::size_t i = name; i < program.body; ++i) program.written_name += tokens.spelling(i);
  return program;
}

void read_program_text(Tokens& tokens, Program& program) {
  if (program.type == "TRIGGER")
    program.table = read_name(Kind::Table, tokens, tokens.find(program.body, {"ON"}) + 1).name;
  if (program.type == "EVENT") {
    const std::size_t status = tokens.find(program.body, {"DISABLE", "DO"});
    program.disabled = tokens.is(status, {"DISABLE"}) && !tokens.is(status + 1, {"ON"});
  }
  program.dialect = tokens.dialect();
  program.text = tokens.text_from(program.body);
  for (std::size_t i = program.body; i < tokens.size(); i = tokens.find(i + 1, {"SECURITY"})) {
    if (!tokens.is(i - 1, {"SQL"}) || !tokens.is(i + 1, {"INVOKER"})) continue;
    tokens.replace(i + 1, i + 1, "DEFINER");
  }
  if (std::string text = tokens.text_from(program.body); text != program.text)
    program.provisional_text = std::move(text);
}

CatalogProgram routine_from_row(const SystemRow& row) {
  std::string text = "CREATE OR REPLACE" + definer_clause(stored_definer(row["definer"])) +
                     (row["aggregate"] == "GROUP" ? " AGGREGATE " : " ") + row["type"] + " " +
                     quote_identifier(row["name"]);
  if (!row["type"].starts_with("PACKAGE")) {
    text += "(" + row["param_list"] + ")";
    if (row["type"] == "FUNCTION")
      text += (contains(row["sql_mode"], "ORACLE") ? " RETURN " : " RETURNS ") + row["returns"];
    if (row["is_deterministic"] == "YES") text += " DETERMINISTIC";
    text += " " + join(split(row["sql_data_access"], '_'), " ");
  }
  text += " SQL SECURITY " + row["security_type"] + " COMMENT " + quote_string(row["comment"]) +
          "\n" + row["body"];
  return {std::move(text),
          {row["db"], row["sql_mode"], row["character_set_client"], row["collation_connection"]}};
}

std::string program_sql(const Program& program) {
  const bool creates = program.verb == "CREATE";
  std::string sql = program.verb;
  if (program.replaces) sql += " OR REPLACE";
  if (!program.algorithm.empty()) sql += " ALGORITHM=" + program.algorithm;
  if (creates) sql += definer_clause(program.owner());
  if (program.invoker) sql += " SQL SECURITY INVOKER";
  if (program.aggregate) sql += " AGGREGATE";
  sql += " " + program.type;
  if (program.conditional) sql += creates ? " IF NOT EXISTS" : " IF EXISTS";
  return sql + " " + program.written_name + " " + program.text;
}

std::string provisional_sql(const Program& program, const AccountName& stand_in) {
  Program copy = program;
  copy.definer = stand_in;
  copy.invoker = program.type == "VIEW";
  if (!program.provisional_text.empty()) copy.text = program.provisional_text;
  return program_sql(copy);
}

std::string disable_event_sql(const Program& event) {
  return "ALTER" + definer_clause(event.owner()) + " EVENT " + event.written_name +
         (event.disabled ? " DISABLE" : " DISABLE ON SLAVE");
}

}  // namespace skep::coordinator::dump
