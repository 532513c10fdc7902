#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/descriptor.h"
#include "common/sha256.h"
#include "common/sha256_hasher.h"

namespace skep {

Result<std::string> sha256_of_file(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  Sha256 hash;
  std::array<char, 65536> buffer{};
  while (file.is_open()) {
    const ssize_t size = ::read(file.get(), buffer.data(), buffer.size());
    if (size < 0) break;
    if (size == 0) return hash.finish();
    hash.add({buffer.data(), static_cast<std::size_t>(size)});
  }
  return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
}

}  // namespace skep
