// Converts the statements of a dump into ones that Galera replicates.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/result.h"
#include "coordinator/import/dump/classify.h"
#include "coordinator/import/dump/findings.h"
#include "coordinator/import/dump/program_list.h"
#include "coordinator/import/dump/splitter.h"
#include "coordinator/import/dump/system_rows.h"
#include "coordinator/import/dump/target.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

/// The result of one pass over a dump.
struct Scan {
  Findings findings;
  // What to run after the dump's other statements, in this order:
  std::vector<std::string> account_statements;  // As root.
  std::vector<Program> programs;
  /// Whether those other statements may call the dump's functions or fire its triggers. The output
  /// of a dump program does not.
  bool runs_programs = false;
};

struct Use {
  Statement statement;
  std::string database;
};

/// What to do at one point of the dump.
using Step = std::variant<Statement, Use, Program>;

class Converter {
 public:
  /// `target` must outlive the converter.
  explicit Converter(const Target& target) : target_(target), database_(target.database) {}

  /// Takes the statements in order. Returns nullopt for one that is skipped, refused or postponed.
  std::optional<Step> convert(Statement statement);

  /// Adds a program after the last statement, unless the dump has defined it or has not selected
  /// its database.
  void add(const CatalogProgram& stored);

  Scan finish() &&;

 private:
  enum class Action : bool { Skip, Run };

  Result<Action> decide(Tokens& tokens, const Classified& object);
  Result<Action> on_system_object(const Tokens& tokens, const Classified& object);
  Result<Action> on_user_object(Tokens& tokens, const Classified& object);
  Result<Action> on_table_definition(Tokens& tokens, const Classified& table);
  Result<Action> on_drop_tables(const Tokens& tokens, Classified table);
  Result<Action> on_account(Tokens& tokens, Kind kind);
  Result<Action> on_program(Tokens& tokens, const Classified& object);
  Result<Action> on_set(Tokens& tokens);
  Result<Action> on_rename(const Tokens& tokens, const Classified& table);
  Result<Action> check_collations(const Tokens& tokens) const;
  Result<void> note_database(const std::string& database);
  void note_change(const Classified& object);
  void note_references(const Tokens& tokens, const Classified& object);
  void note_accounts();
  Result<void> retain(std::size_t bytes);
  void list_programs(const std::vector<Program>& programs);
  void refuse(std::uint64_t line, const std::string& message);

  const Target& target_;
  std::string database_;            // The dump's current database, which may be a system schema.
  std::set<std::string> selected_;  // By USE.
  std::uint64_t line_ = 0;          // Of the current statement.
  Findings findings_;
  SystemRows system_rows_;
  std::vector<std::string> account_statements_;
  ProgramList programs_;
  std::optional<Program> program_;  // The current statement, if it is one.
  std::uint64_t program_count_ = 0;
  bool runs_programs_ = false;
  Bytes retained_;  // The size of the programs and account statements.
  /// The first line that has changed accounts since a stored program, or zero. See on_set().
  std::uint64_t accounts_after_program_ = 0;
  bool has_stored_program_ = false;
  bool is_single_database_ = false;  // A stored program came before any USE.
};

}  // namespace skep::coordinator::dump
