#include "coordinator/embedded/cluster_reader.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "common/json.h"
#include "common/time.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/model/limits.h"
#include "coordinator/render/lists.h"
#include "coordinator/runtime/this_process.h"

namespace skep::coordinator {
namespace {

/// How long after a coordinator has started a running machine's agent may still be connecting.
constexpr Duration kSlowAgentTimeout{10'000};
/// Long enough for a waiting command to take the lock that this reader has released.
constexpr Duration kLockRetryInterval{10 * kLockPollInterval};
/// About 20 s in total. A coordinator does not respond while it is starting or stopping.
constexpr int kMaxLockAttempts = 100;
/// How long a read-only run waits for agents that it has to reach through SSH.
constexpr Duration kRelayedObserveTimeout{15'000};
/// How often follow_coordinator() asks another process.
constexpr Duration kFollowInterval{300};

Tick current_tick() {
  return SystemClock().now().tick;
}

bool is_incomplete(const View& view) {
  const auto is_awaited = [](const NodeView& node) { return !node.health && !node.isolated; };
  return !view.state_uuid.empty() && view.elapsed < kSlowAgentTimeout &&
         std::ranges::any_of(view.nodes, is_awaited);
}

Result<std::vector<LedgerEvent>> request_events(const ClusterContext& context, const NodeId& node,
                                                std::size_t limit) {
  ASSIGN_OR_RETURN(auto response, call_coordinator(context.state_dir, EventsRequest{node, limit},
                                                   kControlTimeout));
  return decode_events(json_at(response, "events"));
}

/// Returns nullopt if another command asked for the lock.
Result<std::optional<View>> read_view_in_process(const ClusterContext& context,
                                                 CoordinatorLock& lock, const Request& request,
                                                 const ViewCallback& on_view,
                                                 const Follower& follower = {}) {
  ASSIGN_OR_RETURN(auto ledger, open_ledger_or_empty(context));
  lock.publish(*ledger);
  bool done = false;
  Tick last_update{};
  const RunHooks hooks{
      .on_view =
          [&](const View& view) {
            lock.publish(view);
            if (follower && is_view_settled(view))
              follower(view, [&](std::size_t last) { return ledger->events({}, last); });
            if (!on_view || !is_view_settled(view) || current_tick() - last_update < kWatchInterval)
              return;
            last_update = current_tick();
            done = !on_view(view);
          },
      .should_stop =
          [&] {
            lock.pump(current_tick());
            return done || interrupted() || lock.yield_requested();
          },
      .wake_fd = lock.descriptor()};
  ASSIGN_OR_RETURN(auto view, run_coordinator(context, *ledger, request, hooks));
  if (lock.yield_requested()) return std::optional<View>{};
  return std::optional(std::move(view));
}

/// Returns nullopt if the lock is passing to another process. The caller should retry.
Result<std::optional<View>> try_read_view(const ClusterContext& context, const Request& request,
                                          const ViewCallback& on_view) {
  auto lock = CoordinatorLock::acquire_for_reading(context.state_dir);
  if (lock) return read_view_in_process(context, *lock, request, on_view);
  if (lock.error().code != Code::Unavailable) return std::move(lock).error();
  auto view = request_view(context);
  if (view) return std::optional(std::move(*view));
  if (view.error().code != Code::Unavailable) return std::move(view).error();
  return std::optional<View>{};
}

/// If this process runs the coordinator, `on_view` also receives the intermediate views.
Result<View> read_view_with_retries(const ClusterContext& context, const Request& request,
                                    const ViewCallback& on_view = {}) {
  RETURN_IF_ERROR(create_state_directory(context));
  for (int tries = 0; tries < kMaxLockAttempts && !interrupted(); ++tries) {
    ASSIGN_OR_RETURN(auto view, try_read_view(context, request, on_view));
    if (view) return std::move(*view);
    std::this_thread::sleep_for(kLockRetryInterval);
  }
  // Prefer the more useful error: the service may be stopped, and this user cannot take its lock.
  RETURN_IF_ERROR(check_state_access(context));
  return coordinator_timeout_error();
}

}  // namespace

Result<View> read_view(const ClusterContext& context) {
  const Duration timeout =
      context.config.capabilities.on_this_computer ? kObserveTimeout : kRelayedObserveTimeout;
  return read_view_with_retries(context, ObserveRequest{.timeout = timeout});
}

Result<void> watch_view(const ClusterContext& context, const ViewCallback& on_view) {
  const Request request = ObserveRequest{.timeout = kObserveTimeout, .watch = true};
  while (!interrupted()) {
    // Returns after one view if another process runs the coordinator, else when watching ends.
    ASSIGN_OR_RETURN(auto view, read_view_with_retries(context, request, on_view));
    if (interrupted() || !on_view(view)) return {};
    for (Duration waited{0}; waited < kWatchInterval && !interrupted(); waited += kLoopInterval) {
      std::this_thread::sleep_for(kLoopInterval);
    }
  }
  return {};
}

Result<void> follow_coordinator(const ClusterContext& context, const Follower& follower) {
  const auto forward = [&](const View& view, const EventReader& read_last) {
    if (view.capabilities.on_this_computer || !is_incomplete(view)) follower(view, read_last);
  };
  if (auto lock = CoordinatorLock::acquire_for_reading(context.state_dir)) {
    const Request request = ObserveRequest{.watch = true};
    ASSIGN_OR_RETURN(const auto last, read_view_in_process(context, *lock, request, {}, forward));
    if (last && last->error && !interrupted()) return *last->error;
  } else {
    if (lock.error().code != Code::Unavailable) return std::move(lock).error();
    for (; !interrupted(); std::this_thread::sleep_for(kFollowInterval)) {
      const auto view = request_view(context);
      if (!view && view.error().code == Code::Unavailable) break;
      if (!view) return view.error();
      forward(*view, [&](std::size_t last) { return request_events(context, {}, last); });
    }
  }
  std::this_thread::sleep_for(kLockRetryInterval);
  return {};
}

Result<View> read_complete_view(const ClusterContext& context) {
  auto latest = read_view(context);
  if (!latest || !is_incomplete(*latest)) return latest;
  const Tick deadline = SystemClock().now().tick + kSlowAgentTimeout;
  const auto watched = watch_view(context, [&](const View& view) {
    *latest = view;
    return is_incomplete(view) && SystemClock().now().tick < deadline;
  });
  return watched ? latest : watched.error();
}

Result<std::vector<LedgerEvent>> read_events(const ClusterContext& context, const NodeId& node,
                                             std::size_t limit) {
  if (!has_ledger(context)) return std::vector<LedgerEvent>{};
  const Tick deadline = current_tick() + kControlTimeout;
  for (;;) {
    auto lock = CoordinatorLock::acquire_for_reading(context.state_dir);
    if (lock) {
      ASSIGN_OR_RETURN(auto ledger, open_ledger_or_empty(context));
      return ledger->events(node, limit);
    }
    auto response = request_events(context, node, limit);
    if (response || response.error().code != Code::Unavailable) return response;
    if (current_tick() > deadline) {
      auto allowed = check_state_access(context);
      return allowed ? std::move(response).error() : std::move(allowed).error();
    }
    std::this_thread::sleep_for(kLockPollInterval);
  }
}

}  // namespace skep::coordinator
