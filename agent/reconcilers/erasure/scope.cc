#include "agent/reconcilers/erasure/scope.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "common/explanation.h"
#include "common/mountinfo.h"
#include "common/reasons/docker.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::erasure {
namespace {

/// An overlay's namespace holds its VXLAN ID, which the next overlay would be given too.
constexpr const char* kNamespacesPath = "/run/docker/netns";

using Mounts = std::vector<MountEntry>;
using PathList = std::vector<std::string>;

bool is_within(const std::string& path, const std::string& directory) {
  return directory == "/" || path == directory || path.starts_with(directory + "/");
}

const MountEntry* containing_mount(const Mounts& mounts, const std::string& path) {
  const MountEntry* best = nullptr;
  for (const MountEntry& mount : mounts) {
    const bool deeper = best == nullptr || mount.target.size() >= best->target.size();
    if (deeper && is_within(path, mount.target)) best = &mount;
  }
  return best;
}

/// Returns "MAJOR:MINOR/PATH", which is the same through every bind mount of a file.
std::string location(const Mounts& mounts, const std::string& path) {
  const MountEntry* mount = containing_mount(mounts, path);
  if (mount == nullptr) return path;
  return mount->device_number + (mount->root == "/" ? "" : mount->root) +
         path.substr(mount->target == "/" ? 0 : mount->target.size());
}

bool encloses(const Mounts& mounts, const std::string& directory, const std::string& path) {
  return is_within(path, directory) ||
         is_within(location(mounts, path), location(mounts, directory));
}

Error refuse_erasure(const std::string& directory, const std::string& other) {
  return refusal(Reason::ErasureUnsafe, "cannot erase " + directory + " without touching " + other,
                 {.cause = "A mount or a symbolic link connects it to data that must be kept.",
                  .fix = {"Move that data elsewhere, or remove the link or the mount.",
                          "Then run `skep rebuild` again."}});
}

/// Fails unless the database is outside Consul's directories, and contains no erased directory.
Result<void> check_separate(const Mounts& mounts, const PathList& data, const std::string& docker,
                            const PathList& consul) {
  for (const std::string& path : data) {
    if (encloses(mounts, path, docker)) return refuse_erasure(docker, path);
  }
  for (const std::string& directory : consul) {
    for (const std::string& path : data) {
      if (encloses(mounts, path, directory) || encloses(mounts, directory, path))
        return refuse_erasure(directory, path);
    }
    for (const MountEntry& mount : mounts) {
      if (is_within(mount.target, directory))
        return refuse_erasure(directory, "the mount of " + mount.source + " on " + mount.target);
    }
  }
  return {};
}

PathList outermost_mounts(const Mounts& mounts, const PathList& directories) {
  PathList targets;
  for (const MountEntry& mount : mounts) targets.push_back(mount.target);
  std::ranges::sort(targets);
  PathList found;
  for (const std::string& target : targets) {
    const auto has_target = [&](const std::string& outer) { return is_within(target, outer); };
    if ((has_target(kNamespacesPath) || std::ranges::any_of(directories, has_target)) &&
        std::ranges::none_of(found, has_target))
      found.push_back(target);
  }
  return found;
}

}  // namespace

std::vector<Effect> scope_probes(const protocol::DiskSpec& disk) {
  return {ReadFile{"/proc/self/mountinfo", mib(4)}, ListDirectory{disk.docker_path},
          // The targets of the symbolic links on the database's volume.
          RunTool{.argv = {"find", "-L", disk.mysql_path, "-maxdepth", "4", "-xtype", "l", "-exec",
                           "realpath", "--canonicalize-missing", "{}", "+"}},
          // Data directories that were moved here. Those in images and volumes are deeper.
          RunTool{.argv = {"find", disk.docker_path, "-maxdepth", "3", "-name", "ibdata1"}}};
}

Result<Scope> read_scope(std::span<const EffectResult> results, const protocol::DiskSpec& disk) {
  ASSIGN_OR_RETURN(const auto mountinfo, file_text(results[0]));
  const Mounts mounts = parse_mountinfo(mountinfo.value_or(""));
  for (const std::string& path : {disk.docker_path, disk.mysql_path}) {
    if (std::ranges::count(mounts, path, &MountEntry::target) == 0)
      return Error{Code::Unavailable, "nothing is mounted at " + path, Reason::VolumeNotMounted};
  }
  ASSIGN_OR_RETURN(const auto listing, as<DirectoryListing>(results[1]));
  ASSIGN_OR_RETURN(const auto links, tool_output(results[2]));
  ASSIGN_OR_RETURN(const auto copies, tool_output(results[3]));

  PathList data = split_lines(links);
  for (const MountEntry& mount : mounts) {
    if (is_within(mount.target, disk.mysql_path)) data.push_back(mount.target);
  }
  for (const std::string& file : split_lines(copies))
    data.push_back(file.substr(0, file.rfind('/')));
  const std::string consul(kConsulDataPath);
  Scope scope{.consul = {consul, consul + ".aside"},
              .btrfs = containing_mount(mounts, disk.docker_path)->type == "btrfs"};
  RETURN_IF_ERROR(check_separate(mounts, data, disk.docker_path, scope.consul));
  for (const std::string& name : listing.names.value_or(PathList{})) {
    const std::string entry = disk.docker_path + "/" + name;
    const auto is_inside = [&](const std::string& path) { return encloses(mounts, entry, path); };
    (std::ranges::any_of(data, is_inside) ? scope.kept : scope.docker).push_back(entry);
  }
  scope.mounts = outermost_mounts(mounts, scope.docker);
  return scope;
}

}  // namespace skep::agent::erasure
