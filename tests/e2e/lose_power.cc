// Builds a disk image as it could be after a power cut, from a QEMU blklogwrites log.
//
//   lose_power LOG DISK ENTRIES SEED
//
// Replays at most ENTRIES entries onto a new image DISK. Writes before the last flush always
// survive. After it, each physical sector survives at random, so writes are lost, torn and
// reordered. Prints "N writes, M of them after the last flush".

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <random>
#include <string>
#include <vector>

namespace {

// The format is described in Linux's Documentation/admin-guide/device-mapper/log-writes.rst.
constexpr std::uint64_t kMagic = 0x6a736677736872ULL;
constexpr std::uint64_t kFlush = 1;
constexpr std::uint64_t kForceUnitAccess = 2;  // The write is durable once acknowledged.
constexpr std::uint64_t kDiscard = 4;
constexpr std::uint64_t kSector = 512;
// A 4 KiB sector is written atomically. Btrfs relies on that when it overwrites its superblock.
constexpr std::uint64_t kSectorsPerPhysical = 8;

struct Header {
  std::uint64_t magic;
  std::uint64_t version;
  std::uint64_t entries;
  std::uint32_t sector_size;
};

struct Entry {
  std::uint64_t sector;
  std::uint64_t sectors;
  std::uint64_t flags;
  std::uint64_t data_length;
};

[[noreturn]] void fail(const std::string& message) {
  std::fprintf(stderr, "lose_power: %s\n", message.c_str());
  std::exit(1);
}

template <typename T>
T read_at(int log, std::uint64_t sector) {
  T value{};
  if (pread(log, &value, sizeof value, static_cast<off_t>(sector * kSector)) != sizeof value) {
    fail("the log is truncated");
  }
  return value;
}

struct LocatedEntry {
  Entry entry;
  std::uint64_t data;  // The log sector where the entry's data starts.
};

std::vector<LocatedEntry> read_entries(int log, std::uint64_t limit) {
  const Header header = read_at<Header>(log, 0);
  if (header.magic != kMagic || header.version != 1 || header.sector_size != kSector) {
    fail("not a blklogwrites log with 512-byte sectors");
  }
  std::vector<LocatedEntry> entries;
  std::uint64_t at = 1;
  while (entries.size() < std::min(limit, header.entries)) {
    const Entry entry = read_at<Entry>(log, at++);
    entries.push_back({entry, at});
    if ((entry.flags & kDiscard) == 0) at += entry.sectors;
  }
  return entries;
}

class Disk {
 public:
  Disk(int log, const char* path)
      : log_(log), disk_(open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)) {
    if (disk_ < 0) fail(std::string(path) + ": " + std::strerror(errno));
  }

  void write(const LocatedEntry& located, std::uint64_t from, std::uint64_t count) {
    bytes_.assign(count * kSector, 0);
    const bool has_data = (located.entry.flags & kDiscard) == 0;
    const auto source = static_cast<off_t>((located.data + from) * kSector);
    if (has_data && pread(log_, bytes_.data(), bytes_.size(), source) < 0)
      fail("cannot read the log");
    const auto target = static_cast<off_t>((located.entry.sector + from) * kSector);
    if (pwrite(disk_, bytes_.data(), bytes_.size(), target) !=
        static_cast<ssize_t>(bytes_.size())) {
      fail(std::string("cannot write: ") + std::strerror(errno));
    }
  }

 private:
  int log_;
  int disk_;
  std::vector<char> bytes_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 5) fail("expected the arguments LOG DISK ENTRIES SEED");
  const int log = open(argv[1], O_RDONLY | O_CLOEXEC);
  if (log < 0) fail(std::string(argv[1]) + ": " + std::strerror(errno));
  const auto entries = read_entries(log, std::strtoull(argv[3], nullptr, 10));
  std::size_t flushed = entries.size();
  while (flushed > 0 && (entries[flushed - 1].entry.flags & kFlush) == 0) --flushed;

  Disk disk(log, argv[2]);
  std::mt19937_64 random(std::strtoull(argv[4], nullptr, 10));
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Entry& entry = entries[i].entry;
    if (i < flushed || (entry.flags & kForceUnitAccess) != 0) {
      disk.write(entries[i], 0, entry.sectors);
      continue;
    }
    bool survives = false;
    for (std::uint64_t at = 0; at < entry.sectors; ++at) {
      if (at == 0 || (entry.sector + at) % kSectorsPerPhysical == 0) survives = random() % 2 == 0;
      if (survives) disk.write(entries[i], at, 1);
    }
  }
  std::printf("%zu writes, %zu of them after the last flush\n", entries.size(),
              entries.size() - flushed);
}
