#include "coordinator/import/dump/classify.h"

#include "coordinator/import/dump/program.h"

namespace skep::coordinator::dump {
namespace {

Classified classify_definition(const Tokens& tokens) {
  if (const auto program = parse_program(tokens)) {
    if (tokens.is(program->body, {"RETURNS"})) return {Kind::Extension};  // A loadable function.
    return {Kind::Program, program->database, program->name, program->body};
  }
  const std::size_t type = tokens.skip(1, {"OR", "REPLACE", "TEMPORARY", "ONLINE", "IGNORE",
                                           "UNIQUE", "FULLTEXT", "SPATIAL", "VECTOR"});
  const std::size_t name = tokens.skip(type + 1, {"IF", "NOT", "EXISTS"});
  if (tokens.is(type, {"PREPARE"})) return {Kind::Indirect};
  if (tokens.is(type, {"SERVER"})) return {Kind::Extension};
  if (tokens.is(type, {"USER", "ROLE"})) return {Kind::Account};
  if (tokens.is(type, {"DATABASE", "SCHEMA"})) {
    const bool unnamed = tokens.is(name, {"DEFAULT", "CHARACTER", "CHARSET", "COLLATE"});
    return {Kind::Database, unnamed ? "" : tokens[name].value};
  }
  if (tokens.is(type, {"INDEX"}))
    return read_name(Kind::Index, tokens, tokens.find(name, {"ON"}) + 1);
  if (!tokens.is(type, {"TABLE", "TABLES", "SEQUENCE"})) return {Kind::Unsupported};
  Classified table = read_name(tokens.is(0, {"RENAME"}) ? Kind::Modify : Kind::Table, tokens, name);
  if (tokens.is(table.body + 1, {"KEYS"}) && tokens.size() == table.body + 2)
    return {Kind::Unneeded};  // InnoDB ignores DISABLE KEYS and ENABLE KEYS.
  return table;
}

}  // namespace

Classified read_name(Kind kind, const Tokens& tokens, std::size_t index) {
  if (!tokens.is(index + 1, {"."})) return {kind, "", tokens[index].value, index + 1};
  return {kind, tokens[index].value, tokens[index + 2].value, index + 3};
}

Classified classify(const Tokens& tokens) {
  if (tokens.is(0, {"INSERT", "REPLACE", "UPDATE", "DELETE", "TRUNCATE"})) {
    const std::size_t name = tokens.skip(1, {"LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK",
                                             "IGNORE", "INTO", "FROM", "TABLE"});
    return read_name(tokens.is(0, {"INSERT", "REPLACE"}) ? Kind::Insert : Kind::Modify, tokens,
                     name);
  }
  if (tokens.is(0, {"CREATE", "ALTER", "DROP", "RENAME"})) return classify_definition(tokens);
  if (tokens.is(0, {"USE"}))
    return {tokens.size() == 2 ? Kind::Use : Kind::Unsupported, tokens[1].value};
  if (tokens.is(0, {"GRANT", "REVOKE"}))
    return {tokens.is(1, {"PROXY"}) ? Kind::Local : Kind::Account};
  if (tokens.is(0, {"SET"})) {
    if (tokens.is(1, {"STATEMENT"})) return {Kind::Unsupported};
    return {tokens.is(1, {"PASSWORD", "DEFAULT", "ROLE"}) ? Kind::Account : Kind::Set};
  }
  if (tokens.size() == 0 || tokens.is(0, {"LOCK", "UNLOCK", "FLUSH", "COMMIT"}) ||
      (tokens.is(0, {"BEGIN", "START"}) && !tokens.is(1, {"NOT", "SLAVE", "REPLICA", "ALL"})))
    return {Kind::Unneeded};
  if (tokens.is(0, {"CHANGE", "START", "STOP", "RESET"})) return {Kind::Local};
  if (tokens.is(0, {"INSTALL"})) return {Kind::Extension};
  if (tokens.is(0, {"CALL", "PREPARE", "EXECUTE", "DEALLOCATE"})) return {Kind::Indirect};
  if (tokens.is(0, {"SELECT", "SHOW", "DO", "ANALYZE", "OPTIMIZE"})) return {Kind::Other};
  return {Kind::Unsupported};
}

}  // namespace skep::coordinator::dump
