#include "coordinator/import/dump/program_list.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator::dump {

ProgramList::Key ProgramList::key(const Program& program) {
  const bool has_case = program.type == "VIEW" || program.type == "TRIGGER";
  return {program.database, program.type, has_case ? program.name : to_lower(program.name)};
}

void ProgramList::add(Program program) {
  if (program.type == "TRIGGER")
    triggered_.insert(to_lower(program.database + "." + program.table));
  if (program.type == "FUNCTION" || program.type == "PACKAGE")
    with_functions_.insert(program.database);
  Key name = key(program);
  programs_.insert_or_assign(std::move(name), std::move(program));
}

void ProgramList::drop_table(const std::string& database, const std::string& table) {
  if (!triggered_.contains(to_lower(database + "." + table))) return;
  std::erase_if(programs_, [&](const auto& entry) {
    return entry.second.database == database && entry.second.table == table;
  });
}

void ProgramList::drop_database(const std::string& database) {
  std::erase_if(programs_, [&](const auto& entry) { return entry.second.database == database; });
}

bool ProgramList::has_callable(const std::string& database, const std::string& table) const {
  return with_functions_.contains(database) ||
         triggered_.contains(to_lower(database + "." + table));
}

std::vector<Program> ProgramList::take() && {
  std::vector<Program> programs;
  programs.reserve(programs_.size());
  for (auto& [name, program] : programs_) programs.push_back(std::move(program));
  std::ranges::sort(programs, {}, [](const Program& program) {
    return std::pair(program.type != "VIEW", program.number);
  });
  return programs;
}

}  // namespace skep::coordinator::dump
