#include "tests/sim/storage/lossy_disk.h"

#include <algorithm>
#include <set>
#include <utility>

namespace skep::sim {
namespace {

constexpr std::size_t kSector = 512;
// SQLite's WAL grows to 1,000 pages before a checkpoint.
constexpr std::size_t kInitialCapacity = std::size_t{4} << 20U;

}  // namespace

std::optional<LossyDisk::File> LossyDisk::find(const std::string& name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? std::nullopt : std::optional(found->second);
}

void LossyDisk::arm(Fault fault, std::uint64_t changes) {
  fault_ = fault;
  fault_countdown_ = changes;
}

/// Sets `injected` to the fault for this operation. An operation during which the power fails is
/// still applied, as an unsynced change.
LossyDisk::IoStatus LossyDisk::begin_operation(Fault& injected) {
  injected = Fault::None;
  if (!running_) return IoStatus::Failed;
  if (fault_ != Fault::None && fault_countdown_-- == 0)
    injected = std::exchange(fault_, Fault::None);
  if (injected == Fault::PowerLoss) running_ = false;
  if (injected == Fault::IoError) return IoStatus::Failed;
  return injected == Fault::DiskFull ? IoStatus::Full : IoStatus::Done;
}

LossyDisk::IoStatus LossyDisk::create(const std::string& name, File& created) {
  Fault injected{};
  if (const IoStatus status = begin_operation(injected); status != IoStatus::Done) return status;
  if (full_) return IoStatus::Full;
  created = files_.size();
  files_.push_back(std::make_unique<Inode>());
  files_.back()->bytes.reserve(kInitialCapacity);
  names_[name] = created;
  return running_ ? IoStatus::Done : IoStatus::Failed;
}

LossyDisk::IoStatus LossyDisk::remove(const std::string& name) {
  Fault injected{};
  if (const IoStatus status = begin_operation(injected); status != IoStatus::Done) return status;
  names_.erase(name);
  return running_ ? IoStatus::Done : IoStatus::Failed;
}

LossyDisk::IoStatus LossyDisk::sync_directory() {
  Fault injected{};
  if (const IoStatus status = begin_operation(injected); status != IoStatus::Done) return status;
  if (running_) synced_names_ = names_;
  return running_ ? IoStatus::Done : IoStatus::Failed;
}

std::string_view LossyDisk::read(File file, std::size_t offset, std::size_t length) const {
  const std::string_view bytes = files_[file]->bytes;
  return bytes.substr(std::min(offset, bytes.size()), length);
}

LossyDisk::IoStatus LossyDisk::write(File file, std::size_t offset, std::string_view bytes) {
  Fault injected{};
  IoStatus status = begin_operation(injected);
  if (status == IoStatus::Failed && injected == Fault::None) return status;
  Inode& inode = *files_[file];
  const bool grows = offset + bytes.size() > inode.bytes.size();
  if (full_ && grows) status = IoStatus::Full;
  if (status != IoStatus::Done) bytes = bytes.substr(0, random_.below(bytes.size()));
  Change change{.offset = offset,
                .before = std::string(read(file, offset, bytes.size())),
                .after = std::string(bytes),
                .size_before = inode.bytes.size(),
                .size_after = std::max(inode.bytes.size(), offset + bytes.size())};
  apply(inode, change);
  inode.pending.push_back(std::move(change));
  return running_ ? status : IoStatus::Failed;
}

LossyDisk::IoStatus LossyDisk::truncate(File file, std::size_t size) {
  Fault injected{};
  if (const IoStatus status = begin_operation(injected); status != IoStatus::Done) return status;
  Inode& inode = *files_[file];
  const std::size_t common_size = std::min(size, inode.bytes.size());
  Change change{.offset = common_size,
                .before = inode.bytes.substr(common_size),
                .after = {},
                .size_before = inode.bytes.size(),
                .size_after = size,
                .truncates = true};
  apply(inode, change);
  inode.pending.push_back(std::move(change));
  return running_ ? IoStatus::Done : IoStatus::Failed;
}

LossyDisk::IoStatus LossyDisk::sync(File file) {
  Fault injected{};
  if (const IoStatus status = begin_operation(injected); status != IoStatus::Done) return status;
  if (!running_) return IoStatus::Failed;
  files_[file]->pending.clear();
  for (const auto& [name, named] : names_) {
    if (named == file) synced_names_[name] = file;
  }
  return IoStatus::Done;
}

void LossyDisk::apply(Inode& inode, const Change& change) {
  if (change.truncates) return inode.bytes.resize(change.size_after);
  if (change.offset == inode.bytes.size()) {
    inode.bytes += change.after;
    return;
  }
  inode.bytes.resize(std::max(inode.bytes.size(), change.offset + change.after.size()));
  inode.bytes.replace(change.offset, change.after.size(), change.after);
}

void LossyDisk::apply_torn(Inode& inode, const Change& change) {
  if (change.truncates) return;
  for (std::size_t at = 0; at < change.after.size(); at += kSector) {
    if (random_.one_in(2)) continue;
    Change sector{.offset = change.offset + at, .after = change.after.substr(at, kSector)};
    apply(inode, sector);
  }
}

void LossyDisk::lose_writes(Inode& inode) {
  const std::vector<Change> pending = std::exchange(inode.pending, {});
  for (auto change = pending.rbegin(); change != pending.rend(); ++change) {
    inode.bytes.resize(change->size_before);
    inode.bytes.replace(change->offset, change->before.size(), change->before);
  }
  // Mode 0 keeps all changes, mode 1 a possibly empty prefix, and mode 2 a random subset.
  const std::uint64_t mode = random_.below(3);
  const std::size_t first = mode == 0 ? pending.size() : random_.below(pending.size() + 1);
  for (std::size_t i = 0; i < pending.size(); ++i) {
    const std::uint64_t damage = mode < 2 ? (i < first ? 0 : i == first ? 1 : 2) : random_.below(3);
    if (damage == 0) apply(inode, pending[i]);
    if (damage == 1) apply_torn(inode, pending[i]);
  }
}

void LossyDisk::lose_power() {
  running_ = false;
  fault_ = Fault::None;
  for (const auto& inode : files_) lose_writes(*inode);
  std::set<std::string> changed;
  for (const auto& names : {names_, synced_names_}) {
    for (const auto& [name, file] : names) changed.insert(name);
  }
  for (const std::string& name : changed) {
    const auto synced = synced_names_.find(name);
    if (random_.one_in(2)) continue;  // Keep the latest directory entry, even if unsynced.
    names_.erase(name);
    if (synced != synced_names_.end()) names_[name] = synced->second;
  }
  synced_names_ = names_;
}

}  // namespace skep::sim
