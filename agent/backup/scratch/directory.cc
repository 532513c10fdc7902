#include "agent/backup/scratch/directory.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>

#include "agent/backup/repository/pipe_io.h"
#include "agent/clients/service_users.h"
#include "agent/datadir/space.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "common/processes.h"
#include "common/reasons/policy.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

using agent::kDatabaseUser;
using agent::datadir::Space;

constexpr const char* kScratchName = "/scratch";
/// A job stops when less than this share of the volume is free.
constexpr std::uint64_t kStopPercent = 10;

Space measure_volume(const std::string& volume, Bytes data = {}) {
  std::error_code ec;
  const auto space = std::filesystem::space(volume, ec);
  if (ec) return {.data = data};
  return {.data = data, .volume = {space.capacity}, .available = {space.available}};
}

/// btrfs counts deleted files as used until its next commit, which can be 30 s away.
Space measure_with_freed_space(const std::string& volume, Bytes data) {
  if (!measure_volume(volume, data).fits_second_copy()) (void)sync_file_system(volume);
  return measure_volume(volume, data);
}

Error lacks_space(std::string message, std::string evidence) {
  return refusal(Reason::DiskTooSmall, std::move(message),
                 {.cause = "The job shares the volume with the live member, which must not run "
                           "out of space.",
                  .evidence = {std::move(evidence)},
                  .fix = {"Delete data that was set aside, or enlarge the data disk.",
                          "Then run the command again."}});
}

Result<Descriptor> lock_volume(const std::string& volume, int flags) {
  Descriptor lock(::open(volume.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX | flags) != 0) return errno_error(volume);
  return lock;
}

void remove_scratch_files(const std::string& path) {
  std::error_code ec;
  std::filesystem::remove_all(path, ec);
  if (ec) log::warn("scratch_not_removed", {{"path", path}, {"error", ec.message()}});
}

/// A container normally ends with its job, but not if the job was killed while starting it.
void remove_scratch_and_containers(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0) return;
  constexpr Duration kTimeout{10'000};
  const std::string filter = "--filter=label=" + std::string(kScratchLabel);
  const auto listed = run({.argv = {"docker", "ps", "-aq", filter}, .timeout = kTimeout});
  for (const std::string& id : split_fields(listed ? listed->out : "")) {
    (void)run({.argv = {"docker", "rm", "--force", id}, .timeout = kTimeout});
  }
  remove_scratch_files(path);
}

}  // namespace

Result<std::unique_ptr<ScratchDirectory>> ScratchDirectory::create(const std::string& volume,
                                                                   Bytes needed) {
  ASSIGN_OR_RETURN(auto lock, lock_volume(volume, 0));
  remove_scratch_and_containers(volume + kScratchName);
  auto scratch = std::make_unique<ScratchDirectory>(volume, std::move(lock));
  if (auto fits = scratch->check_fits(needed); needed.count > 0 && !fits) return fits.error();
  // A volume that is nearly full can still be backed up.
  const Space space = measure_volume(volume);
  scratch->reserve_.count =
      std::min(space.volume.count / 100 * kStopPercent, space.available.count / 2);
  RETURN_IF_ERROR(make_directory(scratch->path_, 0700));
  RETURN_IF_ERROR(make_directory(scratch->control()));
  for (const std::string& path : {scratch->data(), scratch->temporary()}) {
    RETURN_IF_ERROR(make_directory(path, 0700));
    if (::chown(path.c_str(), kDatabaseUser, kDatabaseUser) != 0) return errno_error(path);
  }
  return scratch;
}

ScratchDirectory::ScratchDirectory(std::string volume, Descriptor lock)
    : volume_(std::move(volume)), path_(volume_ + kScratchName), lock_(std::move(lock)) {}

ScratchDirectory::~ScratchDirectory() {
  remove_scratch_files(path_);
}

Result<void> ScratchDirectory::check_fits(Bytes size) const {
  const Space space = measure_with_freed_space(volume_, size);
  if (space.fits_second_copy()) return {};
  return lacks_space("the data volume is too small for a restored copy",
                     volume_ + ": " + describe_space(space));
}

Result<void> ScratchDirectory::check_reserve() {
  if (measure_volume(volume_).available < reserve_) exhausted_ = true;
  if (!exhausted_) return {};
  return lacks_space("the job was stopped because the data volume was filling up",
                     volume_ + ": less than " + format_bytes(reserve_) + " was free");
}

Error ScratchDirectory::explain(Error error) {
  RETURN_IF_ERROR(check_reserve());
  return error;
}

void remove_abandoned_scratch(const std::string& volume) {
  if (const auto lock = lock_volume(volume, LOCK_NB)) {
    remove_scratch_and_containers(volume + kScratchName);
  }
}

Result<Descriptor> create_database_file(const std::string& path, std::string_view text) {
  ::unlink(path.c_str());
  Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
  if (!file.is_open() || ::fchown(file.get(), kDatabaseUser, kDatabaseUser) != 0) {
    return errno_error(path);
  }
  RETURN_IF_ERROR(write_fully(file.get(), text));
  return file;
}

}  // namespace skep::backup
