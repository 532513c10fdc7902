// The views and stored programs that a dump leaves behind, which are created when it has ended.

#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "coordinator/import/dump/program.h"

namespace skep::coordinator::dump {

class ProgramList {
 public:
  bool contains(const Program& program) const { return programs_.contains(key(program)); }
  /// Replaces any earlier definition.
  void add(Program program);

  void drop(const Program& program) { programs_.erase(key(program)); }
  void drop_table(const std::string& database, const std::string& table);
  void drop_database(const std::string& database);

  /// Return whether there has been a trigger or function at all, or one that writing to a table can
  /// reach without naming another database.
  bool has_callable() const { return !triggered_.empty() || !with_functions_.empty(); }
  bool has_callable(const std::string& database, const std::string& table) const;

  /// Returns the views, and then the others. Each group has the order of the dump.
  std::vector<Program> take() &&;

 private:
  using Key = std::tuple<std::string, std::string, std::string>;  // Database, type and name.
  static Key key(const Program& program);

  std::map<Key, Program> programs_;
  std::set<std::string> triggered_;       // Tables, as "database.name" in lower case.
  std::set<std::string> with_functions_;  // Databases.
};

}  // namespace skep::coordinator::dump
