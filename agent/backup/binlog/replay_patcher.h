// Changes flags in the events that a replica would otherwise apply differently from the members.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "agent/backup/binlog/event_reader.h"

namespace skep::backup::binlog {

/// Events keep their size, and get a new checksum.
class ReplayPatcher {
 public:
  /// Call it before the bytes of each event.
  void begin(const Event& event);

  /// Passes the event's next bytes on. They must be split as by EventReader::consume(), which
  /// delivers the checksum by itself, and only if it is right. Fails like `sink`.
  Result<void> write(std::string_view bytes, const Sink& sink);

  struct Patch {
    std::size_t offset = 0;  // In the event's body.
    unsigned byte = 0;       // The new value.
  };

 private:
  std::optional<Patch> patch_;
  std::size_t size_ = 0;
  std::size_t written_ = 0;
  std::uint32_t crc_ = 0;
};

}  // namespace skep::backup::binlog
