#include "protocol/mariadb/file_position.h"

#include <utility>

#include "common/strings.h"

namespace skep::protocol {
namespace {

constexpr std::size_t kMaxFileNameBytes = 255;

/// The number can outgrow its six digits, so the names cannot be compared as text.
std::optional<std::uint64_t> number_of_binlog(std::string_view file) {
  const std::size_t dot = file.rfind('.');
  if (dot == std::string_view::npos) return std::nullopt;
  return parse_integer<std::uint64_t>(file.substr(dot + 1));
}

}  // namespace

std::optional<FilePosition> FilePosition::parse(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon > kMaxFileNameBytes) return std::nullopt;
  const auto offset = parse_integer<std::uint64_t>(text.substr(colon + 1));
  if (!offset || !number_of_binlog(text.substr(0, colon))) return std::nullopt;
  return FilePosition{std::string(text.substr(0, colon)), *offset};
}

std::string FilePosition::text() const {
  return file + ":" + std::to_string(offset);
}

bool FilePosition::is_before(const FilePosition& other) const {
  return std::pair(number_of_binlog(file), offset) <
         std::pair(number_of_binlog(other.file), other.offset);
}

}  // namespace skep::protocol
