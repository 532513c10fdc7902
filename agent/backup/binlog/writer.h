// Assembles one binlog from transactions of other binlogs.

#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "agent/backup/binlog/event_reader.h"

namespace skep::backup::binlog {

/// Events keep the positions that they had in their files. MariaDB does not rely on them.
class Writer {
 public:
  explicit Writer(Sink sink) : sink_(std::move(sink)) {}

  /// Sets the format description of the events that follow.
  void set_format(const std::string& format) {
    if (format != format_) buffer_ += format;
    format_ = format;
  }

  Result<void> write(std::string_view bytes) {
    buffer_ += bytes;
    return buffer_.size() < kMaxBodySize ? Result<void>{} : flush();
  }

  /// Must be called at the end.
  Result<void> flush() {
    auto result = sink_(buffer_);
    buffer_.clear();
    return result;
  }

 private:
  Sink sink_;
  std::string format_;
  std::string buffer_{kMagic};
};

}  // namespace skep::backup::binlog
