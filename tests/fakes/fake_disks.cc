#include "tests/fakes/fake_disks.h"

#include <algorithm>
#include <utility>

#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"

namespace skep::fakes {
namespace {

using agent::RunTool;
using agent::ToolResult;

ToolResult tool_failure(const std::string& message, int status = 1) {
  return {.status = status, .err = message + "\n"};
}

/// Returns the argument after `option`, or an empty string.
std::string option_value(const std::vector<std::string>& argv, const std::string& option) {
  const auto found = std::find(argv.begin(), argv.end(), option);
  return found == argv.end() || found + 1 == argv.end() ? "" : found[1];
}

bool is_table(const agent::Signature& signature) {
  return signature.partition_table;
}

/// Returns the name shown in mountinfo: "/dev/skep/mysql" gives "/dev/mapper/skep-mysql".
std::string mount_source(const std::string& device) {
  const auto slash = device.find('/', 5);
  if (slash == std::string::npos) return device;
  return "/dev/mapper/" + device.substr(5, slash - 5) + "-" + device.substr(slash + 1);
}

agent::DiskProbeResult scan_content(const agent::Disk& disk, const FakeContent& content) {
  return {disk, content.first_nonzero, content.random && content.signatures.empty()};
}

}  // namespace

FakeDisk& FakeDisks::add(const std::string& device, Bytes size, const std::string& serial) {
  FakeDisk& disk = disks[device];
  disk.serial = serial;
  disk.bus = "pci-0000:00:" + device.substr(device.size() - 1) + ".0";
  disk.content.size = size;
  return disk;
}

bool FakeDisks::is_mutating(const RunTool& tool) {
  static const std::set<std::string> kReadOnlyTools{"pvs",   "vgs",        "lvs",
                                                    "lsblk", "mountpoint", "udevadm"};
  return !kReadOnlyTools.contains(tool.argv[0]) && !contains(tool.argv, "--dump") &&
         !contains(tool.argv, "--version");
}

std::optional<ToolResult> FakeDisks::run(const RunTool& tool, bool interrupted) {
  const auto& argv = tool.argv;
  const std::string_view name = argv[0];
  if (auto result = run_luks_tool(tool, interrupted)) return result;
  if (auto result = resize(tool)) return result;
  if (auto result = manage_pool(argv)) return result;
  if (name == "sfdisk" && argv[1] == "--version") {
    return ToolResult{.out = old_sfdisk ? "sfdisk from util-linux 2.23.2\n"
                                        : "sfdisk from util-linux 2.38.1\n"};
  }
  if (name == "sfdisk" || name == "partx") return partition(tool, interrupted);
  if (name == "udevadm") {
    pending_nodes_.clear();
    return ToolResult{};
  }
  if (name == "wipefs") return wipe(argv);
  if (name == "blkdiscard" && contains(argv, "--offset") && !interrupted) return zero_range(argv);
  if (name == "blkdiscard") return interrupted ? ToolResult{} : discard(argv.back());
  if (name == "pvs" || name == "vgs" || name == "lvs") return report(argv[0]);
  if (name == "pvcreate" || name == "vgcreate" || name == "lvcreate" || name == "vgchange") {
    return lvm(argv, interrupted);
  }
  if (name.starts_with("mkfs.")) return format(argv, interrupted);
  if (name == "mount") return interrupted ? ToolResult{} : mount(argv);
  if (name == "btrfs") return interrupted ? ToolResult{} : subvolume(argv);
  if (name == "lsblk") return lsblk_type(argv.back());
  if (name == "mountpoint") {
    if (files_.mounted_at(argv.back()) != nullptr) return ToolResult{.out = "is a mountpoint\n"};
    return tool_failure(argv.back() + " is not a mountpoint", 32);
  }
  return std::nullopt;
}

FakeContent* FakeDisks::content(const std::string& device) {
  if (const auto disk = disks.find(device); disk != disks.end()) return &disk->second.content;
  const auto part = parts.find(device);
  return part == parts.end() || is_hidden(device) ? nullptr : &part->second;
}

bool FakeDisks::is_hidden(const std::string& device) const {
  if (!parts.contains(device)) return false;
  if (device == kCryptDevice) return !luks || !luks->open;
  if (device.find('/', 5) != std::string::npos) return lsblk_type(device).status != 0;
  return std::none_of(disks.begin(), disks.end(), [&](const auto& disk) {
    const auto& nodes = disk.second.partitions;
    return std::find(nodes.begin(), nodes.end(), device) != nodes.end();
  });
}

bool FakeDisks::is_busy(const std::string& device) const {
  if (files_.mounted_from(mount_source(device))) return true;
  if (luks && luks->open && luks->device == device) return true;
  const auto disk = disks.find(device);
  if (disk != disks.end()) {
    const auto& nodes = disk->second.partitions;
    if (disk->second.in_use) return true;
    if (std::any_of(nodes.begin(), nodes.end(),
                    [&](const auto& entry) { return is_busy(entry); })) {
      return true;
    }
  }
  return std::any_of(groups.begin(), groups.end(), [&](const auto& group) {
    return group.second.device == device && active.contains(group.first) &&
           !group.second.volumes.empty();
  });
}

void FakeDisks::count_write(const std::string& device) {
  if (device == kCryptDevice) return count_write(luks->device);
  for (const auto& [name, group] : groups) {
    if (device.starts_with("/dev/" + name + "/")) return count_write(group.device);
  }
  for (auto& [name, disk] : disks) {
    if (device.starts_with(name)) ++disk.writes;
  }
}

void FakeDisks::show_partitions(const std::string& device) {
  FakeDisk& disk = disks.at(device);
  const std::string node = agent::first_partition(device);
  disk.partitions = {node};
  if (delays_device_nodes) pending_nodes_.insert(node);
  parts[node].size = partition_size(disk);
}

ToolResult FakeDisks::partition(const RunTool& tool, bool interrupted) {
  const std::string& device = tool.argv.back();
  const auto found = disks.find(device);
  if (found == disks.end()) return tool_failure("sfdisk: cannot open " + device);
  FakeDisk& disk = found->second;
  if (tool.argv[0] == "partx" && contains(tool.argv, "--delete")) {
    if (is_busy(device)) return tool_failure("partx: " + device + ": error deleting partition 1");
    disk.partitions.clear();
    return {};
  }
  if (tool.argv[0] == "partx") {
    if (!disk.partitions.empty())
      return tool_failure("partx: " + device + ": error adding partition 1");
    show_partitions(device);
    return {};
  }
  if (contains(tool.argv, "--dump")) {
    if (disk.table.empty()) {
      return tool_failure("sfdisk: " + device + ": does not contain a recognized partition table");
    }
    return {.out = disk.table};
  }
  if (is_busy(device)) return tool_failure("This disk is currently in use");
  if (old_sfdisk && !contains(tool.argv, "--force"))
    return tool_failure("I don't like these partitions - nothing changed.");
  count_write(device);
  const bool gpt = tool.input.starts_with("label: gpt");
  std::erase_if(disk.content.signatures, is_table);
  disk.content.signatures.push_back({.type = gpt ? "gpt" : "dos", .partition_table = true});
  disk.content.first_nonzero = 440;
  disk.table = std::string("label: ") + (gpt ? "gpt" : "dos") + "\ndevice: " + device + "\n";
  if (interrupted) return {};
  disk.table.clear();
  for (std::string line : split_lines(tool.input)) {
    // Current sfdisk accepts "Id=" but prints "type=".
    if (const auto id = line.find("Id="); id != std::string::npos) line.replace(id, 2, "type");
    disk.table += line + "\n";
  }
  if (parses_partitions) show_partitions(device);
  return {};
}

ToolResult FakeDisks::wipe(const std::vector<std::string>& argv) {
  for (const std::string& device : argv) {
    FakeContent* data = content(device);
    if (data == nullptr) continue;
    if (is_busy(device) && !contains(argv, "--force")) {
      return tool_failure("wipefs: error: " + device + ": probing initialization failed");
    }
    count_write(device);
    data->signatures.clear();
    data->type.clear();
    remove_physical_volume(device);
    // The partitions' data remains, and reappears in a new partition at the same offset.
    if (const auto disk = disks.find(device); disk != disks.end()) {
      disk->second.table.clear();
      // With --force, wipefs does not make the kernel reread the table.
      if (!contains(argv, "--force")) disk->second.partitions.clear();
    }
  }
  return {};
}

ToolResult FakeDisks::discard(const std::string& device) {
  FakeContent* data = content(device);
  if (data == nullptr) return tool_failure("blkdiscard: cannot open " + device);
  if (is_busy(device))
    return tool_failure("blkdiscard: " + device + " contains existing file system or data");
  count_write(device);
  for (const auto& [name, group] : groups) {
    if (!group.device.starts_with(device)) continue;
    for (const auto& [volume, size] : group.volumes) erase("/dev/" + name + "/" + volume);
  }
  (void)files_.erase_file_system(data->uuid);
  *data = FakeContent{.size = data->size};
  remove_physical_volume(device);
  if (const auto disk = disks.find(device); disk != disks.end()) {
    disk->second.table.clear();
    // The kernel rereads the table when the last writer closes the device.
    for (const std::string& node : std::exchange(disk->second.partitions, {})) {
      remove_physical_volume(node);
      erase(node);
    }
  }
  return {};
}

/// A disk keeps its contents until its start is overwritten.
ToolResult FakeDisks::zero_range(const std::vector<std::string>& argv) {
  const std::string& device = argv.back();
  if (content(device) == nullptr || is_busy(device)) return tool_failure(device + " is busy");
  const auto start = *parse_integer<std::uint64_t>(option_value(argv, "--offset"));
  const auto end = start + *parse_integer<std::uint64_t>(option_value(argv, "--length"));
  if (end >= std::min(zeroed_from, content(device)->size.count))
    zeroed_from = std::min(zeroed_from, start);
  if (start > 0) return {};
  for (const char* volume : {"docker", "mysql", "pool"}) erase(std::string("/dev/skep/") + volume);
  return discard(device);
}

void FakeDisks::erase(const std::string& part) {
  (void)files_.erase_file_system(parts[part].uuid);
  parts.erase(part);
}

bool FakeDisks::erase_disk(const std::string& device) {
  for (const auto& [name, group] : groups) {
    if (group.device.starts_with(device)) (void)activate({"--activate", "n", name});
  }
  return discard(device).status == 0;
}

void FakeDisks::rename_group(const std::string& from, const std::string& to) {
  auto group = groups.extract(from);
  if (group.empty()) return;
  physical[group.mapped().device] = to;
  for (const auto& [volume, size] : group.mapped().volumes) {
    auto part = parts.extract("/dev/" + from + "/" + volume);
    if (part.empty()) continue;
    part.key() = "/dev/" + to + "/" + volume;
    parts.insert(std::move(part));
  }
  if (active.erase(from) > 0) active.insert(to);
  group.key() = to;
  groups.insert(std::move(group));
}

void FakeDisks::remove_physical_volume(const std::string& device) {
  physical.erase(device);
  std::erase_if(groups, [&](const auto& group) { return group.second.device == device; });
}

ToolResult FakeDisks::lvm(const std::vector<std::string>& argv, bool interrupted) {
  if (argv[0] == "vgchange") return interrupted ? ToolResult{} : activate(argv);
  if (argv[0] == "lvcreate") return interrupted ? ToolResult{} : make_volume(argv);
  const std::string& device = argv.back();
  if (content(device) == nullptr) return tool_failure("Device " + device + " not found.", 5);
  count_write(device);
  if (argv[0] == "pvcreate") return make_physical(argv, interrupted);
  if (interrupted) return {};
  const std::string& group = argv[argv.size() - 2];
  if (groups.contains(group)) return tool_failure("volume group " + group + " already exists", 5);
  if (!physical.contains(device)) return tool_failure("not a PV", 5);
  if (!physical[device].empty())
    return tool_failure(device + " is already in " + physical[device], 5);
  std::set<std::string> tags;
  if (contains(argv, "--addtag")) tags.insert(option_value(argv, "--addtag"));
  groups[group] = {tags, device, {}};
  physical[device] = group;
  active.insert(group);
  return {};
}

ToolResult FakeDisks::make_physical(const std::vector<std::string>& argv, bool interrupted) {
  const std::string& device = argv.back();
  FakeContent& data = *content(device);
  const auto disk = disks.find(device);
  const bool partitioned = disk != disks.end() && !disk->second.table.empty();
  if (partitioned) return tool_failure("Cannot use " + device + ": device is partitioned", 5);
  if (!data.signatures.empty() && !contains(argv, "--force"))
    return tool_failure("signature detected", 5);
  if (physical.contains(device) && !physical[device].empty()) {
    return tool_failure("cannot initialize physical volume of " + physical[device], 5);
  }
  data.first_nonzero = 4096;
  if (interrupted) return {};
  data.signatures = {{.type = "LVM2_member", .uuid = "abc"}};
  data.formatted = data.size;
  physical[device];
  return {};
}

ToolResult FakeDisks::activate(const std::vector<std::string>& argv) {
  const auto group = groups.find(argv.back());
  if (group == groups.end() || is_hidden(group->second.device))
    return tool_failure("Volume group not found", 5);
  if (option_value(argv, "--activate") == "y") {
    active.insert(group->first);
    return {};
  }
  for (const auto& [volume, size] : group->second.volumes) {
    if (is_busy("/dev/" + group->first + "/" + volume)) return tool_failure("volume in use", 5);
  }
  active.erase(group->first);
  return {};
}

ToolResult FakeDisks::make_volume(const std::vector<std::string>& argv) {
  const auto group = groups.find(argv.back());
  if (group == groups.end()) return tool_failure("Volume group not found", 5);
  auto& volumes = group->second.volumes;
  const std::string name = option_value(argv, "--name");
  const bool full = std::any_of(volumes.begin(), volumes.end(),
                                [](const auto& volume) { return volume.second == "100%FREE"; });
  if (volumes.contains(name)) return tool_failure("already exists", 5);
  if (full) return tool_failure("insufficient free space", 5);
  // Old data at this location appears in the new volume.
  FakeContent& data = parts["/dev/" + group->first + "/" + name];
  data.size = contains(argv, "100%FREE") ? unallocated(group->first) : gib(2);
  if (const std::string size = option_value(argv, "--size"); size.ends_with('m')) {
    data.size = mib(parse_leading_integer<std::uint64_t>(size).value_or(0));
    if (data.size > unallocated(group->first)) return tool_failure("insufficient free space", 5);
  }
  if (contains(argv, "--wipesignatures")) data.signatures.clear();
  if (!data.signatures.empty()) return tool_failure("Aborted wiping of a signature", 5);
  count_write(group->second.device);
  volumes[name] = option_value(argv, "--size") + option_value(argv, "--extents");
  return {};
}

ToolResult FakeDisks::report(const std::string& tool) const {
  std::string rows;
  const auto add = [&](const std::string& row) { rows += (rows.empty() ? "" : ",") + row; };
  for (const auto& [device, group] : physical) {
    if (tool == "pvs" && !is_hidden(device))
      add(R"({"pv_name":")" + device + R"(","vg_name":")" + group + R"("})");
  }
  for (const auto& [name, group] : groups) {
    if (is_hidden(group.device)) continue;
    std::string tags;
    for (const auto& tag : group.tags) tags += (tags.empty() ? "" : ",") + tag;
    if (tool == "vgs") {
      const Bytes total = parts.contains(group.device) ? parts.at(group.device).formatted : Bytes{};
      add(R"({"vg_name":")" + name + R"(","vg_tags":")" + tags + R"(","vg_size":")" +
          std::to_string(total.count) + R"(B"})");
    }
    if (tool != "lvs") continue;
    for (const auto& [volume, size] : group.volumes) {
      add(R"({"vg_name":")" + name + R"(","lv_name":")" + volume + R"(","lv_active":")" +
          (active.contains(name) ? "active" : "") + R"("})");
    }
  }
  return {.out = R"({"report":[{")" + tool.substr(0, 2) + R"(":[)" + rows + "]}]}"};
}

ToolResult FakeDisks::format(const std::vector<std::string>& argv, bool interrupted) {
  const std::string& device = argv.back();
  FakeContent* data = content(device);
  if (data == nullptr) return tool_failure(device + ": no such device");
  if (is_busy(device)) return tool_failure(device + " is mounted");
  if (!data->signatures.empty() && !contains(argv, "-f")) {
    return tool_failure(device + " appears to contain an existing filesystem; use -f");
  }
  count_write(device);
  data->first_nonzero = 65'536;
  data->signatures.clear();
  std::string uuid = option_value(argv, "--uuid");
  if (argv[0] == "mkfs.xfs") uuid = option_value(argv, "-m").substr(std::string("uuid=").size());
  // Skep reuses its UUIDs, and files are stored by UUID, so the old files must be erased here.
  if (!uuid.empty() && files_.erase_file_system(uuid)) ++destructive_formats;
  if (interrupted) return {};
  data->type = argv[0].substr(std::string("mkfs.").size());
  const std::string label = option_value(argv, "--label") + option_value(argv, "-L");
  data->uuid = uuid;
  data->formatted = data->size;
  data->signatures = {{.type = data->type, .label = label, .uuid = uuid}};
  return {};
}

ToolResult FakeDisks::mount(const std::vector<std::string>& argv) {
  const std::string& target = argv.back();
  const std::string& device = argv[argv.size() - 2];
  if (!files_.is_directory(target))
    return tool_failure("mount: " + target + ": no mount point", 32);
  if (files_.mounted_at(target) != nullptr) return tool_failure("mount: already mounted", 32);
  const std::string options = option_value(argv, "--options");
  if (options == "bind") {
    const FakeFiles::Mount* under = files_.containing_mount(device);
    if (!files_.is_directory(device) || under == nullptr)
      return tool_failure("mount: no " + device, 32);
    FakeFiles::Mount bound = *under;
    bound.target = target;
    bound.root = device.substr(under->target.size());
    files_.mount(bound);
    return {};
  }
  const FakeContent* data = content(device);
  if (data == nullptr || data->type != option_value(argv, "--types")) {
    return tool_failure("mount: " + target + ": wrong fs type or bad superblock on " + device, 32);
  }
  std::string root = "/";
  if (const auto at = options.find("subvol="); at != std::string::npos) {
    root = "/" + options.substr(at + std::string("subvol=").size());
  }
  if (!files_.has_directory(data->uuid, root)) return tool_failure("mount: no such subvolume", 32);
  files_.mount({.target = target,
                .root = root,
                .type = data->type,
                .source = mount_source(device),
                .uuid = data->uuid});
  return {};
}

ToolResult FakeDisks::subvolume(const std::vector<std::string>& argv) {
  const std::string& path = argv.back();
  const auto* under = files_.containing_mount(path);
  if (under == nullptr || under->type != "btrfs")
    return tool_failure("ERROR: not a btrfs filesystem");
  if (files_.is_directory(path)) return tool_failure("ERROR: target path already exists: " + path);
  files_.make_directory(path);
  return {};
}

ToolResult FakeDisks::lsblk_type(const std::string& device) const {
  for (const auto& [name, group] : groups) {
    for (const auto& [volume, size] : group.volumes) {
      if (device == "/dev/" + name + "/" + volume && active.contains(name)) {
        return {.out = "lvm\n"};
      }
    }
  }
  return tool_failure("lsblk: " + device + ": not a block device", 32);
}

agent::Disk FakeDisks::to_disk(const std::string& device, const FakeDisk& disk) const {
  return {.device = device,
          .serial = disk.serial,
          .bus = disk.bus,
          .size = disk.content.size,
          .read_only = disk.read_only,
          .in_use = is_busy(device),
          .signatures = disk.content.signatures,
          .partitions = disk.partitions};
}

agent::DiskListing FakeDisks::list() const {
  agent::DiskListing all;
  for (const auto& [device, disk] : disks) {
    all.disks.emplace_back(to_disk(device, disk)).aliases = disk.aliases;
  }
  return all;
}

agent::EffectResult FakeDisks::probe(const std::string& device) const {
  if (const auto disk = disks.find(device); disk != disks.end()) {
    return scan_content(to_disk(device, disk->second), disk->second.content);
  }
  const auto part = parts.find(resolve_link(device));
  if (part == parts.end() || is_hidden(part->first)) {
    return Error{Code::NotFound, device + ": no such disk"};
  }
  agent::Disk disk{.device = device, .size = part->second.size};
  disk.signatures = part->second.signatures;
  disk.in_use = is_busy(device);
  return scan_content(disk, part->second);
}

std::vector<std::string> FakeDisks::nodes() const {
  std::vector<std::string> names;
  for (const auto& [device, disk] : disks) {
    names.push_back(device.substr(5));
    for (const auto& node : disk.partitions) {
      if (!pending_nodes_.contains(node)) names.push_back(node.substr(5));
    }
  }
  return names;
}

void FakeDisks::power_cut() {
  // The kernel rereads all partition tables at boot.
  for (auto& [device, disk] : disks) {
    const bool has_partition = disk.table.find("start=") != std::string::npos;
    if (has_partition) show_partitions(device);
  }
  pending_nodes_.clear();
  active.clear();
  if (luks) luks->open = false;
  if (!activates_at_boot) return;
  for (const auto& [name, group] : groups) {
    if (group.device != kCryptDevice) active.insert(name);
  }
}

std::string FakeDisks::durable_state() const {
  std::string out;
  const auto add = [&](const std::string& device, const FakeContent& data) {
    out += device + ":";
    for (const auto& signature : data.signatures) out += " " + agent::describe(signature);
    out += data.first_nonzero ? " written\n" : " empty\n";
  };
  for (const auto& [device, disk] : disks) {
    add(device, disk.content);
    out += disk.table;
  }
  for (const auto& [device, data] : parts) add(device, data);
  if (luks) out += plural(luks->slots.size(), "key slot") + "\n";
  for (const auto& [name, group] : groups) {
    out += "group " + name + " on " + group.device;
    for (const auto& tag : group.tags) out += " " + tag;
    for (const auto& [volume, size] : group.volumes) out += " " + volume + "=" + size;
    out += group.pool ? " with a thin pool\n" : "\n";
  }
  return out;
}

}  // namespace skep::fakes
