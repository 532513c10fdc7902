// Notify: tells the service manager how the program is (sd_notify(3), by hand: one datagram).

#pragma once

#include <string>
#include <string_view>

#include "common/descriptor.h"

namespace skep {

class SystemdNotifier {
 public:
  /// `socket` is $NOTIFY_SOCKET; empty: nobody listens, and nothing is told.
  explicit SystemdNotifier(const std::string& socket);

  void ready(std::string_view message);
  void ping_watchdog();
  void stopping();

 private:
  void send(const std::string& text);

  std::string socket_;
  Descriptor descriptor_;
  bool ready_sent_ = false;
};

}  // namespace skep
