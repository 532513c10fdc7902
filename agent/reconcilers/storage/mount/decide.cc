#include "agent/reconcilers/storage/mount/decide.h"

#include <algorithm>

#include "agent/reconcilers/shared/marked_block.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::mount {
namespace {

constexpr const char* kFstab = "/etc/fstab";
constexpr const char* kDataOptions = "noatime,nosuid,nodev";
/// Only root can enter Docker's directory. With btrfs, nosuid would apply inside the operator's own
/// containers too.
constexpr const char* kDockerOptions = "noatime,nodev";
/// A missing disk must not prevent the machine from booting, so that the agent can report it.
constexpr const char* kBootOptions = ",nofail,x-systemd.device-timeout=30s";

std::string fstab_line(const PlannedVolume& volume, const std::string& target,
                       const std::string& options) {
  return "UUID=" + volume.uuid + " " + target + " " + volume.type + " " + options + kBootOptions +
         " 0 0";
}

std::vector<MountPoint> lvm_mount_points(const Facts& facts, const Paths& paths) {
  std::vector<MountPoint> out;
  for (const auto& volume : planned_volumes(*facts.claim, facts.device)) {
    const bool docker = volume.step == "docker";
    const std::string& target = docker ? paths.docker : paths.mysql;
    std::string options = docker ? kDockerOptions : kDataOptions;
    if (docker && paths.autodefrag && volume.type == "btrfs") options += ",autodefrag";
    out.push_back({.name = volume.step,
                   .device = volume.device,
                   .target = target,
                   .type = volume.type,
                   .uuid = volume.uuid,
                   .root = "/",
                   .options = options,
                   .fstab = fstab_line(volume, target, options),
                   .contents = docker ? &facts.docker : &facts.mysql});
  }
  return out;
}

/// Returns the whole file system first, then its two btrfs subvolumes or bind mounts.
std::vector<MountPoint> plain_mount_points(const Facts& facts, const Paths& paths) {
  const auto volume = planned_volumes(*facts.claim, facts.device).front();
  const bool btrfs = volume.type == "btrfs";
  const std::string whole_options = std::string(kDataOptions) + (btrfs ? ",subvolid=5" : "");
  std::vector<MountPoint> out{{.name = volume.step,
                               .device = volume.device,
                               .target = kWholeDiskPath,
                               .type = volume.type,
                               .uuid = volume.uuid,
                               .root = "/",
                               .options = whole_options,
                               .fstab = fstab_line(volume, kWholeDiskPath, whole_options),
                               .contents = &facts.whole_disk}};
  for (const std::string name : {"docker", "mysql"}) {
    const bool docker = name == "docker";
    MountPoint point{.name = name,
                     .target = docker ? paths.docker : paths.mysql,
                     .uuid = volume.uuid,
                     .root = "/" + name};
    point.contents = docker ? &facts.docker : &facts.mysql;
    if (btrfs) {
      point.device = volume.device;
      point.type = volume.type;
      point.options = (docker ? kDockerOptions : kDataOptions) + (",subvol=" + name);
      point.fstab = fstab_line(volume, point.target, point.options);
    } else {
      // Bind mounts get no fstab line. In a container, systemd ignores the disk's line and would
      // bind the empty directory underneath. They inherit the options of the whole disk.
      point.device = std::string(kWholeDiskPath) + "/" + name;
      point.type = "none";
      point.options = "bind";
    }
    out.push_back(std::move(point));
  }
  return out;
}

std::string mapper_name(const std::string& device) {
  const std::string group = std::string("/dev/") + kVolumeGroup + "/";
  if (!device.starts_with(group)) return device;
  return std::string("/dev/mapper/") + kVolumeGroup + "-" + device.substr(group.size());
}

bool is_ours(const Mounted& mounted, const MountPoint& point, const Facts& facts) {
  if (mounted.root != point.root) return false;
  if (point.type == "none") return mounted.source == facts.device;
  if (mounted.type != point.type) return false;
  if (!mounted.uuid.empty()) return mounted.uuid == point.uuid;
  if (mounted.source == point.device || mounted.source == mapper_name(point.device)) return true;
  // btrfs reports the device node under which it was last scanned. In a container, that is the
  // host's node, which does not exist in our /dev.
  constexpr std::string_view kDev = "/dev/";
  return point.type == "btrfs" && mounted.source.starts_with(kDev) &&
         !facts.nodes.contains(mounted.source.substr(kDev.size()));
}

const Mounted* mounted_at(const Facts& facts, const std::string& target) {
  const auto found = std::find_if(facts.mounted.rbegin(), facts.mounted.rend(),
                                  [&](const Mounted& entry) { return entry.target == target; });
  return found == facts.mounted.rend() ? nullptr : &*found;
}

std::string unmount_command(const Facts& facts, const std::string& target) {
  return "skep ssh " + facts.claim->node.value + " -- umount " + target;
}

Result<std::optional<Change>> next_fstab(const Facts& facts,
                                         const std::vector<MountPoint>& desired) {
  const std::string others = without_block(facts.fstab);
  for (const std::string& line : split_lines(others)) {
    const auto fields = split_fields(line);
    if (fields.size() < 2 || fields[0].starts_with('#')) continue;
    const auto clash = std::find_if(desired.begin(), desired.end(), [&](const MountPoint& point) {
      return point.target == fields[1];
    });
    if (clash != desired.end()) {
      return refusal(
          Reason::FstabConflict, std::string(kFstab) + " mounts something else on " + clash->target,
          {.cause = "Another file system is configured for this path. Nothing was mounted.",
           .evidence = {line},
           .fix = {"Remove that line from /etc/fstab, then unmount it (its data is kept): " +
                   unmount_command(facts, clash->target)}});
    }
  }
  std::vector<std::string> lines;
  for (const MountPoint& point : desired) {
    if (!point.fstab.empty()) lines.push_back(point.fstab);
  }
  std::string text = with_block(facts.fstab, lines);
  if (text == facts.fstab) return std::optional<Change>{};
  return Change{.description = "add the volumes to /etc/fstab",
                .effect = ReplaceFile{.path = kFstab, .text = std::move(text)}};
}

bool is_empty(const Names& directory) {
  return !directory || directory->empty();
}

/// In layout `plain`, creates a missing subvolume or directory on the mounted disk.
std::optional<Change> next_subvolume(const Facts& facts, const MountPoint& point) {
  if (facts.claim->layout != protocol::Layout::Plain || point.name == "disk") return std::nullopt;
  const Names& present = facts.whole_disk;
  if (present && std::find(present->begin(), present->end(), point.name) != present->end()) {
    return std::nullopt;
  }
  const std::string path = std::string(kWholeDiskPath) + "/" + point.name;
  if (point.type == "btrfs") {
    return Change{.description = "create subvolume " + point.name,
                  .effect = RunTool{.argv = {"btrfs", "subvolume", "create", path}}};
  }
  return Change{.description = "create directory " + path, .effect = MakeDirectory{.path = path}};
}

/// Must run before the mount point is added to fstab, because the next boot would mount it.
Result<void> check_hides_no_data(const Facts& facts, const MountPoint& point) {
  if (mounted_at(facts, point.target) != nullptr) return {};
  // Files that our own Docker wrote while its volume was unmounted can be recreated, so they may be
  // hidden. Any other files may be valuable.
  const bool docker = point.name == "docker";
  if (docker && facts.claim->step(kMountStep) == Progress::Done) return {};
  if (is_empty(*point.contents)) {
    if (!docker || !facts.docker_running) return {};
    return refusal(
        Reason::ForeignDockerRunning,
        "Docker is already running with a data directory other than " + point.target,
        {.cause = "Skep would have to stop that daemon and its containers. Nothing was mounted.",
         .fix = {"If it is no longer needed, stop it: skep ssh " + facts.claim->node.value +
                 " -- systemctl disable --now docker.socket docker.service"}});
  }
  const std::string stop_docker = docker ? "Stop Docker. " : "";
  return refusal(
      Reason::MountPointNotEmpty,
      point.target + " is not empty (" + std::to_string((*point.contents)->size()) + " entries)",
      {.cause = "Mounting the volume would hide the existing files. Nothing was mounted.",
       .fix = {stop_docker + "Move the files elsewhere, then run `skep up`."}});
}

/// Explains why a volume that used to mount no longer does. The agent attempts no repair: with a
/// torn superblock, `btrfs rescue super-recover` was seen to lose data synced since the last
/// commit.
Explanation explain_mount_failure(const Facts& facts) {
  if (facts.claim->step(kMountStep) != Progress::Done) return {};
  const std::string& node = facts.claim->node.value;
  return {.cause =
              "The file system may be damaged. Skep does not repair it, because a repair can lose "
              "recent transactions.",
          .fix = {"Check the kernel log: skep ssh " + node + " -- dmesg",
                  "If it is damaged and other members are serving: skep replace " + node,
                  "If no other member has the data, copy the disk before any repair."}};
}

Result<std::optional<Change>> next_mount(const Facts& facts, const MountPoint& point) {
  RETURN_IF_ERROR(check_not_in_use(facts, point));
  if (is_mounted(facts, point)) return std::optional<Change>{};
  if (auto part = next_subvolume(facts, point)) return part;
  if (point.name == "docker" && facts.docker_running) {
    return Change{.description = "stop Docker, which is running without its volume",
                  .effect = ChangeUnit{.verb = UnitVerb::Stop, .unit = "docker.service"},
                  .disruptive = true};
  }
  if (!*point.contents) {
    return Change{.description = "create directory " + point.target,
                  .effect = MakeDirectory{.path = point.target}};
  }
  RunTool tool{.argv = {"mount", "--types", point.type, "--options", point.options, point.device,
                        point.target}};
  return Change{.description = "mount " + point.target,
                .effect = std::move(tool),
                .failure_reason = Reason::MountFailed,
                .failure_explanation = explain_mount_failure(facts)};
}

/// New files inherit the label. The policy has one for Docker's directory, but not for every path.
Change label_volume(const std::string& path, const Paths& paths) {
  return {.description = "set the SELinux label of " + path,
          .effect = path == paths.docker
                        ? RunTool{.argv = {"restorecon", "-R", path}}
                        : RunTool{.argv = {"chcon", "--reference=/var/lib", path}}};
}

Decision next_directory(const Facts& facts, const Paths& paths) {
  const auto missing = [&](const char* name) {
    return !facts.mysql ||
           std::find(facts.mysql->begin(), facts.mysql->end(), name) == facts.mysql->end();
  };
  const auto make = [&](const char* name, std::uint32_t mode) {
    const std::string path = paths.mysql + "/" + name;
    return Change{.description = "create directory " + path,
                  .effect = MakeDirectory{.path = path, .mode = mode}};
  };
  // The container's start program changes the owner of the data directory.
  if (missing("data")) return make("data", 0750);
  if (missing("control")) return make("control", 0700);
  return Satisfied{};
}

}  // namespace

std::vector<MountPoint> mount_points(const Facts& facts, const Paths& paths) {
  return facts.claim->layout == protocol::Layout::Lvm ? lvm_mount_points(facts, paths)
                                                      : plain_mount_points(facts, paths);
}

bool is_mounted(const Facts& facts, const MountPoint& point) {
  const Mounted* mounted = mounted_at(facts, point.target);
  return mounted != nullptr && is_ours(*mounted, point, facts);
}

Result<void> check_not_in_use(const Facts& facts, const MountPoint& point) {
  const Mounted* mounted = mounted_at(facts, point.target);
  if (mounted == nullptr || is_ours(*mounted, point, facts)) return {};
  return refusal(Reason::MountPointInUse,
                 point.target + " is mounted from " + mounted->source + " (" + mounted->type + " " +
                     mounted->root + "), not from " + point.device,
                 {.fix = {"If that mount is not needed, unmount it (its data is kept): " +
                          unmount_command(facts, point.target)}});
}

Result<Decision> decide(const Facts& facts, const Paths& paths) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no data disk has been chosen yet", Reason::DiskNotClaimed};
  if (facts.device.empty())
    return Error{Code::Unavailable, "the data disk is not attached", Reason::ClaimedDiskMissing};
  const auto desired = mount_points(facts, paths);
  for (const MountPoint& point : desired) {
    RETURN_IF_ERROR(check_hides_no_data(facts, point));
  }
  ASSIGN_OR_RETURN(auto fstab, next_fstab(facts, desired));
  if (fstab) return std::move(*fstab);
  for (const MountPoint& point : desired) {
    ASSIGN_OR_RETURN(auto change, next_mount(facts, point));
    if (change) {
      change->restores_service = true;
      return std::move(*change);
    }
  }
  if (!facts.unlabeled.empty()) return label_volume(facts.unlabeled.front(), paths);
  if (facts.claim->step(kMountStep) != Progress::Done) {
    return record_step(*facts.claim, kMountStep, Progress::Done);
  }
  return next_directory(facts, paths);
}

}  // namespace skep::agent::mount
