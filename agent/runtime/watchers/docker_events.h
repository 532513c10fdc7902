// DockerEvents: the engine's event stream as events; that it opens or breaks says how the engine
// is.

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

/// Keeps one stream open for ever; opens it again when it breaks.
class DockerEventWatcher {
 public:
  /// Both outlive us.
  DockerEventWatcher(DockerStreams& streams, Random& random);

  /// Opens the stream when it is time.
  void connect_if_due(Tick now);
  std::optional<Tick> due() const { return reconnect_at_; }

  /// True when the piece was ours; what it says is added to `events`.
  bool handle(const StreamChunk& chunk, Tick now, std::vector<Event>& events);

 private:
  DockerStreams& streams_;
  Random& random_;
  Backoff backoff_;
  std::optional<StreamId> stream_;
  std::optional<Tick> reconnect_at_ = Tick{};
  LineSplitter lines_;
  bool connected_ = false;  // this stream's engine has answered
};

}  // namespace skep::agent
