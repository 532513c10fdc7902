#include "agent/backup/repository/stall_detector.h"

#include <poll.h>

#include "common/files.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Duration kUploadStallLimit{25'000};
/// Even an idle Go program reads a few bytes. To send a pack file, restic has to read it.
constexpr Bytes kMinUploadProgress = kib(16);

}  // namespace

bool StallDetector::is_stalled(Tick now) {
  if (!content_.is_open()) return false;
  const auto counters = read_file("/proc/" + std::to_string(restic_) + "/io").value_or("");
  const auto bytes =
      parse_integer<std::uint64_t>(text_between(counters.value_or(""), "rchar: ", "\n"));
  pollfd pending{.fd = content_.get(), .events = POLLIN, .revents = 0};
  if (!bytes || *bytes >= bytes_read_ + kMinUploadProgress.count || ::poll(&pending, 1, 0) == 0) {
    bytes_read_ = bytes.value_or(0);
    progress_at_ = now;
  }
  return now - progress_at_ >= kUploadStallLimit;
}

}  // namespace skep::backup
