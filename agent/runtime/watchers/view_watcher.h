// Reports changes of Galera's membership (its view). MariaDB runs the wsrep-notify script for each
// change, and the script sends a datagram to this watcher's Unix socket.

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

  /// Binds the socket, or binds it again if its file has been removed. A failure is only logged,
  /// because the periodic probes also detect view changes.
  void listen();

  int descriptor() const { return descriptor_.get(); }  // -1 if not listening.
  /// Appends a single event if any datagrams have arrived since the last call.
  void take(std::vector<Event>& events);

 private:
  std::string path_;
  Descriptor descriptor_;
};

}  // namespace skep::agent
