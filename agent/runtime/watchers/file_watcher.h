// Reports changes to a fixed set of files, using inotify.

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
  /// Watches the parent directories, so that files can be created, replaced and deleted. A
  /// directory that does not exist yet is not watched.
  explicit FileWatcher(const std::vector<std::string>& paths);

  int descriptor() const { return descriptor_.get(); }
  /// Appends one event for each file that has changed since the last call.
  void take(std::vector<Event>& events);

 private:
  Descriptor descriptor_;
  std::map<int, std::string> directories_;
  std::set<std::string> paths_;
};

}  // namespace skep::agent
