// Converts Docker's event stream into agent events.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/core/event.h"
#include "agent/runtime/watchers/streams.h"
#include "common/backoff.h"
#include "common/bounded_output.h"
#include "common/random.h"

namespace skep::agent {

/// Keeps the stream open, reconnecting with backoff. Also reports docker.service as active when the
/// stream opens and as inactive when it closes.
class DockerEventWatcher {
 public:
  /// Both arguments must outlive this object.
  DockerEventWatcher(DockerStreams& streams, Random& random);

  /// Opens the stream if it is closed and due() has been reached.
  void connect_if_due(Tick now);
  std::optional<Tick> due() const { return reconnect_at_; }

  /// Appends the events in `chunk` to `events`. Returns false if it belongs to another stream.
  bool handle(const StreamChunk& chunk, Tick now, std::vector<Event>& events);

 private:
  DockerStreams& streams_;
  Random& random_;
  Backoff backoff_;
  std::optional<StreamId> stream_;
  std::optional<Tick> reconnect_at_ = Tick{};
  LineSplitter lines_;
  bool connected_ = false;  // Docker has responded on the current stream.
};

}  // namespace skep::agent
