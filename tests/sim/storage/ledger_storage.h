// LedgerHome: where the coordinator's ledger lies, on a machine whose process may be killed, whose
// power may fail, whose disk may be full or broken for a moment.
//
// Two kinds: the store in memory under the rules of LedgerRules, and the real SQLite one on a
// FrailDisk, which is held to the same rules at each opening.

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "tests/sim/storage/ledger_oracle.h"
#include "tests/sim/storage/lossy_disk.h"

namespace skep::sim {

class LedgerStorage {
 public:
  using Fault = LossyDisk::Fault;
  virtual ~LedgerStorage() = default;

  /// By a new process.  What is given ends before the next opening, and before this.
  virtual Result<std::unique_ptr<coordinator::Ledger>> open() = 0;
  /// The process is killed; what it had open may now be dropped, and changes nothing.
  virtual void kill() = 0;
  /// The same, and the power of its machine failed.
  virtual void lose_power() = 0;

  /// Somewhere in the next write, or not at all; drawn before each.
  virtual void arm(Fault fault) = 0;
  virtual void set_full(bool full) = 0;
  /// False: the power failed in the last write.
  virtual bool has_power() const = 0;

  /// What the last process knew to be written.
  virtual const coordinator::Ledger& acknowledged() const = 0;
  /// A promise that the store broke, in words; empty: none.
  const std::string& violation() const { return violation_; }
  std::uint64_t oracle_checks() const { return oracle_checks_; }

 protected:
  std::string violation_;
  std::uint64_t oracle_checks_ = 0;  // openings that were compared with the rules
};

std::unique_ptr<LedgerStorage> make_memory_storage(Random& random);
std::unique_ptr<LedgerStorage> make_sqlite_storage(Random& random);

}  // namespace skep::sim
