#include "agent/runtime/executor/signatures.h"

#include <blkid.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <memory>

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

}  // namespace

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

}  // namespace skep::agent::executor
