#include "tests/sim/models/host_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace skep::sim {

using namespace agent;

namespace {

constexpr const char* kDropIn = "/etc/systemd/system/docker.service.d/20-skep.conf";
constexpr const char* kDataDirectory = "/opt/mysql/data";
/// The size of a member's tables and logs.
constexpr Bytes kDataSize = mib(300);
constexpr const char* kHooks = "/etc/dhcp/dhclient-enter-hooks.d";
constexpr const char* kInitramfs = "/etc/initramfs-tools/update-initramfs.conf";
constexpr const char* kRestoredFiles[] = {kDropIn,
                                          "/etc/resolv.conf",
                                          "/etc/docker/daemon.json",
                                          "/etc/dhcp/dhclient-enter-hooks.d/skep",
                                          "/etc/NetworkManager/conf.d/90-skep.conf",
                                          "/etc/ufw/user.rules",
                                          kInitramfs};
constexpr const char* kResolvers = "nameserver 192.0.2.53\nsearch example.org\n";

}  // namespace

HostModel::HostModel(const NodeId& node, HostKind kind, SpareDisk spare)
    : node_(node), kind_(kind), spare_(spare) {
  host_.disks.add(kSpareDevice, gib(8), "SK-" + node.value);
  if (spare == SpareDisk::HoldsFileSystem) put_foreign_data();
  host_.units["chrony.service"] = {"loaded", "active", true};
  set_clock_offset(Duration(1));
  // Containers have no initramfs.
  if (kind == HostKind::Vm) host_.files.put(kInitramfs, "update_initramfs=yes\n");
  host_.more_tools = [this](const RunTool& tool) { return run(tool); };
  host_.unit_changed = [this](const ChangeUnit& change) {
    const bool reloads = change.verb == UnitVerb::Reload && change.unit.empty();
    if (reloads) loaded_drop_in_ = host_.files.text(kDropIn).value_or("");
    if (change.unit == "docker.service") docker_is_foreign_ = false;
    if (change.unit == "NetworkManager.service") write_resolvers();
  };
}

void HostModel::install_el(const std::string& id, const std::string& version) {
  os_id_ = id;
  el_release_ = version;
  host_.packages.rpm = true;
  host_.packages.install("util-linux");
  host_.files.remove(kInitramfs);
  host_.units.erase("chrony.service");
  host_.units["chronyd.service"] = {"loaded", "active", true};
}

void HostModel::record_baseline() {
  for (const char* path : kRestoredFiles) baseline_[path].insert(file_state(path));
  docker_is_foreign_ = is_active("docker.service");
}

/// Returns a file's contents or a symlink's target.
std::string HostModel::file_state(const std::string& path) const {
  if (const auto link = host_.files.link_at(path)) return "-> " + *link;
  return host_.files.text(path).value_or("");
}

/// Network services rewrite resolv.conf when they start, unless they are configured not to.
void HostModel::write_resolvers() {
  if (is_active("systemd-resolved.service")) {
    host_.files.put("/run/systemd/resolve/resolv.conf", kResolvers);
    host_.files.put("/run/systemd/resolve/stub-resolv.conf", "nameserver 127.0.0.53\n");
  }
  const bool manager = is_active("NetworkManager.service") && host_.manager_mode != "none";
  const auto hooks = host_.files.list(kHooks);
  const bool dhclient = hooks && std::ranges::find(*hooks, "skep") == hooks->end();
  if (manager || dhclient) host_.files.put("/etc/resolv.conf", kResolvers);
}

void HostModel::put_foreign_data() {
  fakes::FakeContent& content = host_.disks.disks.at(kSpareDevice).content;
  content.signatures = {{.type = "ext4", .label = "backup", .uuid = "7d0c"}};
  content.first_nonzero = 1080;
  protect_disk(kSpareDevice);
}

void HostModel::protect_disk(const std::string& device) {
  protected_[device] = {.writes = host_.disks.disks.at(device).writes, .writes_when_given = {}};
}

void HostModel::empty_disk(const std::string& device) {
  if (protected_.contains(device) && host_.disks.erase_disk(device)) protected_.erase(device);
}

std::optional<agent::Disk> HostModel::offered_disk() const {
  for (const Disk& disk : host_.disks.list().disks) {
    if (disk.device == offered_ && is_eligible(disk)) return disk;
  }
  return std::nullopt;
}

void HostModel::give_disk(const agent::Disk& disk) {
  offered_.clear();
  const auto entry = protected_.find(disk.device);
  if (entry == protected_.end() || entry->second.writes_when_given || disk.serial.empty()) return;
  entry->second.writes_when_given = host_.disks.disks.at(disk.device).writes;
}

std::string HostModel::overwritten_disk() const {
  for (const auto& [device, entry] : protected_) {
    const int writes = entry.writes_when_given.value_or(host_.disks.disks.at(device).writes);
    if (writes > entry.writes) return device;
  }
  return "";
}

void HostModel::power_cut() {
  host_.power_cut();
  loaded_drop_in_ = host_.files.text(kDropIn).value_or("");
  write_resolvers();
}

void HostModel::replace_hardware() {
  const NodeId node = node_;
  const HostKind kind = kind_;
  const SpareDisk spare = spare_;
  const std::string serial = host_.disks.disks.at(kSpareDevice).serial + "-next";
  const std::string release = debian_release;
  std::destroy_at(this);
  std::construct_at(this, node, kind, spare);
  debian_release = release;
  host_.disks.disks.at(kSpareDevice).serial = serial;
  record_baseline();
}

std::string HostModel::describe_leftovers() const {
  for (const auto& [path, texts] : baseline_) {
    if (!texts.contains(file_state(path))) return path + " was not restored";
  }
  if (is_active("skep-backup.service")) return "the backup service is still running";
  if (host_.files.text("/etc/skep/backup.json")) return "the backup settings remain";
  if (host_.firewall.ruleset().find("skep") != std::string::npos) return "firewall rules remain";
  if (!host_.firewall.firewalld.permanent.empty()) return "rules remain in firewalld";
  return "";
}

std::string HostModel::edit_by_hand(Rng& rng) {
  struct Edit {
    const char* path;
    const char* text;
  };
  static constexpr Edit kEdits[] = {{"/etc/resolv.conf", "nameserver 203.0.113.1\n"},
                                    {"/etc/docker/daemon.json", "{}\n"},
                                    {"/etc/hosts", "127.0.0.1 localhost\n"}};
  const Edit& edit = kEdits[rng.below(std::size(kEdits))];
  host_.files.put(edit.path, edit.text);
  // Teardown may legitimately restore the edited version.
  if (baseline_.contains(edit.path)) baseline_[edit.path].insert(edit.text);
  return edit.path;
}

void HostModel::set_clock_offset(Duration offset) {
  const double seconds = static_cast<double>(offset.count()) / 1000;
  host_.tracking = "C0000235,192.0.2.123,3,1700000000.0," + std::to_string(seconds) +
                   ",0,0,0,0,0,0,0,64.0,Normal\n";
}

bool HostModel::is_active(const std::string& unit) const {
  const auto found = host_.units.find(unit);
  return found != host_.units.end() && found->second.active == "active";
}

protocol::HostFacts HostModel::facts() const {
  return {.machine_id = node_.value,
          .os_id = os_id_,
          .os_version = el_release_.value_or(debian_release),
          .kernel = "6.1",
          .virtualization = kind_ == HostKind::Vm ? "kvm" : "systemd-nspawn",
          .cores = 2,
          .memory = gib(4),
          .device_mapper = kind_ == HostKind::Vm};
}

EffectResult HostModel::execute(const Effect& effect) {
  const auto* change = std::get_if<ChangeUnit>(&effect);
  const bool stops = change != nullptr && change->unit == "docker.service" &&
                     (change->verb == UnitVerb::Stop || change->verb == UnitVerb::Restart);
  stopped_foreign_docker_ = stopped_foreign_docker_ || (stops && runs_foreign_docker());
  EffectResult result = host_.execute(effect);
  const auto* read = std::get_if<ReadFile>(&effect);
  if (kind_ == HostKind::Container && read != nullptr && read->path == "/proc/self/mountinfo") {
    // btrfs reports the device name of its last scan, which in a container is the host's name for
    // it.
    std::string& mounts = *std::get<FileContents>(*result).text;
    const std::string ours = "btrfs /dev/vd";
    for (auto at = mounts.find(ours); at != std::string::npos; at = mounts.find(ours, at)) {
      mounts.replace(at, ours.size(), "btrfs /dev/sd");
    }
  }
  const auto* file = std::get_if<ReplaceFile>(&effect);
  if (file != nullptr && file->path == kClaimPath) claim_written(file->text);
  return result;
}

void HostModel::claim_written(const std::string& text) {
  if (spare_ == SpareDisk::UsedOnceClaimed && protected_.empty()) put_foreign_data();
  if (on_claim == nullptr) return;
  const auto claim = decode_claim(text);
  if (claim && on_claim(*this, *claim)) on_claim = nullptr;
}

/// Lists the Docker, database and root volumes.
std::string HostModel::df_output() const {
  const bool has_data = host_.files.text(std::string(kDataDirectory) + "/ibdata1").has_value();
  const auto line = [](Bytes size, Bytes used, const char* percent) {
    const Bytes available = protocol::Volume{size, used}.available();
    return fmt::format("{} {} {} {}\n", size.count, used.count, available.count, percent);
  };
  return "1B-blocks Used Avail Use%\n" + line(gib(4), mib(450), "11%") +
         line(data_volume_size, has_data ? kDataSize : mib(1), "12%") +
         line(gib(8), mib(900), "11%");
}

/// Fails in a container, which lacks the device nodes.
EffectResult HostModel::mount_uuids() const {
  if (kind_ == HostKind::Container) return ToolResult{.status = 1};
  std::string lines;
  for (const std::string target : {"/var/lib/docker", "/opt/mysql"}) {
    const auto* mount = host_.files.mounted_at(target);
    if (mount != nullptr) lines += target + " " + mount->uuid + "\n";
  }
  return ToolResult{.out = lines};
}

std::optional<EffectResult> HostModel::run(const RunTool& tool) {
  const std::string& name = tool.argv[0];
  if (name == "ss") return ToolResult{.out = listeners};
  if (name == "df" && contains(tool.argv, "--output=size,avail")) {
    const std::uint64_t size = data_volume_size.count;
    return ToolResult{.out = "1B-blocks Avail\n" + std::to_string(size) + " " +
                             std::to_string(size - std::min(size, kDataSize.count)) + "\n"};
  }
  if (name == "df") return ToolResult{.out = df_output()};
  if (name == "du" && tool.argv.back() == kDataDirectory) {
    const std::string marked = std::string(kDataDirectory) + "/sst_in_progress";
    const std::string mark = host_.files.text(marked) ? "0\t" + marked + "\n" : "";
    return ToolResult{.out = mark + std::to_string(kDataSize.count) + "\t" + kDataDirectory + "\n"};
  }
  if (name == "findmnt" && tool.argv.back() == "TARGET,UUID") return mount_uuids();
  if (name == "findmnt") {
    const auto* mount = host_.files.mounted_at(tool.argv.back());
    if (mount == nullptr) return ToolResult{.status = 1};
    return ToolResult{.out = mount->type + "\n"};
  }
  if (name == "systemctl" && tool.argv[1] == "show") {
    if (!host_.units.contains("docker.service")) return ToolResult{.out = "NeedDaemonReload=no\n"};
    const bool reload = host_.files.text(kDropIn).value_or("") != loaded_drop_in_;
    return ToolResult{
        .out = fmt::format("ExecStart={{ path=/usr/sbin/dockerd ; argv[]=/usr/sbin/dockerd ; }}\n"
                           "NeedDaemonReload={}\nDropInPaths={}\n",
                           reload ? "yes" : "no", loaded_drop_in_.empty() ? "" : kDropIn)};
  }
  return std::nullopt;
}

std::optional<std::string> HostModel::HostFiles::read(const std::string& path) const {
  return host_.files.text(path);
}

void HostModel::HostFiles::write(const std::string& path, const std::string& text) {
  host_.files.put(path, text);
}

void HostModel::HostFiles::remove(const std::string& path) {
  host_.files.remove(path);
}

std::optional<std::vector<std::string>> HostModel::HostFiles::list(
    const std::string& directory) const {
  return host_.files.list(directory);
}

}  // namespace skep::sim
