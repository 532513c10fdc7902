// Simulates one directory of files, with a page cache and a disk that can lose power.
//
// Reads see writes immediately. In a power cut, each unsynced write may survive, be torn at sector
// boundaries or be lost, independently of the others. Creating or removing a file may be undone
// until it is synced. A write may fail partway. A failed sync syncs nothing and can be retried.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/random.h"

namespace skep::sim {

class LossyDisk {
 public:
  enum class Fault : std::uint8_t { None, PowerLoss, IoError, DiskFull };
  enum class IoStatus : std::uint8_t { Done, Failed, Full };
  using File = std::size_t;

  explicit LossyDisk(Random& random) : random_(random) {}

  std::optional<File> find(const std::string& name) const;
  IoStatus create(const std::string& name, File& created);
  IoStatus remove(const std::string& name);
  IoStatus sync_directory();

  std::size_t size(File file) const { return files_[file]->bytes.size(); }
  std::string_view read(File file, std::size_t offset, std::size_t length) const;
  IoStatus write(File file, std::size_t offset, std::string_view bytes);
  IoStatus truncate(File file, std::size_t size);
  IoStatus sync(File file);

  /// Injects `fault` after `changes` more modifying operations. After PowerLoss, all of them fail.
  void arm(Fault fault, std::uint64_t changes);
  void disarm() { fault_ = Fault::None; }
  void set_full(bool full) { full_ = full; }

  /// Makes all modifying operations fail, to simulate that the process was killed.
  void halt() { running_ = false; }
  bool is_running() const { return running_; }
  /// Makes the disk usable again after halt() or lose_power().
  void resume() { running_ = true; }
  void lose_power();

 private:
  /// An unsynced write or truncation.
  struct Change {
    std::size_t offset = 0;
    std::string before;  // The bytes that it replaced.
    std::string after;
    std::size_t size_before = 0;
    std::size_t size_after = 0;
    bool truncates = false;
  };
  struct Inode {
    std::string bytes;
    std::vector<Change> pending;
  };

  IoStatus begin_operation(Fault& injected);
  void apply(Inode& inode, const Change& change);
  void apply_torn(Inode& inode, const Change& change);
  void lose_writes(Inode& inode);

  Random& random_;
  std::vector<std::unique_ptr<Inode>> files_;
  std::map<std::string, File> names_;
  std::map<std::string, File> synced_names_;
  Fault fault_ = Fault::None;
  std::uint64_t fault_countdown_ = 0;
  bool full_ = false;
  bool running_ = true;
};

}  // namespace skep::sim
