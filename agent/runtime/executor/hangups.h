// Hangups: tells one thread that the other side has closed a connection which another thread keeps.

#pragma once

#include "common/descriptor.h"

namespace skep::agent::executor {

/// For any thread.  Where the system refuses any of it, nothing is told.
class HangupWatcher {
 public:
  HangupWatcher();

  /// Until it is closed here, which is no hangup.  What arrives on it is left alone.
  void watch(int socket) const;

  int descriptor() const { return epoll_.get(); }  // readable while take() would say true
  /// True once for each connection that was hung up.
  bool take() const;

 private:
  Descriptor epoll_;
};

}  // namespace skep::agent::executor
