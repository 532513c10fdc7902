#include "coordinator/import/dump/dump_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/descriptor.h"
#include "common/spawn.h"

namespace skep::coordinator::dump {
namespace {

constexpr Bytes kReadSize = kib(64);

struct Compression {
  std::string_view magic;
  const char* program;
};
constexpr std::array<Compression, 6> kCompressions{{{"\x1f\x8b", "gzip"},
                                                    {"PK\x03\x04", "gzip"},  // A zip of one file.
                                                    {"\x28\xb5\x2f\xfd", "zstd"},
                                                    {"\3757zXZ", "xz"},
                                                    {"BZh", "bzip2"},
                                                    {"\x04\x22\x4d\x18", "lz4"}}};

std::optional<std::string> decompressor_for(const Descriptor& file) {
  std::string start(8, '\0');
  if (::pread(file.get(), start.data(), start.size(), 0) < 0) return std::nullopt;
  for (const Compression& compression : kCompressions) {
    if (start.starts_with(compression.magic)) return compression.program;
  }
  return std::nullopt;
}

struct DumpReader {
  const Descriptor& file;
  Bytes size;
  const StatementHandler& handle;
  Splitter splitter;

  Result<void> deliver(Result<std::vector<Statement>> statements) const {
    if (!statements) return std::move(statements).error();
    // A decompressor shares the file offset with this process.
    const Bytes done{static_cast<std::uint64_t>(::lseek(file.get(), 0, SEEK_CUR))};
    for (Statement& statement : *statements) {
      RETURN_IF_ERROR(handle(std::move(statement), {done, size}));
    }
    return {};
  }

  Result<void> read_plain(const Descriptor& source) {
    std::vector<char> buffer(kReadSize.count);
    while (const ssize_t count = ::read(source.get(), buffer.data(), buffer.size())) {
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) return Error{Code::Invalid, std::strerror(errno)};
      RETURN_IF_ERROR(deliver(splitter.feed({buffer.data(), static_cast<std::size_t>(count)})));
    }
    return {};
  }

  Result<void> read_compressed(const std::string& decompressor) {
    const auto program = find_program(decompressor);
    if (!program) return Error{Code::NotFound, "install " + decompressor + " to read this file"};
    ASSIGN_OR_RETURN(auto pipe, make_pipe());
    ASSIGN_OR_RETURN(const auto child, spawn({.program = *program,
                                              .argv = {decompressor, "-dc"},
                                              .in = file.get(),
                                              .out = pipe.write.get()}));
    pipe.write.close();
    auto result = read_plain(pipe.read);
    pipe.read.close();  // Makes the child exit if it has more to write.
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (!result || status == 0) return result;
    return Error{Code::Invalid, "the file is damaged or truncated: " + decompressor + " failed"};
  }
};

}  // namespace

Result<void> read_dump(const std::string& path, const Server& server,
                       const StatementHandler& handle) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat info {};
  if (!file.is_open() || ::fstat(file.get(), &info) != 0)
    return Error{Code::Invalid, std::strerror(errno)};
  if (!S_ISREG(info.st_mode))
    return Error{Code::Invalid, "not a regular file; a dump is read twice, so save it first"};

  DumpReader reader{file, {static_cast<std::uint64_t>(info.st_size)}, handle, Splitter(server)};
  const auto decompressor = decompressor_for(file);
  auto result = decompressor ? reader.read_compressed(*decompressor) : reader.read_plain(file);
  return result ? reader.deliver(reader.splitter.finish()) : result;
}

}  // namespace skep::coordinator::dump
