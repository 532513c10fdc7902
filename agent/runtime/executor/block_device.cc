#include "agent/runtime/executor/block_device.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdlib>

#include "common/files.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

/// Devices pad their attributes with whitespace or NUL bytes.
constexpr std::string_view kSysfsPadding{" \t\r\n\0", 5};

std::string real_path(const std::string& path) {
  char out[PATH_MAX];
  return ::realpath(path.c_str(), out) == nullptr ? "" : out;
}

std::string base_name(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

std::vector<std::string> directory_entries(const std::string& directory) {
  auto names = list_directory(directory);
  if (!names || !*names) return {};
  return std::move(**names);
}

bool path_exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

/// Returns the entries of a /dev/disk directory (links or device nodes) that refer to the device.
std::vector<std::string> aliases(const BlockDevice& device, const std::string& directory) {
  std::vector<std::string> out;
  for (const auto& name : directory_entries(directory)) {
    struct stat info {};
    if (::stat((directory + "/" + name).c_str(), &info) == 0 && S_ISBLK(info.st_mode) &&
        info.st_rdev == device.number) {
      out.push_back(name);
    }
  }
  return out;
}

/// Reads SCSI VPD page 0x80, which has a four-byte header followed by the serial number.
std::string scsi_serial(const BlockDevice& device) {
  constexpr std::size_t kHeader = 4;
  auto page = read_file(device.sysfs + "/device/vpd_pg80");
  if (!page || !*page || (*page)->size() <= kHeader) return "";
  return trim(std::string_view(**page).substr(kHeader), kSysfsPadding);
}

std::vector<std::string> partition_names(const BlockDevice& device) {
  std::vector<std::string> out;
  for (const auto& name : directory_entries(device.sysfs)) {
    if (path_exists(device.sysfs + "/" + name + "/partition")) out.push_back(name);
  }
  return out;
}

std::uint64_t numeric_attribute(const BlockDevice& device, const std::string& name) {
  const std::string text = sysfs_attribute(device, name);
  return parse_leading_integer<std::uint64_t>(text).value_or(0);
}

}  // namespace

std::string BlockDevice::major_minor() const {
  return std::to_string(major(number)) + ":" + std::to_string(minor(number));
}

// sysfs writes a slash within a name as "!" ("cciss!c0d0").
bool BlockDevice::is_bind_mounted() const {
  std::string plain = name;
  std::replace(plain.begin(), plain.end(), '!', '/');
  return !path.ends_with("/" + plain);
}

bool BlockDevice::is_whole_disk() const {
  return !path_exists(sysfs + "/partition");
}

std::optional<BlockDevice> find_block_device(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0 || !S_ISBLK(info.st_mode)) return std::nullopt;
  BlockDevice device{path, info.st_rdev, "", ""};
  device.sysfs = real_path("/sys/dev/block/" + device.major_minor());
  if (device.sysfs.empty()) return std::nullopt;
  device.name = base_name(device.sysfs);
  return device;
}

std::string sysfs_attribute(const BlockDevice& device, const std::string& name) {
  auto text = read_file(device.sysfs + "/" + name);
  return text && *text ? trim(**text, kSysfsPadding) : "";
}

Bytes device_size(const BlockDevice& device) {
  constexpr std::uint64_t kSysfsSectorSize = 512;  // Independent of the disk's sector size.
  return {numeric_attribute(device, "size") * kSysfsSectorSize};
}

Bytes sector_size(const BlockDevice& device) {
  const std::uint64_t reported = numeric_attribute(device, "queue/logical_block_size");
  return reported == 0 ? Bytes{512} : Bytes{reported};
}

std::string serial_number(const BlockDevice& device) {
  constexpr std::string_view kVirtio = "virtio-";
  if (!device.is_bind_mounted()) {
    for (const char* file : {"serial", "device/serial"}) {
      std::string serial = sysfs_attribute(device, file);
      if (!serial.empty()) return serial;
    }
    std::string scsi = scsi_serial(device);
    if (!scsi.empty()) return scsi;
  }
  const auto names = aliases(device, "/dev/disk/by-id");
  for (const auto& name : names) {
    if (name.starts_with(kVirtio)) return name.substr(kVirtio.size());
  }
  return names.empty() ? "" : names.front();
}

std::string bus_address(const BlockDevice& device) {
  // The number of the loop device can change when the container restarts.
  if (device.is_bind_mounted()) return "node " + base_name(device.path);
  const auto names = aliases(device, "/dev/disk/by-path");
  if (!names.empty()) return names.front();
  constexpr std::string_view kRoot = "/sys/devices/";
  return device.sysfs.starts_with(kRoot) ? device.sysfs.substr(kRoot.size()) : device.sysfs;
}

std::vector<std::string> list_partitions(const BlockDevice& device) {
  std::vector<std::string> out;
  for (const auto& name : partition_names(device)) out.push_back("/dev/" + name);
  return out;
}

std::vector<std::string> list_holders(const BlockDevice& device) {
  if (device.is_bind_mounted()) return {};
  std::vector<std::string> out = directory_entries(device.sysfs + "/holders");
  for (const auto& name : partition_names(device)) {
    for (auto& holder : directory_entries(device.sysfs + "/" + name + "/holders")) {
      out.push_back(std::move(holder));
    }
  }
  return out;
}

}  // namespace skep::agent::executor
