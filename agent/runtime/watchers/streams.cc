#include "agent/runtime/watchers/streams.h"

#include <algorithm>
#include <map>

#include "agent/runtime/executor/http.h"
#include "common/check.h"
#include "common/curl.h"

namespace skep::agent {
namespace {

struct Stream {
  Curl curl;
  std::string bytes;
  bool ended = false;
};

short to_poll_events(int what) {
  int events = 0;
  if (what == CURL_POLL_IN || what == CURL_POLL_INOUT) events |= POLLIN;
  if (what == CURL_POLL_OUT || what == CURL_POLL_INOUT) events |= POLLOUT;
  return static_cast<short>(events);
}

int to_curl_events(short revents) {
  int ready = 0;
  if ((revents & (POLLIN | POLLHUP)) != 0) ready |= CURL_CSELECT_IN;
  if ((revents & POLLOUT) != 0) ready |= CURL_CSELECT_OUT;
  if ((revents & (POLLERR | POLLNVAL)) != 0) ready |= CURL_CSELECT_ERR;
  return ready;
}

}  // namespace

struct DockerStreams::Multi {
  std::string socket;
  CURLM* curl = nullptr;
  std::map<StreamId, Stream> streams;
  std::map<curl_socket_t, short> sockets;
  std::optional<Tick> due;
  Tick now{};
  bool due_now = false;  // curl has asked to be called immediately.
  StreamId last_id = 0;

  static int on_socket_change(CURL*, curl_socket_t fd, int what, void* self, void*) {
    auto& sockets = static_cast<Multi*>(self)->sockets;
    if (what == CURL_POLL_REMOVE) {
      sockets.erase(fd);
    } else {
      sockets[fd] = to_poll_events(what);
    }
    return 0;
  }

  static int on_timer_change(CURLM*, long timeout_ms, void* to) {
    auto& self = *static_cast<Multi*>(to);
    self.due.reset();
    self.due_now = timeout_ms == 0;
    if (timeout_ms > 0) self.due = self.now + Duration{timeout_ms};
    return 0;
  }

  void socket_action(curl_socket_t fd, int ready) {
    int running = 0;
    curl_multi_socket_action(curl, fd, ready, &running);
  }

  void collect_ended() {
    int left = 0;
    while (const CURLMsg* message = curl_multi_info_read(curl, &left)) {
      if (message->msg != CURLMSG_DONE) continue;
      for (auto& [id, stream] : streams) {
        if (stream.curl.handle() == message->easy_handle) stream.ended = true;
      }
    }
  }

  void close(Stream& stream) { curl_multi_remove_handle(curl, stream.curl.handle()); }
};

DockerStreams::DockerStreams(std::string socket) : multi_(std::make_unique<Multi>()) {
  multi_->socket = std::move(socket);
  multi_->curl = curl_multi_init();
  CHECK(multi_->curl != nullptr, "cannot create a curl handle");
  curl_multi_setopt(multi_->curl, CURLMOPT_SOCKETFUNCTION, Multi::on_socket_change);
  curl_multi_setopt(multi_->curl, CURLMOPT_SOCKETDATA, multi_.get());
  curl_multi_setopt(multi_->curl, CURLMOPT_TIMERFUNCTION, Multi::on_timer_change);
  curl_multi_setopt(multi_->curl, CURLMOPT_TIMERDATA, multi_.get());
}

DockerStreams::~DockerStreams() {
  for (auto& [id, stream] : multi_->streams) multi_->close(stream);
  curl_multi_cleanup(multi_->curl);
}

StreamId DockerStreams::open(const std::string& path) {
  const StreamId id = ++multi_->last_id;
  Stream& stream = multi_->streams[id];
  stream.curl.prepare("http://docker" + path, "http", [&stream](std::string_view bytes) {
    stream.bytes += bytes;
    return true;
  });
  stream.curl.set(CURLOPT_PROXY, "");
  stream.curl.set(CURLOPT_UNIX_SOCKET_PATH, multi_->socket);
  stream.curl.set(CURLOPT_CONNECTTIMEOUT_MS, executor::kHttpConnectTimeout);
  if (curl_multi_add_handle(multi_->curl, stream.curl.handle()) != CURLM_OK) stream.ended = true;
  return id;
}

std::vector<pollfd> DockerStreams::poll_fds() const {
  std::vector<pollfd> out;
  for (const auto& [socket, events] : multi_->sockets) out.push_back({socket, events, 0});
  return out;
}

std::optional<Duration> DockerStreams::timeout(Tick now) const {
  if (multi_->due_now) return Duration{0};
  if (!multi_->due) return std::nullopt;
  return std::max(Duration{0}, *multi_->due - now);
}

void DockerStreams::process(const std::vector<pollfd>& polled, Tick now) {
  multi_->now = now;
  for (const auto& entry : polled) {
    if (entry.revents != 0 && multi_->sockets.contains(entry.fd)) {
      multi_->socket_action(entry.fd, to_curl_events(entry.revents));
    }
  }
  if (multi_->due_now || (multi_->due && *multi_->due <= now)) {
    multi_->due_now = false;
    multi_->due.reset();
    multi_->socket_action(CURL_SOCKET_TIMEOUT, 0);
  }
  multi_->collect_ended();
}

std::vector<StreamChunk> DockerStreams::take() {
  std::vector<StreamChunk> out;
  for (auto it = multi_->streams.begin(); it != multi_->streams.end();) {
    Stream& stream = it->second;
    if (stream.bytes.empty() && !stream.ended) {
      ++it;
      continue;
    }
    out.push_back({it->first, stream.curl.status(), std::move(stream.bytes), stream.ended});
    stream.bytes.clear();
    if (!stream.ended) {
      ++it;
      continue;
    }
    multi_->close(stream);
    it = multi_->streams.erase(it);
  }
  return out;
}

}  // namespace skep::agent
