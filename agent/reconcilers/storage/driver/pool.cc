#include "agent/reconcilers/storage/driver/pool.h"

#include <algorithm>

#include "common/reasons/storage.h"

namespace skep::agent::driver {
namespace {

constexpr const char* kPool = "pool";
constexpr const char* kMetadata = "pool_metadata";

std::string qualified(const char* volume) {
  return std::string(kVolumeGroup) + "/" + volume;
}

RunTool activate_pool() {
  return {.argv = {"lvchange", "--activate", "y", qualified(kPool)}};
}

Change run_lvm(const Facts& facts, std::string description, std::vector<std::string> argv) {
  const std::string ssh = "skep ssh " + facts.claim.node.value + " -- ";
  return {.description = std::move(description),
          .effect = RunTool{.argv = std::move(argv)},
          .restores_service = true,
          .failure_reason = Reason::ThinPoolFailed,
          .failure_explanation = {
              .cause = "Docker's devicemapper driver needs an empty thin pool to start with.",
              .evidence = {format_bytes(facts.unallocated) + " of the volume group is unallocated"},
              .fix = {"See what uses the disk: " + ssh + "lsblk",
                      "If devices named docker-* are left on the pool: " + ssh + "reboot"}}};
}

/// The space may still hold the signatures of an earlier pool's file systems.
Change create_volume(const Facts& facts, const char* name, Bytes size) {
  return run_lvm(facts, std::string("create volume ") + name,
                 {"lvcreate", "--yes", "--wipesignatures", "y", "--name", name, "--size",
                  std::to_string(size.count / mib(1).count) + "m", kVolumeGroup});
}

/// A single lvcreate could do this, but a power cut would leave volumes with generated names.
Change create_pool(const Facts& facts, const protocol::DiskSpec& spec) {
  Bytes size = facts.unallocated;
  if (spec.docker.count != 0 && spec.mysql.count != 0)
    size = std::min(size, thin_pool::pool_share(spec.docker));
  // A chunk takes about 64 bytes of metadata, so 1 % still suffices after the disk has grown.
  if (!facts.volumes.contains(kMetadata))
    return create_volume(facts, kMetadata, std::clamp(Bytes{size.count / 100}, mib(16), gib(4)));
  if (!facts.volumes.contains(kPool)) return create_volume(facts, kPool, size);
  Change convert = run_lvm(
      facts, "create the thin pool",
      {"lvconvert", "--yes", "--type", "thin-pool", "--chunksize",
       std::to_string(thin_pool::kChunkSize.count / kib(1).count) + "k", "--zero", "n",
       "--poolmetadataspare", "n", "--poolmetadata", qualified(kMetadata), qualified(kPool)});
  convert.followed_by = {activate_pool()};
  return convert;
}

Explanation explain_lost_pool(const NodeId& node) {
  return {.cause = "The pool holds Docker's images and containers. MariaDB's data is not in it.",
          .evidence = {std::string(thin_pool::kDevice) + " is not a working thin pool"},
          .fix = {"Check the kernel log: skep ssh " + node.value + " -- dmesg",
                  "If other members are serving: skep replace " + node.value,
                  "Or start every node with an empty pool, and keep the rows: skep rebuild"}};
}

}  // namespace

Result<Decision> ensure_pool(const Facts& facts, const protocol::DiskSpec& spec) {
  const bool exists = facts.volumes.contains(kPool) && facts.volumes.at(kPool) == "thin-pool";
  // Without Docker's metadata, nothing can tell what the devices in the pool are.
  if (!facts.has_base_device && !facts.has_images) {
    if (!exists) return create_pool(facts, spec);
    if (facts.pool && facts.pool->is_unused()) return Satisfied{};
    return run_lvm(facts, "remove the thin pool, which Docker no longer refers to",
                   {"lvremove", "--yes", qualified(kPool)});
  }
  if (facts.pool) return Satisfied{};
  const Explanation explanation = explain_lost_pool(facts.claim.node);
  if (!exists) return refusal(Reason::ThinPoolLost, "the thin pool is gone", explanation);
  return Change{.description = "activate the thin pool",
                .effect = activate_pool(),
                .restores_service = true,
                .failure_reason = Reason::ThinPoolLost,
                .failure_explanation = explanation};
}

}  // namespace skep::agent::driver
