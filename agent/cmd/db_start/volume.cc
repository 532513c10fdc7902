#include "agent/cmd/db_start/volume.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>

#include "agent/cmd/db_start/mysql_user.h"
#include "agent/cmd/db_start/process.h"
#include "agent/cmd/db_start/server_options.h"
#include "common/strings.h"

namespace skep::agent::db_start {
namespace {

using datadir::Directory;
using datadir::StartExit;

constexpr const char* kSocketMount = "/run/mysqld";

/// Returns whether the file belongs to InnoDB or to a schema. A joiner changes none of those
/// until it has received its state. The binary log does not count: after position recovery, the
/// rows no longer depend on it.
bool is_replaced_by_sst(std::string_view relative_path) {
  return contains(relative_path, "/") || relative_path.starts_with("ib") ||
         relative_path.starts_with("undo");
}

/// Sets the size and the fingerprint, which is an FNV-1a hash of names, inodes, sizes and times.
void measure(const std::string& data, datadir::StartFacts& facts) {
  std::uint64_t hash = 0xcbf29ce484222325;
  visit_tree(data, [&](const std::string& path, const FileStatus& status) {
    facts.space.data.count += static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE;
    const std::string name = path.substr(data.size() + 1);
    if (!is_replaced_by_sst(name)) return;
    const std::string line =
        join({name, std::to_string(status.st_ino), std::to_string(status.st_size),
              std::to_string(status.st_mtim.tv_sec), std::to_string(status.st_mtim.tv_nsec), "\n"},
             " ");
    for (const char c : line) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  });
  facts.fingerprint = std::to_string(hash);
}

}  // namespace

Volume::Volume()
    : data_(environment_or("SKEP_DATA", "/var/lib/mysql")),
      control_(environment_or("SKEP_CONTROL", "/skep/control")),
      volume_(environment_or("SKEP_VOLUME", "/skep/volume")) {
  if (!status_of(data_)) exit_with(StartExit::MissingFile, data_ + " does not exist");
  if (::geteuid() == 0) mysql_ = find_mysql_user();
}

std::string Volume::path_of(Directory directory, std::string_view name) const {
  const std::string parent = directory == Directory::Data      ? data_
                             : directory == Directory::Control ? control_
                                                               : kSocketMount;
  return parent + "/" + std::string(name);
}

void Volume::remove_false_markers() const {
  for (const std::string& name : list_names(data_)) {
    if (!name.starts_with("skep-") && name != database::kSstMarkerName) continue;
    const std::string path = path_of(Directory::Data, name);
    if (const auto status = status_of(path); status && S_ISLNK(status->st_mode)) {
      remove_durably(path);
    }
  }
}

std::optional<std::string> Volume::reset_temporary_directory() const {
  if (!can_set_aside()) return std::nullopt;
  std::string path = volume_ + "/tmp";
  std::error_code ignored;  // No process of the container is running yet, so no link can appear.
  std::filesystem::remove_all(path, ignored);
  if (::mkdir(path.c_str(), 0700) != 0) return std::nullopt;
  if (mysql_) require(::lchown(path.c_str(), mysql_->user, mysql_->group) == 0, path);
  return path;
}

/// Returns false if the volume is not mounted, or if the data is a file system of its own.
bool Volume::can_set_aside() const {
  const auto data = status_of(data_);
  const auto volume = status_of(volume_);
  const auto inside = status_of(volume_ + "/data");
  return data && volume && inside && inside->st_ino == data->st_ino &&
         inside->st_dev == data->st_dev && volume->st_dev == data->st_dev;
}

datadir::StartFacts Volume::observe() const {
  auto facts = datadir::read_start_facts(list_names(data_), [this](auto directory, auto name) {
    return read_regular_file(path_of(directory, name));
  });
  facts.options = read_server_options();
  measure(data_, facts);
  struct statvfs usage {};
  require(::statvfs(data_.c_str(), &usage) == 0, data_);
  facts.space.volume = Bytes{usage.f_blocks * usage.f_frsize};
  facts.space.available = Bytes{usage.f_bavail * usage.f_frsize};
  facts.can_set_aside = can_set_aside();
  return facts;
}

void Volume::perform(const datadir::Write& write) const {
  write_durably(path_of(write.directory, write.name), write.text,
                write.directory == Directory::Control ? std::nullopt : mysql_);
}

void Volume::perform(const datadir::Remove& remove) const {
  remove_durably(path_of(remove.directory, remove.name));
}

void Volume::perform(const datadir::SetAside& set_aside) const {
  if (!can_set_aside()) exit_with(StartExit::MissingFile, data_ + " is not part of " + volume_);
  // A rename cannot cross mounts, so both paths go through the volume's.
  const std::string target = volume_ + "/" + set_aside.target;
  ensure_directory(target);
  for (const std::string& name : set_aside.names) {
    move_durably(volume_ + "/data/" + name, target + "/" + name);
  }
}

void Volume::perform(const datadir::TakeOwnership& /*take*/) const {
  ensure_directory(kSocketMount);
  if (!mysql_) return;
  const auto give_to_mysql = [this](const std::string& path) {
    require(::lchown(path.c_str(), mysql_->user, mysql_->group) == 0, path);
  };
  give_to_mysql(kSocketMount);
  give_to_mysql(data_);
  visit_tree(data_, [&](const std::string& path, const FileStatus& status) {
    if (status.st_uid != mysql_->user || status.st_gid != mysql_->group) give_to_mysql(path);
  });
}

}  // namespace skep::agent::db_start
