#include "coordinator/ssh/bundle.h"

#include <fcntl.h>
#include <unistd.h>

#include <charconv>

#include "common/descriptor.h"
#include "common/reason.h"

namespace skep::coordinator::install {
namespace {

constexpr std::size_t kBlockSize = 512;
constexpr std::size_t kMaxBuildIdSize = 256;
// A bundle has about 60 files.
constexpr int kMaxEntries = 10'000;

std::string field(const std::string& header, std::size_t at, std::size_t size) {
  const std::string text = header.substr(at, size);
  return text.substr(0, text.find('\0'));
}

}  // namespace

Result<std::string> find_build_id(const ReadAt& read) {
  std::uint64_t offset = 0;
  for (int i = 0; i < kMaxEntries; ++i) {
    const std::string header = read(offset, kBlockSize);
    if (header.size() != kBlockSize || header[0] == '\0') break;
    if (header.compare(257, 5, "ustar") != 0) break;
    const std::string digits = field(header, 124, 12);
    std::uint64_t size = 0;
    const auto end = std::from_chars(digits.data(), digits.data() + digits.size(), size, 8);
    if (end.ec != std::errc{}) break;
    const std::string name = field(header, 0, 100);
    if (name == "build-id" || name == "./build-id") {
      if (size == 0 || size > kMaxBuildIdSize) break;
      const std::string id = read(offset + kBlockSize, static_cast<std::size_t>(size));
      return id.substr(0, id.find('\n'));
    }
    offset += kBlockSize + (size + kBlockSize - 1) / kBlockSize * kBlockSize;
  }
  return Error{Code::Corrupt, "not an agent bundle (no build-id found); run packaging/bundle"};
}

Result<std::string> read_build_id(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) {
    return Error{Code::Refused, path + " is missing; run packaging/bundle",
                 Reason::AgentBundleMissing};
  }
  auto id = find_build_id([&file](std::uint64_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    const ssize_t bytes_read = ::pread(file.get(), bytes.data(), size, static_cast<off_t>(offset));
    bytes.resize(bytes_read > 0 ? static_cast<std::size_t>(bytes_read) : 0);
    return bytes;
  });
  if (!id) return std::move(id).error().within(path);
  return id;
}

}  // namespace skep::coordinator::install
