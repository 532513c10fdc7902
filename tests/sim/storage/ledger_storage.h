// Simulated storage for the ledger, subject to crashes, power cuts, I/O errors and a full disk.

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

  /// Opens the ledger for a new process. Destroy the result before the next open(), and before this
  /// object.
  virtual Result<std::unique_ptr<coordinator::Ledger>> open() = 0;
  /// Kills the process. Destroying its ledger afterwards writes nothing.
  virtual void kill() = 0;
  /// Like kill(), but unsynced writes may be lost.
  virtual void lose_power() = 0;

  /// Injects `fault` at a random point of the next write. The write may finish before that point.
  virtual void arm(Fault fault) = 0;
  virtual void set_full(bool full) = 0;
  /// Returns false if the power failed during the last write.
  virtual bool has_power() const = 0;

  /// Returns a ledger with all writes that were acknowledged to the process.
  virtual const coordinator::Ledger& acknowledged() const = 0;
  /// Describes a broken durability guarantee, or returns "".
  const std::string& violation() const { return violation_; }
  std::uint64_t oracle_checks() const { return oracle_checks_; }

 protected:
  std::string violation_;
  std::uint64_t oracle_checks_ = 0;  // How often an opened ledger was compared with the oracle.
};

/// Returns fast storage that picks one of LedgerOracle's outcomes on each open().
std::unique_ptr<LedgerStorage> make_memory_storage(Random& random);
/// Returns real SQLite on a LossyDisk, which is checked against LedgerOracle on each open().
std::unique_ptr<LedgerStorage> make_sqlite_storage(Random& random);

}  // namespace skep::sim
