#include "protocol/mariadb/server_sizes.h"

#include <algorithm>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::protocol {
namespace {

// The buffer pool gets half of the memory. The rest is for connections, Docker, Consul, and the
// page cache during a state transfer.
constexpr std::uint64_t kBufferPoolDivisor = 2;
// Machines that are containers share their host's memory and are meant for evaluation.
constexpr std::uint64_t kBufferPoolDivisorInContainer = 16;
// Enough for an idle member, which then uses 130 MB in total (galera.md 10.3).
constexpr Bytes kMinBufferPool = mib(64);
constexpr Bytes kMaxBufferPool = gib(256);
// Galera's default. galera.cache is allocated in full at the first start.
constexpr Bytes kMinGcache = mib(128);
constexpr Bytes kMaxGcache = gib(8);
constexpr std::uint64_t kGcacheDivisor = 20;
// MariaDB's default. The redo log is also allocated in full.
constexpr Bytes kMinRedoLog = mib(96);
constexpr Bytes kMaxRedoLog = gib(4);

std::uint64_t to_mib(Bytes bytes) {
  return bytes.count >> 20U;
}

std::optional<Bytes> find_size(const std::vector<std::string>& lines, std::string_view name) {
  const auto size = parse_option_size(option_value(lines, name).value_or(""));
  return size ? std::optional(Bytes{*size}) : std::nullopt;
}

}  // namespace

Bytes buffer_pool_size(const NodeSpec& spec, const HostFacts& host) {
  if (const auto size = find_size(spec.galera.settings, "innodb_buffer_pool_size")) return *size;
  if (spec.galera.buffer_pool.count > 0) return spec.galera.buffer_pool;
  const bool container = host.virtualization == "systemd-nspawn";
  const std::uint64_t divisor = container ? kBufferPoolDivisorInContainer : kBufferPoolDivisor;
  return std::clamp(mib(to_mib(host.memory) / divisor / 16 * 16), kMinBufferPool,
                    container ? mib(256) : kMaxBufferPool);
}

/// A quarter of the buffer pool keeps checkpoints rare and recovery short. The log gets at most a
/// tenth of a volume whose size is known.
Bytes default_redo_log_size(const NodeSpec& spec, const HostFacts& host) {
  std::uint64_t size = to_mib(buffer_pool_size(spec, host)) / 4;
  if (spec.disk.mysql.count > 0) size = std::min(size, to_mib(spec.disk.mysql) / 10);
  return std::clamp(mib(size), kMinRedoLog, kMaxRedoLog);
}

Bytes redo_log_size(const NodeSpec& spec, const HostFacts& host) {
  return find_size(spec.galera.settings, "innodb_log_file_size")
      .value_or(default_redo_log_size(spec, host));
}

Bytes gcache_size(const NodeSpec& spec) {
  const std::string options = option_value(spec.galera.settings, kProviderOptions).value_or("");
  if (const auto size = find_size(split(options, ';'), "gcache.size")) return *size;
  if (spec.galera.gcache.count > 0) return spec.galera.gcache;
  return std::clamp(mib(to_mib(spec.disk.mysql) / kGcacheDivisor), kMinGcache, kMaxGcache);
}

}  // namespace skep::protocol
