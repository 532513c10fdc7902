// A place in the binary log of one server, as SHOW MASTER STATUS prints it. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace skep::protocol {

struct FilePosition {
  std::string file;  // Such as "binlog.000042".
  std::uint64_t offset = 0;

  /// Parses the result of text(). Returns nullopt for anything else, such as a list of GTIDs.
  static std::optional<FilePosition> parse(std::string_view text);
  /// Returns "binlog.000042:157".
  std::string text() const;

  /// Compares the numbers of the files, and then the offsets.
  bool is_before(const FilePosition& other) const;
  bool operator==(const FilePosition&) const = default;
};

}  // namespace skep::protocol
