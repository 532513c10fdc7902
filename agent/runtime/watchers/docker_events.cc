#include "agent/runtime/watchers/docker_events.h"

#include "agent/runtime/watchers/engine_json.h"
#include "agent/runtime/watchers/streams.h"

namespace skep::agent {
namespace {

// {"type":["container","node"],"event":["create","start","die","destroy","oom","update","pause",
// "unpause"]}. This omits "exec_start" and "exec_die", which every health check would trigger.
constexpr const char* kEventsPath =
    "/events?filters=%7B%22type%22%3A%5B%22container%22%2C%22node%22%5D%2C%22event%22%3A%5B"
    "%22create%22%2C%22start%22%2C%22die%22%2C%22destroy%22%2C%22oom%22%2C%22update%22%2C"
    "%22pause%22%2C%22unpause%22%5D%7D";
constexpr const char* kDockerUnit = "docker.service";

}  // namespace

DockerEventWatcher::DockerEventWatcher(DockerStreams& streams, Random& random)
    : streams_(streams), random_(random), backoff_(kInitialReconnectDelay, kMaxReconnectDelay) {}

void DockerEventWatcher::connect_if_due(Tick now) {
  if (stream_ || !reconnect_at_ || now < *reconnect_at_) return;
  reconnect_at_.reset();
  lines_ = {};
  connected_ = false;
  stream_ = streams_.open(kEventsPath);
}

bool DockerEventWatcher::handle(const StreamChunk& chunk, Tick now, std::vector<Event>& events) {
  if (!stream_ || *stream_ != chunk.id) return false;
  if (chunk.status == 200 && !connected_) {
    connected_ = true;
    backoff_.reset();
    events.emplace_back(UnitEvent{kDockerUnit, "active"});
  }
  lines_.add(chunk.bytes, [&events](std::string_view line) {
    if (auto event = parse_docker_event(line)) events.push_back(std::move(*event));
  });
  if (!chunk.ended) return true;
  if (connected_) events.emplace_back(UnitEvent{kDockerUnit, "inactive"});
  stream_.reset();
  reconnect_at_ = now + backoff_.next(random_);
  return true;
}

}  // namespace skep::agent
