// ViewNotice: says when the member's view changes, as wsrep-notify tells it by a datagram.

#pragma once

#include <string>
#include <vector>

#include "agent/core/event.h"
#include "common/descriptor.h"

namespace skep::agent {

class ViewWatcher {
 public:
  explicit ViewWatcher(std::string path) : path_(std::move(path)) {}
  ViewWatcher(const ViewWatcher&) = delete;
  ViewWatcher& operator=(const ViewWatcher&) = delete;
  ~ViewWatcher();

  /// Listens, where it does not yet; the folder is the member's and may have been made anew.  Where
  /// it cannot, nothing is heard: the looks go on at their own pace.
  void listen();

  int descriptor() const { return descriptor_.get(); }  // -1: it does not listen
  /// Adds one event, however often the view changed.
  void take(std::vector<Event>& events);

 private:
  std::string path_;
  Descriptor descriptor_;
};

}  // namespace skep::agent
