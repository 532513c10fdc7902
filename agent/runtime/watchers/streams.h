// Reads Docker's streaming HTTP responses on the event loop, using curl's multi interface.

#pragma once

#include <poll.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"

namespace skep::agent {

/// The backoff for watchers that reconnect. Docker may be restarting or not installed yet.
inline constexpr Duration kInitialReconnectDelay{500};
inline constexpr Duration kMaxReconnectDelay{5'000};

using StreamId = std::uint64_t;

/// The data that has arrived on one stream since the last take().
struct StreamChunk {
  StreamId id = 0;
  int status = 0;  // The HTTP status, or 0 if there is no response.
  std::string bytes;
  bool ended = false;  // This is the last chunk of the stream.
};

/// Never blocks. The loop polls poll_fds() for at most timeout(), then calls process() and take().
class DockerStreams {
 public:
  explicit DockerStreams(std::string socket);
  DockerStreams(const DockerStreams&) = delete;
  DockerStreams& operator=(const DockerStreams&) = delete;
  ~DockerStreams();

  /// Starts a GET request for `path`. If the connection fails, the stream ends with status 0.
  StreamId open(const std::string& path);

  std::vector<pollfd> poll_fds() const;
  std::optional<Duration> timeout(Tick now) const;
  /// Reads from the ready descriptors in `polled`, and handles curl's timeouts.
  void process(const std::vector<pollfd>& polled, Tick now);

  /// Returns one chunk for each stream that has new data or has ended, ordered by id.
  std::vector<StreamChunk> take();

 private:
  struct Multi;
  std::unique_ptr<Multi> multi_;
};

}  // namespace skep::agent
