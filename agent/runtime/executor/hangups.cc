#include "agent/runtime/executor/hangups.h"

#include <sys/epoll.h>

namespace skep::agent::executor {

HangupWatcher::HangupWatcher() : epoll_(::epoll_create1(EPOLL_CLOEXEC)) {}

void HangupWatcher::watch(int socket) const {
  epoll_event event{.events = EPOLLRDHUP | EPOLLONESHOT, .data = {}};
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, socket, &event);
}

bool HangupWatcher::take() const {
  epoll_event event{};
  return ::epoll_wait(epoll_.get(), &event, 1, 0) > 0;
}

}  // namespace skep::agent::executor
