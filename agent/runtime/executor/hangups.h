// Notifies one thread when the peer closes a connection that another thread owns.

#pragma once

#include "common/descriptor.h"

namespace skep::agent::executor {

/// Thread-safe. This is only an optimization: if epoll fails, no hangups are reported.
class HangupWatcher {
 public:
  HangupWatcher();

  /// Watches `socket` without reading from it. Closing it locally ends the watch and is no hangup.
  void watch(int socket) const;

  int descriptor() const { return epoll_.get(); }  // Readable while a hangup is pending.
  /// Returns true once for each connection that its peer has closed. Does not block.
  bool take() const;

 private:
  Descriptor epoll_;
};

}  // namespace skep::agent::executor
