// A statement about a view, routine, trigger or event: an object that has a definer.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "coordinator/import/dump/account_statement.h"
#include "coordinator/import/dump/system_rows.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

/// The state of a session that the server stores with a program. Empty fields other than `sql_mode`
/// are left as they are.
struct ProgramSettings {
  std::string database{};
  std::string sql_mode{};
  std::string character_set{};
  std::string collation{};
  std::string database_collation{};
  std::string time_zone{};
};

struct Program {
  std::string verb{};      // "CREATE", "ALTER" or "DROP".
  std::string type{};      // Such as "VIEW" or "PACKAGE BODY".
  std::string database{};  // parse_program() leaves it empty unless the name is qualified.
  std::string name{};
  std::optional<AccountName> definer{};
  bool replaces = false;     // OR REPLACE.
  bool conditional = false;  // IF EXISTS or IF NOT EXISTS.
  bool aggregate = false;
  std::string algorithm{};     // Of a view.
  bool invoker = false;        // A view has SQL SECURITY INVOKER.
  std::string written_name{};  // With its quotes.
  std::size_t body = 0;        // The index of the token after the name.

  // Set by read_program_text().
  std::string table{};             // Of a trigger.
  bool disabled = false;           // An event has DISABLE, and not DISABLE ON SLAVE.
  std::string text{};              // What follows the name.
  std::string provisional_text{};  // The same with SQL SECURITY DEFINER, if that differs.
  Dialect dialect{};

  // Set by the converter.
  std::uint64_t number = 0;  // Identifies the statement in both passes.
  std::uint64_t line = 0;    // Zero if it is not a statement of the dump.
  /// Unset if the statement is to inherit the state that the dump has given its session.
  std::optional<ProgramSettings> settings{};

  /// Returns "database.name".
  std::string full_name() const { return database + "." + name; }
  /// Returns the definer, which is root@localhost unless the statement names one.
  AccountName owner() const { return definer.value_or(AccountName{"root", "localhost"}); }
};

/// Reads a statement up to the object's name. Returns nullopt for any other kind of statement.
std::optional<Program> parse_program(const Tokens& tokens);

/// Adds the rest of the statement.
void read_program_text(Tokens& tokens, Program& program);

/// A CREATE statement that comes from a server's catalog, and was not split out of a dump.
struct CatalogProgram {
  std::string statement;
  ProgramSettings settings;
};

/// Converts a row of mysql.proc. A dump of all databases that was made without --routines has its
/// routines only in that table.
CatalogProgram routine_from_row(const SystemRow& row);

// Skep writes the following statements up to the object's name. So whatever their text contains, a
// server that runs one as a single statement acts on that object, and with that definer.

/// Returns the statement as the dump means it.
std::string program_sql(const Program& program);

/// Returns a CREATE statement whose object has no rights of its own but those of `stand_in`.
std::string provisional_sql(const Program& program, const AccountName& stand_in);

/// Returns a statement that gives an event its definer, and leaves it disabled or else held.
std::string disable_event_sql(const Program& event);

}  // namespace skep::coordinator::dump
