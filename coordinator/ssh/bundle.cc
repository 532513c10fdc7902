#include "coordinator/ssh/bundle.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <vector>

#include "common/descriptor.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "common/units.h"

namespace skep::coordinator::install {
namespace {

constexpr std::size_t kBlockSize = 512;
/// A normal bundle has 35 MB, including libraries.
constexpr Bytes kMaxBundleSize = mib(256);

struct BundledFile {
  std::string path;  // Relative, without "./".
  std::uint32_t mode = 0;
  std::uint64_t offset = 0;
  std::size_t size = 0;
};

Error bundle_error(Code code, const std::string& message) {
  return {code,
          message,
          Reason::AgentBundleMissing,
          {.fix = {"Install the skep package again. In a source tree, run packaging/bundle."}}};
}

std::string header_field(const std::string& header, std::size_t at, std::size_t size) {
  const std::string text = header.substr(at, size);
  return text.substr(0, text.find('\0'));
}

/// Lists the regular files of a complete archive. Source: pax(1p), "ustar Interchange Format".
Result<std::vector<BundledFile>> list_bundled_files(const ReadAt& read) {
  std::vector<BundledFile> files;
  for (std::uint64_t offset = 0; offset < kMaxBundleSize.count;) {
    const std::string header = read(offset, kBlockSize);
    if (header.size() != kBlockSize) break;
    if (header[0] == '\0') return files;
    const auto mode = parse_integer<std::uint32_t>(header_field(header, 100, 8), 8);
    const auto size = parse_integer<std::size_t>(header_field(header, 124, 12), 8);
    if (header.compare(257, 5, "ustar") != 0 || !mode || !size) break;
    offset += kBlockSize;
    const std::string name = header_field(header, 0, 100);
    const bool is_regular = header[156] == '0';
    if (is_regular)
      files.push_back({name.starts_with("./") ? name.substr(2) : name, *mode, offset, *size});
    offset += (*size + kBlockSize - 1) / kBlockSize * kBlockSize;
  }
  return bundle_error(Code::Corrupt, "the agent bundle is damaged");
}

Result<std::string> read_bundle(const std::string& path,
                                Result<std::string> (*extract)(const ReadAt&)) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return bundle_error(Code::Refused, path + " is missing");
  auto result = extract([&file](std::uint64_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    const ssize_t bytes_read = ::pread(file.get(), bytes.data(), size, static_cast<off_t>(offset));
    bytes.resize(bytes_read > 0 ? static_cast<std::size_t>(bytes_read) : 0);
    return bytes;
  });
  if (!result) return std::move(result).error().within(path);
  return result;
}

}  // namespace

Result<std::string> find_build_id(const ReadAt& read) {
  ASSIGN_OR_RETURN(const auto files, list_bundled_files(read));
  for (const BundledFile& file : files) {
    if (file.path == "build-id" && file.size > 0) return first_line(read(file.offset, file.size));
  }
  return bundle_error(Code::Corrupt, "the agent bundle has no build-id");
}

Result<std::string> read_build_id(const std::string& path) {
  return read_bundle(path, find_build_id);
}

Result<std::string> to_upload_stream(const ReadAt& read) {
  ASSIGN_OR_RETURN(const auto files, list_bundled_files(read));
  std::string stream;
  if (!files.empty()) stream.reserve(files.back().offset + files.back().size);
  for (const BundledFile& file : files) {
    const std::string content = read(file.offset, file.size);
    if (content.size() != file.size) return bundle_error(Code::Corrupt, "cannot read " + file.path);
    stream.append(fmt::format("{:o} {} {}\n", file.mode, file.size, file.path)).append(content);
  }
  stream += "end\n";
  return stream;
}

Result<std::string> read_upload_stream(const std::string& path) {
  return read_bundle(path, to_upload_stream);
}

}  // namespace skep::coordinator::install
