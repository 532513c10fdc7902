#include "agent/runtime/event_loop.h"

#include <algorithm>

#include "common/log.h"
#include "common/reasons/agent.h"
#include "common/time.h"
#include "protocol/encoding/codec.h"

namespace skep::agent {
namespace {

/// Keeps a burst of messages from starving the other event sources.
constexpr int kMaxMessagesPerIteration = 64;
/// The loop checks the state of the coordinator connection at least this often.
constexpr Duration kMaxPollTimeout{1'000};
/// A third of WatchdogSec in packaging/systemd/skep-agent.service.
constexpr Duration kWatchdogInterval{10'000};

template <typename... Ts>
struct Overloaded : Ts... {
  using Ts::operator()...;
};
template <typename... Ts>
Overloaded(Ts...) -> Overloaded<Ts...>;

}  // namespace

void EventLoop::run(Started started, int stop) {
  dispatch(std::move(started));
  while (!stopped_) run_once(stop);
  deps_.systemd.stopping();
}

void EventLoop::run_once(int stop) {
  const int wait_ms = poll_timeout_ms();
  std::vector<pollfd> polled = deps_.streams.poll_fds();
  for (const int descriptor :
       {stop, deps_.dealer.descriptor(), deps_.workers.results().descriptor(),
        deps_.workers.progress().descriptor(), deps_.workers.member_hangups().descriptor(),
        deps_.file_watcher.descriptor(), deps_.view_watcher.descriptor()}) {
    polled.push_back({descriptor, POLLIN, 0});
  }
  polled.push_back(deps_.unit_watcher.poll_fd());
  ::poll(polled.data(), polled.size(), wait_ms);

  const Tick now = deps_.clock.now().tick;
  stopped_ = std::any_of(polled.begin(), polled.end(), [stop](const pollfd& item) {
    return item.fd == stop && item.revents != 0;
  });
  read_coordinator();
  read_workers();
  read_watchers(polled);
  if (core_.due() && *core_.due() <= now) dispatch(TimerFired{});
  if (now - last_watchdog_ping_ >= kWatchdogInterval) {
    last_watchdog_ping_ = now;
    deps_.systemd.ping_watchdog();
  }
}

int EventLoop::poll_timeout_ms() const {
  const Tick now = deps_.clock.now().tick;
  Duration timeout = kMaxPollTimeout;
  for (const auto& due : {core_.due(), deps_.docker_events.due(), deps_.unit_watcher.due()}) {
    if (due) timeout = std::min(timeout, *due - now);
  }
  if (const auto streams = deps_.streams.timeout(now)) timeout = std::min(timeout, *streams);
  return static_cast<int>(std::max(Duration{0}, timeout).count());
}

void EventLoop::read_coordinator() {
  // Deliver the remaining messages of a closed connection before the Disconnected event.
  for (int i = 0; i < kMaxMessagesPerIteration; ++i) {
    const auto bytes = deps_.dealer.receive();
    if (!bytes) break;
    handle_message(*bytes);
  }
  const bool reconnected = deps_.dealer.take_new_connection();
  if (connected_ && (reconnected || !deps_.dealer.connected())) {
    connected_ = false;
    log::info("coordinator_lost");
    dispatch(Disconnected{});
  }
  if (reconnected) {
    connected_ = true;
    log::info("coordinator_connected");
    dispatch(Connected{});
  }
}

void EventLoop::handle_message(std::string_view bytes) {
  auto envelope = protocol::decode(bytes);
  if (envelope) {
    dispatch(MessageReceived{envelope->sequence, std::move(envelope->message)});
    return;
  }
  log::warn("message_refused", {{"error", envelope.error().message}});
  if (!protocol::is_refusal(bytes))
    send(protocol::Refusal{0, envelope.error().message, Reason::MalformedMessage});
}

void EventLoop::read_workers() {
  while (auto progress = deps_.workers.progress().try_take()) dispatch(std::move(*progress));
  while (auto completed = deps_.workers.results().try_take()) {
    deps_.workers.acknowledge(completed->id);
    dispatch(std::move(*completed));
  }
  // A killed member cannot run wsrep-notify, so treat its closed connection as a view change.
  if (deps_.workers.member_hangups().take()) dispatch(ViewChanged{});
}

void EventLoop::read_watchers(const std::vector<pollfd>& polled) {
  const Tick now = deps_.clock.now().tick;
  std::vector<Event> events;
  deps_.docker_events.connect_if_due(now);
  deps_.unit_watcher.connect_if_due(now);
  deps_.streams.process(polled, now);
  for (const StreamChunk& piece : deps_.streams.take()) {
    if (deps_.docker_events.handle(piece, now, events)) continue;
    deps_.log_follower.handle(piece, events);
  }
  deps_.file_watcher.take(events);
  deps_.unit_watcher.take(now, events);
  deps_.view_watcher.take(events);
  for (Event& event : events) dispatch(std::move(event));
}

void EventLoop::dispatch(Event event) {
  for (Action& action : core_.on(std::move(event), deps_.clock.now())) perform(std::move(action));
}

void EventLoop::perform(Action action) {
  std::visit(Overloaded{[this](ExecuteEffects& request) {
                          const EffectId id = request.id;
                          const EffectResult overloaded =
                              Error{Code::Unavailable, "the agent's work queue is full"};
                          std::vector<EffectResult> results(request.effects.size(), overloaded);
                          if (deps_.workers.submit(std::move(request))) return;
                          dispatch(EffectsCompleted{id, std::move(results)});
                        },
                        [this](CancelEffects& request) { deps_.workers.cancel(request.id); },
                        [this](Send& message) { send(std::move(message.message)); },
                        [this](FollowLog& follow) {
                          deps_.log_follower.follow(follow.container);
                          deps_.view_watcher.listen();
                        },
                        [this](NotifyReady& ready) { deps_.systemd.ready(ready.message); }},
             action);
}

void EventLoop::send(protocol::Message message) {
  const std::string bytes = protocol::encode({++sequence_, std::move(message)});
  const auto sent = deps_.dealer.send(bytes);
  // No retry is needed here: the core resends its state.
  if (!sent) log::warn("message_not_sent", {{"error", sent.error().message}});
}

}  // namespace skep::agent
