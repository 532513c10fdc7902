#include "agent/runtime/executor/disks.h"

#include <blkid.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <map>
#include <memory>
#include <vector>

#include "agent/effects/signature.h"
#include "agent/runtime/executor/block_device.h"
#include "agent/runtime/executor/mounted.h"
#include "common/descriptor.h"
#include "common/files.h"
#include "common/result.h"
#include "common/units.h"

namespace skep::agent::executor {
namespace {

/// A normal disk has one or two signatures.
constexpr std::size_t kMaxSignatures = 16;

struct ProbeFree {
  void operator()(blkid_struct_probe* probe) const { blkid_free_probe(probe); }
};
using Probe = std::unique_ptr<blkid_struct_probe, ProbeFree>;

std::string value(blkid_probe probe, const char* name) {
  const char* data = nullptr;
  return blkid_probe_lookup_value(probe, name, &data, nullptr) == 0 ? data : "";
}

/// mkfs.xfs writes the superblock first and clears sb_inprogress last. libblkid ignores that flag,
/// but the kernel refuses to mount the file system while it is set.
bool is_unfinished_xfs(int descriptor) {
  constexpr off_t kInProgressOffset = 126;
  char in_progress = 0;
  return ::pread(descriptor, &in_progress, 1, kInProgressOffset) == 1 && in_progress != 0;
}

Signature current_signature(blkid_probe probe) {
  const std::string table = value(probe, "PTTYPE");
  if (!table.empty())
    return {.type = table, .uuid = value(probe, "PTUUID"), .partition_table = true};
  const std::string type = value(probe, "TYPE");
  return {.type = type,
          .label = value(probe, "LABEL"),
          .uuid = value(probe, "UUID"),
          .unfinished = type == "xfs" && is_unfinished_xfs(blkid_probe_get_fd(probe)),
          .bad_checksum = !value(probe, "SBBADCSUM").empty()};
}

/// Returns all signatures on the open device, including those with a bad checksum. Does not write.
/// Fails with Code::Unavailable if the device cannot be read.
Result<std::vector<Signature>> read_signatures(int descriptor) {
  const Probe probe(blkid_new_probe());
  if (probe == nullptr || blkid_probe_set_device(probe.get(), descriptor, 0, 0) != 0) {
    return Error{Code::Unavailable, std::string("scan for signatures: ") + std::strerror(errno)};
  }
  blkid_probe_enable_superblocks(probe.get(), 1);
  blkid_probe_set_superblocks_flags(probe.get(), BLKID_SUBLKS_LABEL | BLKID_SUBLKS_UUID |
                                                     BLKID_SUBLKS_TYPE | BLKID_SUBLKS_USAGE |
                                                     BLKID_SUBLKS_BADCSUM);
  blkid_probe_enable_partitions(probe.get(), 1);
  std::vector<Signature> found;
  while (found.size() < kMaxSignatures) {
    const int more = blkid_do_probe(probe.get());
    if (more == 1) return found;
    if (more != 0) return Error{Code::Unavailable, "scan for signatures: the disk cannot be read"};
    found.push_back(current_signature(probe.get()));
  }
  return found;
}

/// A disk counts as empty only if both ends and these samples are all zero.
constexpr Bytes kScanEdgeSize = mib(16);
constexpr Bytes kScanSampleSize = kib(64);
constexpr std::uint64_t kScanSamples = 1'024;
constexpr std::size_t kScanSectorSize = 512;
/// LVM zeroes the start of a new volume, so this part of a random device may also have zeros.
constexpr Bytes kZeroedHead = mib(1);

struct DeviceUsage {
  MountedDevices mounted;
  std::vector<std::string> swaps;
};

Result<DeviceUsage> read_device_usage() {
  ASSIGN_OR_RETURN(auto mounts, read_file("/proc/self/mountinfo"));
  ASSIGN_OR_RETURN(auto swaps, read_file("/proc/swaps"));
  return DeviceUsage{parse_mounted_devices(mounts.value_or("")), parse_swaps(swaps.value_or(""))};
}

bool refers_to_device(const std::vector<std::string>& paths, dev_t number) {
  return std::any_of(paths.begin(), paths.end(), [number](const std::string& path) {
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 && S_ISBLK(info.st_mode) && info.st_rdev == number;
  });
}

bool is_mounted_or_swap(const BlockDevice& node, const DeviceUsage& usage) {
  if (usage.mounted.numbers.contains(node.major_minor())) return true;
  if (refers_to_device(usage.mounted.sources, node.number)) return true;
  // In a container, the paths in /proc/swaps are those of the host.
  return !node.is_bind_mounted() && refers_to_device(usage.swaps, node.number);
}

/// The kernel refuses an exclusive open of a device that is mounted, used for swap or has holders.
bool is_held_by_kernel(const std::string& device) {
  const Descriptor opened(::open(device.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC));
  return !opened.is_open() && errno == EBUSY;
}

/// Reports a read error as a signature. An unreadable disk then never counts as empty, and does not
/// keep the other disks from being listed.
std::vector<Signature> device_signatures(const std::string& device) {
  const Descriptor opened(::open(device.c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.is_open())
    return {Signature{.probe_error = std::string("cannot be opened: ") + std::strerror(errno)}};
  auto signatures = read_signatures(opened.get());
  if (!signatures) return {Signature{.probe_error = signatures.error().message}};
  return std::move(*signatures);
}

using DevicePaths = std::map<dev_t, std::vector<std::string>>;

/// Collects the nodes of block devices and the links to them. Besides /dev/disk, the udev rules of
/// cloud images use paths such as /dev/sdf and /dev/oracleoci/oraclevdb.
void find_device_paths(const std::string& directory, DevicePaths& paths) {
  const auto names = list_directory(directory);
  if (!names || !*names) return;
  for (const std::string& name : **names) {
    const std::string path = directory + "/" + name;
    struct stat info {};
    if (::lstat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode)) {
      // Any user can create links in directories such as /dev/shm.
      if ((info.st_mode & S_IWOTH) == 0) find_device_paths(path, paths);
    } else if (::stat(path.c_str(), &info) == 0 && S_ISBLK(info.st_mode)) {
      paths[info.st_rdev].push_back(path);
    }
  }
}

Disk inspect_device(const BlockDevice& node, const DeviceUsage& usage) {
  Disk disk;
  disk.device = node.path;
  disk.serial = serial_number(node);
  disk.bus = bus_address(node);
  disk.size = device_size(node);
  disk.sector = sector_size(node);
  disk.read_only = sysfs_attribute(node, "ro") == "1";
  disk.partitions = list_partitions(node);
  disk.in_use = is_mounted_or_swap(node, usage) || !list_holders(node).empty() ||
                is_held_by_kernel(node.path);
  for (const auto& partition : disk.partitions) {
    const auto part = find_block_device(partition);
    disk.in_use = disk.in_use || (part && is_mounted_or_swap(*part, usage));
  }
  disk.signatures = device_signatures(node.path);
  return disk;
}

bool is_zero(std::string_view bytes) {
  // All bytes are zero if the first is zero and each equals its predecessor.
  return bytes.front() == '\0' &&
         std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0;
}

/// Pearson's chi-squared test of the byte values. A random sector scores 255, with a standard
/// deviation of 23. Text scores thousands, and 40 equal bytes are enough to exceed the limit.
bool is_random(std::string_view sector) {
  constexpr int kExpected = kScanSectorSize / 256;
  constexpr int kMaxScore = 640;
  std::array<int, 256> counts{};
  for (const char byte : sector) ++counts[static_cast<unsigned char>(byte)];
  int squares = 0;
  for (const int count : counts) squares += (count - kExpected) * (count - kExpected);
  return squares / kExpected <= kMaxScore;
}

/// Updates `probed` with the bytes that were read at `offset`.
void classify_bytes(std::string_view bytes, std::uint64_t offset, DiskProbeResult& probed) {
  if (!probed.first_nonzero && !is_zero(bytes))
    probed.first_nonzero = offset + bytes.find_first_not_of('\0');
  for (std::size_t at = 0; probed.random && at + kScanSectorSize <= bytes.size();
       at += kScanSectorSize) {
    const std::string_view sector = bytes.substr(at, kScanSectorSize);
    probed.random = is_zero(sector) ? offset + at < kZeroedHead.count : is_random(sector);
  }
}

struct ByteRange {
  std::uint64_t offset;
  std::uint64_t length;
};

/// The end of the disk comes second, because backup partition tables are stored there.
std::vector<ByteRange> ranges_to_scan(std::uint64_t size) {
  const std::uint64_t end = std::min(size, kScanEdgeSize.count);
  std::vector<ByteRange> ranges{{0, end}, {size - end, end}};
  if (size <= 2 * kScanEdgeSize.count) return ranges;
  const std::uint64_t length = std::min(size, kScanSampleSize.count);
  const std::uint64_t step = (size - length) / kScanSamples;
  for (std::uint64_t i = 0; i < kScanSamples; ++i) ranges.push_back({i * step, length});
  return ranges;
}

}  // namespace

Result<DiskListing> list_disks() {
  ASSIGN_OR_RETURN(auto names, list_directory("/dev"));
  ASSIGN_OR_RETURN(auto usage, read_device_usage());
  DiskListing result;
  DevicePaths paths;
  find_device_paths("/dev", paths);
  for (const auto& name : names.value_or(std::vector<std::string>{})) {
    if (is_ignored_device(name)) continue;
    struct stat info {};
    const std::string path = "/dev/" + name;
    // Skip symbolic links: their targets are listed under their own names.
    if (::lstat(path.c_str(), &info) != 0 || !S_ISBLK(info.st_mode)) continue;
    const auto node = find_block_device(path);
    if (!node || !node->is_whole_disk() || device_size(*node).count == 0) continue;
    Disk& disk = result.disks.emplace_back(inspect_device(*node, usage));
    disk.aliases = paths[node->number];
    std::erase(disk.aliases, path);
  }
  return result;
}

Result<Disk> inspect_disk(const std::string& device) {
  const auto node = find_block_device(device);
  if (!node) return Error{Code::NotFound, device + ": no such disk"};
  ASSIGN_OR_RETURN(auto usage, read_device_usage());
  return inspect_device(*node, usage);
}

Result<DiskProbeResult> scan_disk(int descriptor, Disk disk) {
  DiskProbeResult probed{.disk = std::move(disk)};
  probed.random = probed.disk.signatures.empty();
  std::string buffer(kScanSampleSize.count, '\0');
  for (auto [offset, length] : ranges_to_scan(probed.disk.size.count)) {
    while (length > 0 && (probed.random || !probed.first_nonzero)) {
      const auto to_read = std::min<std::uint64_t>(buffer.size(), length);
      const ssize_t count = ::pread(descriptor, buffer.data(), to_read, static_cast<off_t>(offset));
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) {
        return Error{Code::Unavailable,
                     probed.disk.device + ": read at " + std::to_string(offset) + ": " +
                         (count < 0 ? std::strerror(errno) : "unexpected end of disk")};
      }
      const std::string_view bytes(buffer.data(), static_cast<std::size_t>(count));
      classify_bytes(bytes, offset, probed);
      offset += bytes.size();
      length -= bytes.size();
    }
  }
  return probed;
}

Result<DiskProbeResult> probe_disk(const std::string& device) {
  ASSIGN_OR_RETURN(auto disk, inspect_disk(device));
  const Descriptor opened(::open(device.c_str(), O_RDONLY | O_CLOEXEC));
  if (!opened.is_open()) return Error{Code::Unavailable, device + ": " + std::strerror(errno)};
  // Drop cached pages, so that data written with direct I/O is visible.
  ::posix_fadvise(opened.get(), 0, 0, POSIX_FADV_DONTNEED);
  // Read-ahead would read a third of a small disk: 7 s instead of 0.3 s for 8 GiB.
  ::posix_fadvise(opened.get(), 0, 0, POSIX_FADV_RANDOM);
  auto probed = scan_disk(opened.get(), std::move(disk));
  ::posix_fadvise(opened.get(), 0, 0, POSIX_FADV_DONTNEED);
  return probed;
}

}  // namespace skep::agent::executor
