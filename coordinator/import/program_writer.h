// Creates the views and stored programs of a dump. Only this session may name a definer.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "coordinator/import/dump/converter.h"
#include "coordinator/remote/sql_session.h"

namespace skep::coordinator {

/// While the dump runs, its objects exist as provisional copies. Their definer is the *stand-in*, a
/// locked account with no more rights than the dump has. Errors name the line of the dump.
class ProgramWriter {
 public:
  /// The arguments must outlive this object.
  ProgramWriter(const InContainer& member, const dump::Target& target, const dump::Scan& scan);
  ProgramWriter(const ProgramWriter&) = delete;
  ProgramWriter& operator=(const ProgramWriter&) = delete;
  /// Drops the stand-in. If that fails, the next import does it.
  ~ProgramWriter();

  /// Drops an object or creates its provisional copy. Remembers `settings` for finish().
  Result<void> write(const dump::Program& program, const dump::ProgramSettings& settings);

  /// Creates the programs of the scan with their own definers. Nothing of the dump may run later.
  Result<void> finish();

 private:
  Result<void> open();
  Result<void> create_stand_in();
  Result<void> create_provisional(const dump::Program& program);
  Result<void> create_final(dump::Program program);
  Result<void> create_disabled_event(const dump::Program& event);
  /// Runs the statements with the program's settings.
  Result<std::vector<SqlRow>> run(const dump::Program& program,
                                  const std::vector<std::string>& statements);

  const InContainer& member_;
  const dump::Target& target_;
  const dump::Scan& scan_;
  dump::AccountName stand_in_;
  bool has_stand_in_ = false;
  std::unique_ptr<SqlSession> session_;
  // By Program::number.
  std::map<std::uint64_t, dump::ProgramSettings> settings_;
  std::set<std::uint64_t> provisional_;
  std::set<std::uint64_t> existing_;  // IF NOT EXISTS found an object, which stays as it is.
};

}  // namespace skep::coordinator
