// Follows container logs, beginning at each container's latest start.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/core/event.h"
#include "agent/runtime/watchers/log_frames.h"
#include "agent/runtime/watchers/streams.h"

namespace skep::agent {

class LogFollower {
 public:
  /// `streams` must outlive this object.
  explicit LogFollower(DockerStreams& streams) : streams_(streams) {}

  /// Follows the log until the container stops. Does nothing if it is already being followed.
  /// Returns false if too many containers are being followed.
  bool follow(const std::string& container);

  /// Appends the lines in `chunk` to `events`. Returns false if it belongs to another stream.
  bool handle(const StreamChunk& chunk, std::vector<Event>& events);

 private:
  struct Followed {
    std::string container;
    bool inspecting = true;  // True until the container's start time is known.
    std::string inspect;
    LogFrameParser frames;
  };

  DockerStreams& streams_;
  std::map<StreamId, Followed> followed_;
};

}  // namespace skep::agent
