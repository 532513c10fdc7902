#include "agent/reconcilers/storage/mount/decide.h"

#include <algorithm>

#include "agent/reconcilers/shared/marked_block.h"
#include "common/strings.h"

namespace skep::agent::mount {
namespace {

constexpr const char* kFstab = "/etc/fstab";
constexpr const char* kMountOptions = "noatime";
/// A missing disk must not keep the machine from starting: the agent tells of it.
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
    out.push_back({.name = volume.step,
                   .device = volume.device,
                   .target = target,
                   .type = volume.type,
                   .uuid = volume.uuid,
                   .root = "/",
                   .options = kMountOptions,
                   .fstab = fstab_line(volume, target, kMountOptions),
                   .contents = docker ? &facts.docker : &facts.mysql});
  }
  return out;
}

/// The whole file system first, then its two parts: btrfs subvolumes, or folders bound.
std::vector<MountPoint> plain_mount_points(const Facts& facts, const Paths& paths) {
  const auto volume = planned_volumes(*facts.claim, facts.device).front();
  const bool btrfs = volume.type == "btrfs";
  const std::string whole_options = btrfs ? "noatime,subvolid=5" : kMountOptions;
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
      point.options = "noatime,subvol=" + name;
      point.fstab = fstab_line(volume, point.target, point.options);
    } else {
      // No line for a bind: where systemd ignores the disk's own line, it would
      // bind the bare folder.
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
  // btrfs names the node under which it was last scanned: in a container the
  // host's, which does not stand in /dev here.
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
  return "  skep ssh " + facts.claim->node.value + " -- umount " + target + "   (its data stays)";
}

Result<std::optional<Change>> next_fstab(const Facts& facts, const std::vector<MountPoint>& desired) {
  const std::string others = without_block(facts.fstab);
  for (const std::string& line : split_lines(others)) {
    const auto fields = split_fields(line);
    if (fields.size() < 2 || fields[0].starts_with('#')) continue;
    const auto clash = std::find_if(desired.begin(), desired.end(),
                                    [&](const MountPoint& point) { return point.target == fields[1]; });
    if (clash != desired.end()) {
      return refusal(
          Reason::FstabConflict, std::string(kFstab) + " mounts something else on " + clash->target,
          {.cause = "somebody keeps data there. Nothing was mounted.",
           .evidence = {line},
           .fix = {"take that line out of /etc/fstab, then" + unmount_command(facts, clash->target)}});
    }
  }
  std::vector<std::string> lines;
  for (const MountPoint& point : desired) {
    if (!point.fstab.empty()) lines.push_back(point.fstab);
  }
  std::string text = with_block(facts.fstab, lines);
  if (text == facts.fstab) return std::optional<Change>{};
  return Change{.description = "write the volumes into fstab",
                .effect = ReplaceFile{.path = kFstab, .text = std::move(text)}};
}

bool is_empty(const Names& directory) {
  return !directory || directory->empty();
}

/// A part of the whole disk: made once it is mounted.
std::optional<Change> next_subvolume(const Facts& facts, const MountPoint& point) {
  if (facts.claim->layout != protocol::Layout::Plain || point.name == "disk") return std::nullopt;
  const Names& present = facts.whole_disk;
  if (present && std::find(present->begin(), present->end(), point.name) != present->end()) {
    return std::nullopt;
  }
  const std::string path = std::string(kWholeDiskPath) + "/" + point.name;
  if (point.type == "btrfs") {
    return Change{.description = "make subvolume " + point.name,
                  .effect = RunTool{.argv = {"btrfs", "subvolume", "create", path}}};
  }
  return Change{.description = "make folder " + path, .effect = MakeDirectory{.path = path}};
}

/// Asked before fstab names the place, which the next boot would mount.
Result<void> check_hides_no_data(const Facts& facts, const MountPoint& point) {
  if (mounted_at(facts, point.target) != nullptr) return {};
  // What an engine wrote there while the volume was not mounted may be hidden: an engine's folder
  // can be made anew.  Anything else is somebody's data.
  const bool docker = point.name == "docker";
  if (docker && facts.claim->step(kMountStep) == Progress::Done) return {};
  if (is_empty(*point.contents)) {
    if (!docker || !facts.docker_running) return {};
    return refusal(Reason::ForeignDockerRunning,
                   "an engine runs here that keeps its data elsewhere than in " + point.target,
                   {.cause = "it would be stopped, and what runs in it. Nothing was mounted.",
                    .fix = {"if it may end:  skep ssh " + facts.claim->node.value +
                            " -- systemctl disable --now docker.socket docker.service"}});
  }
  const std::string stop_docker = docker ? "stop the engine that wrote it, and " : "";
  return refusal(Reason::MountPointNotEmpty,
                 point.target + " holds " + std::to_string((*point.contents)->size()) +
                     " entries and nothing is mounted there",
                 {.cause = "mounting would hide somebody's data. Nothing was mounted.",
                  .fix = {stop_docker + "move what is in it elsewhere"}});
}

/// For what was mounted once and is no more.  Seen with a torn superblock: after `btrfs rescue
/// super-recover` it mounted, without what was synced since btrfs's last commit.
Explanation explain_mount_failure(const Facts& facts) {
  if (facts.claim->step(kMountStep) != Progress::Done) return {};
  const std::string& node = facts.claim->node.value;
  return {.cause =
              "its file system may be damaged. Skep repairs none: a repair can lose the last rows.",
          .fix = {"the kernel says why:  skep ssh " + node + " -- dmesg",
                  "if it is damaged and others serve:  skep replace " + node,
                  "if no other has its rows, copy the disk before any repair"}};
}

Result<std::optional<Change>> next_mount(const Facts& facts, const MountPoint& point) {
  if (const Mounted* mounted = mounted_at(facts, point.target)) {
    if (is_ours(*mounted, point, facts)) return std::optional<Change>{};
    return refusal(Reason::MountPointInUse,
                   point.target + " is mounted from " + mounted->source + " (" + mounted->type +
                       " " + mounted->root + "), not from " + point.device,
                   {.fix = {"if nobody needs that there:" + unmount_command(facts, point.target)}});
  }
  if (auto part = next_subvolume(facts, point)) return part;
  if (point.name == "docker" && facts.docker_running) {
    return Change{.description = "stop the engine, which runs beside its volume",
                  .effect = ChangeUnit{.verb = UnitVerb::Stop, .unit = "docker.service"},
                  .disruptive = true};
  }
  if (!*point.contents) {
    return Change{.description = "make folder " + point.target,
                  .effect = MakeDirectory{.path = point.target}};
  }
  RunTool tool{.argv = {"mount", "--types", point.type, "--options", point.options, point.device,
                        point.target}};
  return Change{.description = "mount " + point.target,
                .effect = std::move(tool),
                .failure_reason = Reason::MountFailed,
                .failure_explanation = explain_mount_failure(facts)};
}

Decision next_directory(const Facts& facts, const Paths& paths) {
  const auto missing = [&](const char* name) {
    return !facts.mysql ||
           std::find(facts.mysql->begin(), facts.mysql->end(), name) == facts.mysql->end();
  };
  const auto make = [&](const char* name, std::uint32_t mode) {
    const std::string path = paths.mysql + "/" + name;
    return Change{.description = "make folder " + path, .effect = MakeDirectory{.path = path, .mode = mode}};
  };
  // The container's start program gives the data directory to its user.
  if (missing("data")) return make("data", 0750);
  if (missing("control")) return make("control", 0700);
  return Satisfied{};
}

}  // namespace

std::vector<MountPoint> mount_points(const Facts& facts, const Paths& paths) {
  return facts.claim->layout == protocol::Layout::Lvm ? lvm_mount_points(facts, paths)
                                                      : plain_mount_points(facts, paths);
}

Result<Decision> decide(const Facts& facts, const Paths& paths) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no disk is claimed yet", Reason::DiskNotClaimed};
  if (facts.device.empty())
    return Error{Code::Unavailable, "the claimed disk is not there", Reason::ClaimedDiskMissing};
  const auto desired = mount_points(facts, paths);
  for (const MountPoint& point : desired) {
    if (auto checked = check_hides_no_data(facts, point); !checked) return std::move(checked).error();
  }
  auto fstab = next_fstab(facts, desired);
  if (!fstab) return std::move(fstab).error();
  if (*fstab) return std::move(**fstab);
  for (const MountPoint& point : desired) {
    auto change = next_mount(facts, point);
    if (!change) return std::move(change).error();
    if (*change) {
      (*change)->restores_service = true;
      return std::move(**change);
    }
  }
  if (facts.claim->step(kMountStep) != Progress::Done) {
    return record_step(*facts.claim, kMountStep, Progress::Done);
  }
  return next_directory(facts, paths);
}

}  // namespace skep::agent::mount
