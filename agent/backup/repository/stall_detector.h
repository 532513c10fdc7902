// Notices an upload that hangs without printing an error.
//
// That happens on a dead network mount, and when restic cannot write its temporary files: it then
// waits for the end of the content, which it has stopped reading.

#pragma once

#include <sys/types.h>

#include <cstdint>

#include "common/descriptor.h"
#include "common/time.h"

namespace skep::backup {

class StallDetector {
 public:
  /// `content` is the read end of the upload's pipe. If it is not open, nothing counts as a stall.
  StallDetector(pid_t restic, Descriptor content, Tick now)
      : restic_(restic), content_(std::move(content)), progress_at_(now) {}

  /// Returns true if restic has neither done I/O nor waited for content for 25 seconds.
  bool is_stalled(Tick now);

 private:
  pid_t restic_;
  Descriptor content_;
  Tick progress_at_;
  std::uint64_t bytes_read_ = 0;
};

}  // namespace skep::backup
