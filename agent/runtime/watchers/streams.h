// Streams: answers of the engine that go on and on, read within the loop.  The only place that
// knows curl's multi interface.

#pragma once

#include <poll.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"

namespace skep::agent {

/// A stream that ended or could not be opened is opened again after so long,
/// growing: the engine may be restarting, or not be installed yet.
inline constexpr Duration kInitialReconnectDelay{500};
inline constexpr Duration kMaxReconnectDelay{5'000};

using StreamId = std::uint64_t;

/// What arrived on a stream since it was last asked.
struct StreamChunk {
  StreamId id = 0;
  int status = 0;  // HTTP; 0: no answer yet
  std::string bytes;
  bool ended = false;  // the last piece: the id is forgotten
};

/// Never blocks.  The loop polls wanted() for at most timeout(), then calls turn().
class DockerStreams {
 public:
  explicit DockerStreams(std::string socket);
  DockerStreams(const DockerStreams&) = delete;
  DockerStreams& operator=(const DockerStreams&) = delete;
  ~DockerStreams();

  /// GET of `path` ("/events"); a path that cannot be opened ends with status 0.
  StreamId open(const std::string& path);

  std::vector<pollfd> poll_fds() const;
  std::optional<Duration> timeout(Tick now) const;
  /// Reads what is ready of `polled`, and looks at curl's own timer.
  void process(const std::vector<pollfd>& polled, Tick now);

  /// What arrived, in order of streams; each stream at most once.
  std::vector<StreamChunk> take();

 private:
  struct Multi;
  std::unique_ptr<Multi> multi_;
};

}  // namespace skep::agent
