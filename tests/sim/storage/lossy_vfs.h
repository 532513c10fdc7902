// A SQLite VFS on top of a LossyDisk, for one connection at a time.
//
// Like SQLite's Unix VFS, it guarantees that a write does not damage adjacent bytes
// (SQLITE_IOCAP_POWERSAFE_OVERWRITE), and that the first sync of a journal syncs its directory.

#pragma once

#include <memory>
#include <string>

#include "common/random.h"
#include "tests/sim/storage/lossy_disk.h"

struct sqlite3_vfs;

namespace skep::sim {

class LossyVfs {
 public:
  /// Registers the VFS as SQLite's default until destruction, and seeds SQLite from `random`.
  LossyVfs(LossyDisk& disk, Random& random);
  LossyVfs(const LossyVfs&) = delete;
  LossyVfs& operator=(const LossyVfs&) = delete;
  ~LossyVfs();

  const char* name() const { return "lossy"; }
  LossyDisk& disk() { return disk_; }
  Random& random() { return random_; }

 private:
  LossyDisk& disk_;
  Random& random_;
  std::unique_ptr<sqlite3_vfs> vfs_;
};

}  // namespace skep::sim
