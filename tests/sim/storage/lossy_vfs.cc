#include "tests/sim/storage/lossy_vfs.h"

#include <sqlite3.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/check.h"

namespace skep::sim {
namespace {

constexpr int kReportedSectorSize = 4'096;  // The same as in SQLite's Unix VFS.
constexpr int kMaxPathLength = 256;

using IoStatus = LossyDisk::IoStatus;

// SQLite allocates this without calling a constructor.
struct OpenFile {
  sqlite3_file base;
  LossyDisk* disk;
  LossyDisk::File file;
  bool syncs_directory;               // On the next sync.
  std::vector<std::string>* regions;  // The WAL index, private to this connection.
};

OpenFile& opened(sqlite3_file* file) {
  return *reinterpret_cast<OpenFile*>(file);
}

int to_sqlite_code(IoStatus status, int failed) {
  if (status == IoStatus::Done) return SQLITE_OK;
  return status == IoStatus::Full ? SQLITE_FULL : failed;
}

int close_file(sqlite3_file* file) {
  delete std::exchange(opened(file).regions, nullptr);
  return SQLITE_OK;
}

int read_file(sqlite3_file* file, void* to, int length, sqlite3_int64 offset) {
  const OpenFile& open = opened(file);
  if (!open.disk->is_running()) return SQLITE_IOERR_READ;
  const auto requested = static_cast<std::size_t>(length);
  const auto bytes = open.disk->read(open.file, static_cast<std::size_t>(offset), requested);
  std::memcpy(to, bytes.data(), bytes.size());
  if (bytes.size() == requested) return SQLITE_OK;
  std::memset(static_cast<char*>(to) + bytes.size(), 0, requested - bytes.size());
  return SQLITE_IOERR_SHORT_READ;
}

int write_file(sqlite3_file* file, const void* from, int length, sqlite3_int64 offset) {
  const OpenFile& open = opened(file);
  const std::string_view bytes(static_cast<const char*>(from), static_cast<std::size_t>(length));
  return to_sqlite_code(open.disk->write(open.file, static_cast<std::size_t>(offset), bytes),
                        SQLITE_IOERR_WRITE);
}

int truncate_file(sqlite3_file* file, sqlite3_int64 size) {
  const OpenFile& open = opened(file);
  return to_sqlite_code(open.disk->truncate(open.file, static_cast<std::size_t>(size)),
                        SQLITE_IOERR_TRUNCATE);
}

int sync_file(sqlite3_file* file, int /*flags*/) {
  OpenFile& open = opened(file);
  if (const IoStatus status = open.disk->sync(open.file); status != IoStatus::Done) {
    return to_sqlite_code(status, SQLITE_IOERR_FSYNC);
  }
  // SQLite's Unix VFS ignores a failed directory sync too.
  if (std::exchange(open.syncs_directory, false)) (void)open.disk->sync_directory();
  return SQLITE_OK;
}

int size_of_file(sqlite3_file* file, sqlite3_int64* size) {
  const OpenFile& open = opened(file);
  *size = static_cast<sqlite3_int64>(open.disk->size(open.file));
  return SQLITE_OK;
}

// The coordinator lock guarantees that there is only one connection.
int lock_file(sqlite3_file* /*file*/, int /*level*/) {
  return SQLITE_OK;
}

int check_lock(sqlite3_file* /*file*/, int* held) {
  *held = 0;
  return SQLITE_OK;
}

int control_file(sqlite3_file* /*file*/, int /*what*/, void* /*more*/) {
  return SQLITE_NOTFOUND;
}

int sector_size(sqlite3_file* /*file*/) {
  return kReportedSectorSize;
}

int characteristics(sqlite3_file* /*file*/) {
  return SQLITE_IOCAP_POWERSAFE_OVERWRITE;
}

// The WAL index starts out zeroed, as it does for the first connection on a real system.
int map_index(sqlite3_file* file, int region, int length, int extend, void volatile** mapped) {
  auto& regions = opened(file).regions;
  if (regions == nullptr) regions = new std::vector<std::string>;
  const auto index = static_cast<std::size_t>(region);
  *mapped = nullptr;
  if (index >= regions->size() && extend == 0) return SQLITE_OK;
  while (index >= regions->size()) {
    regions->emplace_back(static_cast<std::size_t>(length), '\0');
  }
  *mapped = (*regions)[index].data();
  return SQLITE_OK;
}

int lock_index(sqlite3_file* /*file*/, int /*offset*/, int /*count*/, int /*flags*/) {
  return SQLITE_OK;
}

void index_barrier(sqlite3_file* /*file*/) {}

int unmap_index(sqlite3_file* file, int /*remove*/) {
  delete std::exchange(opened(file).regions, nullptr);
  return SQLITE_OK;
}

constexpr sqlite3_io_methods kMethods{.iVersion = 2,
                                      .xClose = close_file,
                                      .xRead = read_file,
                                      .xWrite = write_file,
                                      .xTruncate = truncate_file,
                                      .xSync = sync_file,
                                      .xFileSize = size_of_file,
                                      .xLock = lock_file,
                                      .xUnlock = lock_file,
                                      .xCheckReservedLock = check_lock,
                                      .xFileControl = control_file,
                                      .xSectorSize = sector_size,
                                      .xDeviceCharacteristics = characteristics,
                                      .xShmMap = map_index,
                                      .xShmLock = lock_index,
                                      .xShmBarrier = index_barrier,
                                      .xShmUnmap = unmap_index,
                                      .xFetch = nullptr,
                                      .xUnfetch = nullptr};

LossyVfs& owner(sqlite3_vfs* vfs) {
  return *static_cast<LossyVfs*>(vfs->pAppData);
}

int open_file(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* out) {
  file->pMethods = nullptr;
  // A null name means a temporary file. The ledger keeps temporary data in memory.
  if (name == nullptr) return SQLITE_CANTOPEN;
  LossyDisk& disk = owner(vfs).disk();
  if (!disk.is_running()) return SQLITE_CANTOPEN;
  auto found = disk.find(name);
  bool created = false;
  if (!found) {
    if ((flags & SQLITE_OPEN_CREATE) == 0) return SQLITE_CANTOPEN;
    LossyDisk::File fresh = 0;
    if (const IoStatus status = disk.create(name, fresh); status != IoStatus::Done) {
      return to_sqlite_code(status, SQLITE_CANTOPEN);
    }
    found = fresh;
    created = true;
  }
  constexpr int kJournals = SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_SUPER_JOURNAL | SQLITE_OPEN_WAL;
  OpenFile& open = opened(file);
  open.disk = &disk;
  open.file = *found;
  open.syncs_directory = created && (flags & kJournals) != 0;
  open.regions = nullptr;
  open.base.pMethods = &kMethods;
  if (out != nullptr) *out = flags;
  return SQLITE_OK;
}

int remove_file(sqlite3_vfs* vfs, const char* name, int sync) {
  LossyDisk& disk = owner(vfs).disk();
  if (!disk.find(name)) return SQLITE_IOERR_DELETE_NOENT;
  if (const IoStatus status = disk.remove(name); status != IoStatus::Done) {
    return to_sqlite_code(status, SQLITE_IOERR_DELETE);
  }
  return sync == 0 ? SQLITE_OK : to_sqlite_code(disk.sync_directory(), SQLITE_IOERR_DIR_FSYNC);
}

int file_exists(sqlite3_vfs* vfs, const char* name, int /*how*/, int* found) {
  *found = owner(vfs).disk().find(name) ? 1 : 0;
  return SQLITE_OK;
}

int full_pathname(sqlite3_vfs* /*vfs*/, const char* name, int capacity, char* out) {
  const std::string_view text(name);
  if (text.size() >= static_cast<std::size_t>(capacity)) return SQLITE_CANTOPEN;
  *std::copy(text.begin(), text.end(), out) = '\0';
  return SQLITE_OK;
}

int random_bytes(sqlite3_vfs* vfs, int length, char* to) {
  std::generate_n(to, length, [&] { return static_cast<char>(owner(vfs).random().below(256)); });
  return length;
}

int skip_sleep(sqlite3_vfs* /*vfs*/, int microseconds) {
  return microseconds;
}

int current_time(sqlite3_vfs* /*vfs*/, double* julian_day) {
  constexpr double kFixedDay = 2'461'000.5;  // The ledger does not use SQLite's clock.
  *julian_day = kFixedDay;
  return SQLITE_OK;
}

int last_error(sqlite3_vfs* /*vfs*/, int /*capacity*/, char* /*message*/) {
  return 0;
}

}  // namespace

LossyVfs::LossyVfs(LossyDisk& disk, Random& random)
    : disk_(disk), random_(random), vfs_(std::make_unique<sqlite3_vfs>()) {
  vfs_->iVersion = 1;
  vfs_->szOsFile = sizeof(OpenFile);
  vfs_->mxPathname = kMaxPathLength;
  vfs_->zName = name();
  vfs_->pAppData = this;
  vfs_->xOpen = open_file;
  vfs_->xDelete = remove_file;
  vfs_->xAccess = file_exists;
  vfs_->xFullPathname = full_pathname;
  vfs_->xRandomness = random_bytes;
  vfs_->xSleep = skip_sleep;
  vfs_->xCurrentTime = current_time;
  vfs_->xGetLastError = last_error;
  CHECK(sqlite3_vfs_find(name()) == nullptr, "only one LossyVfs may exist at a time");
  CHECK(sqlite3_vfs_register(vfs_.get(), 1) == SQLITE_OK, "cannot register the VFS");
  // SQLite's generator is global, so reseed it for determinism. A seed of 0 would mean random.
  const auto seed = 1 + static_cast<int>(random.below(1'000'000'000));
  sqlite3_test_control(SQLITE_TESTCTRL_PRNG_SEED, seed, static_cast<sqlite3*>(nullptr));
}

LossyVfs::~LossyVfs() {
  sqlite3_vfs_unregister(vfs_.get());
}

}  // namespace skep::sim
