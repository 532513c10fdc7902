// Reports a service's state to systemd. Implements sd_notify(3) without libsystemd.

#pragma once

#include <string>
#include <string_view>

#include "common/descriptor.h"

namespace skep {

class SystemdNotifier {
 public:
  /// `socket` is the value of $NOTIFY_SOCKET. If it is empty, nothing is sent.
  explicit SystemdNotifier(const std::string& socket);

  /// Sets the status line of `systemctl status`. The first call also reports that startup is
  /// complete.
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
