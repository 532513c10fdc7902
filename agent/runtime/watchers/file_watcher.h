// FileWatch: says when one of these files was changed or replaced (inotify).

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "agent/core/event.h"
#include "common/descriptor.h"

namespace skep::agent {

class FileWatcher {
 public:
  /// Their folders are watched, so that a file may come, go and be replaced.  A
  /// folder that is not there is not watched.
  explicit FileWatcher(const std::vector<std::string>& paths);

  int descriptor() const { return descriptor_.get(); }
  /// Adds an event for each file once, however often it changed.
  void take(std::vector<Event>& events);

 private:
  Descriptor descriptor_;
  std::map<int, std::string> directories_;
  std::set<std::string> paths_;
};

}  // namespace skep::agent
