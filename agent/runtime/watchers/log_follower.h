// LogFollow: the lines of containers as they are written, each from its container's last start on.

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
  /// `streams` outlives us.
  explicit LogFollower(DockerStreams& streams) : streams_(streams) {}

  /// Until the container ends.  One that is followed already: nothing to do.
  /// False: kFollowsMax are followed.
  bool follow(const std::string& container);

  /// True when the piece was ours; its lines are added to `events`.
  bool handle(const StreamChunk& chunk, std::vector<Event>& events);

 private:
  struct Followed {
    std::string container;
    bool inspecting = true;  // first when it started, then its log
    std::string inspect;
    LogFrameParser frames;
  };

  DockerStreams& streams_;
  std::map<StreamId, Followed> followed_;
};

}  // namespace skep::agent
