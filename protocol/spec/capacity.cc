#include "protocol/spec/capacity.h"

#include <algorithm>

#include "common/reasons/commands.h"
#include "common/reasons/policy.h"
#include "protocol/mariadb/server_sizes.h"

namespace skep::protocol {
namespace {

/// What the system, Docker, Consul, HAProxy and an idle MariaDB use beside the buffer pool.
constexpr Bytes kMinOtherMemory = mib(384);
/// The same with some connections and a state transfer.
constexpr Bytes kRecommendedOtherMemory = mib(640);
/// The unpacked images.
constexpr Bytes kImageSpace = mib(640);
/// MariaDB's system tables, undo logs and temporary files.
constexpr Bytes kEmptyDatabaseSpace = mib(128);
/// Partition alignment and LVM's metadata.
constexpr Bytes kLvmOverhead = mib(8);
/// A thin pool also holds a base file system, and cannot share its free space with Docker's logs.
constexpr Bytes kMinDeviceMapperSpace = gib(2);

constexpr Bytes kAmpleDockerSpace = gib(30);

CheckResult too_small(const std::string& what, Bytes has, Bytes needs, Explanation explanation) {
  return CheckResult::fail(
      Check::Disks, Reason::DiskTooSmall,
      what + " has " + format_bytes(has) + ", but needs more than " + format_bytes(needs),
      std::move(explanation));
}

}  // namespace

VolumeSizes divide_disk(const DiskSpec& disk, Bytes usable) {
  const auto rest = [&](Bytes taken) { return usable.count - std::min(usable, taken).count; };
  VolumeSizes sizes{disk.docker, disk.mysql};
  if (disk.docker.count == 0) {
    sizes.docker.count =
        disk.mysql.count == 0 ? usable.count / 100 * disk.docker_percent : rest(disk.mysql);
  }
  if (disk.mysql.count == 0) sizes.mysql.count = rest(sizes.docker);
  return sizes;
}

CheckResult check_memory(const NodeSpec& spec, const HostFacts& host) {
  const Bytes pool = spec.is_arbitrator() ? Bytes{} : buffer_pool_size(spec, host);
  std::string summary = format_bytes(host.memory);
  if (pool.count > 0) summary += ", with a buffer pool of " + format_bytes(pool);
  if (host.memory.count >= pool.count + kRecommendedOtherMemory.count)
    return CheckResult::pass(Check::Memory, summary);
  const bool fits = host.memory.count >= pool.count + kMinOtherMemory.count;
  return {Check::Memory,
          fits ? CheckStatus::Warn : CheckStatus::Fail,
          (fits ? "barely enough: " : "not enough: ") + summary,
          Reason::MemoryTooSmall,
          {.cause = "The system, Docker, Consul and connections need " +
                    format_bytes(kRecommendedOtherMemory) +
                    " beside the buffer pool. The kernel kills processes when memory runs out.",
           .fix = {"Use a machine with more memory, or set a smaller galera.buffer_pool."}}};
}

CheckResult check_disk_size(const NodeSpec& spec, const HostFacts& host, Bytes size,
                            Layout layout) {
  const Bytes redo_log = redo_log_size(spec, host);
  const Bytes gcache = gcache_size(spec);
  const Bytes database{
      spec.is_arbitrator() ? 0 : redo_log.count + gcache.count + kEmptyDatabaseSpace.count};
  Explanation contents{
      .cause = "MariaDB allocates its redo log and gcache in full at the first start.",
      .evidence = {"redo log " + format_bytes(redo_log) + ", gcache " + format_bytes(gcache) +
                   ", system tables " + format_bytes(kEmptyDatabaseSpace)},
      .fix = {"Use a larger disk, or lower galera.gcache or innodb_log_file_size."}};
  if (layout == Layout::Plain) {
    const Bytes needed{database.count + kImageSpace.count};
    contents.evidence.push_back("images " + format_bytes(kImageSpace));
    if (size < needed) return too_small("the data disk", size, needed, contents);
    return CheckResult::pass(Check::Disks, format_bytes(size) + ", one file system");
  }

  const std::string resize = "Use a larger disk, or change disks.docker and disks.mysql.";
  const Bytes fixed{spec.disk.docker.count + spec.disk.mysql.count + kLvmOverhead.count};
  if (size < fixed) {
    return too_small("the data disk", size, fixed,
                     {.cause = "The volumes in skep.yaml do not fit.", .fix = {resize}});
  }
  const VolumeSizes volumes = divide_disk(spec.disk, {size.count - kLvmOverhead.count});
  const bool thin = spec.disk.storage_driver == StorageDriver::DeviceMapper;
  if (const Bytes needed = thin ? kMinDeviceMapperSpace : kImageSpace; volumes.docker < needed) {
    return too_small("Docker's share of the disk", volumes.docker, needed,
                     {.cause = "The images do not fit.", .fix = {resize}});
  }
  contents.fix = {resize, "Or lower galera.gcache or innodb_log_file_size."};
  if (volumes.mysql < database)
    return too_small("the mysql volume", volumes.mysql, database, contents);
  const std::string summary =
      format_bytes(size) + ", LVM with " + format_bytes(volumes.mysql) + " for MariaDB";
  const bool is_default = spec.disk.docker.count == 0 && spec.disk.mysql.count == 0 &&
                          spec.disk.docker_percent == DiskSpec{}.docker_percent;
  if (!is_default || volumes.docker <= kAmpleDockerSpace)
    return CheckResult::pass(Check::Disks, summary);
  return CheckResult::warn(
      Check::Disks, Reason::DockerVolumeWasteful,
      summary + ", and " + format_bytes(volumes.docker) + " for Docker",
      {.cause = "Skep's containers need about 2 GiB, and a volume cannot shrink later.",
       .fix = {"Before the first `skep up`, set `disks: {docker: 10GiB}` in skep.yaml."}});
}

}  // namespace skep::protocol
