#include "coordinator/api/control/coordinator_lock.h"

#include <signal.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>

#include "common/files.h"
#include "common/json.h"
#include "common/time.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/permissions.h"
#include "coordinator/api/control/view_codec.h"
#include "coordinator/model/ledger/event_json.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/lock_holder.h"
#include "coordinator/model/view/status_summary.h"

namespace skep::coordinator {
namespace {

// Detects and stops an orphan: a `skep` command that still holds the lock for changing the cluster
// (change_lock.h) although its terminal or parent script has exited, as happens with nohup.

/// Returns field 4 of /proc/PID/stat, or 0 if there is no such process. Field 2, the name, may
/// contain spaces and parentheses.
int parent_pid(int pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/stat", kMaxControlRequestSize);
  if (!text || !*text) return 0;
  const auto name_end = (*text)->rfind(')');
  if (name_end == std::string::npos || name_end + 4 >= (*text)->size()) return 0;
  return std::atoi((*text)->c_str() + name_end + 4);
}

std::string process_name(int pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/comm", kMaxControlRequestSize);
  return text && *text ? **text : std::string{};
}

/// Returns true if the parent of `pid` is init or a systemd user manager.
bool is_reparented(int pid) {
  const int parent = parent_pid(pid);
  return parent == 1 || (parent > 1 && process_name(parent) == "systemd\n");
}

/// Returns true if `holder` is an orphan with the same command, user and host as `self`.
bool is_orphan_of_same_command(const LockHolder& holder, const LockHolder& self) {
  return holder.pid > 1 && holder.host == self.host && holder.user == self.user &&
         holder.command == self.command && process_name(holder.pid) == process_name(self.pid) &&
         is_reparented(holder.pid);
}

/// Sends SIGTERM and returns at once. The orphan releases the lock when it has stopped.
void terminate_orphan(const LockHolder& holder) {
  // It does not matter if the process has already exited.
  [[maybe_unused]] const int result = ::kill(holder.pid, SIGTERM);
}

/// How long a read-only command may take to close its sockets and release the lock.
constexpr Duration kYieldTimeout{10'000};
/// A holder that was killed together with its parent needs a moment to exit.
constexpr Duration kHolderExitTimeout{1'000};
/// After SIGTERM, an orphan first waits for its current provider or SSH call.
constexpr Duration kOrphanExitTimeout{20'000};

}  // namespace

bool is_view_settled(const View& view) {
  return view.elapsed >= kObserveTimeout ||
         std::ranges::all_of(view.nodes, [](const NodeView& node) {
           return node.last_seen && *node.last_seen < kAgentSilenceTimeout && node.health;
         });
}

std::string describe_activity(const View& view) {
  if (const OperationView* operation = current_operation(view);
      operation && !operation->suspended) {
    return "operation " + std::to_string(operation->id) + " (" + operation->title +
           "); see `skep operation show`";
  }
  const NodeView* slowest = nullptr;
  for (const NodeView& node : view.nodes) {
    if (node.activity.empty() || node.gate) continue;
    if (slowest == nullptr || node.stage < slowest->stage) slowest = &node;
  }
  if (slowest == nullptr) return "";
  return slowest->name.value + ", " + slowest->activity;
}

namespace {

Result<ChangeLock> acquire_change_lock(const std::string& directory, const LockHolder& holder) {
  Tick deadline = SystemClock().now().tick + kHolderExitTimeout;
  for (bool signaled = false;;) {
    auto change = ChangeLock::acquire(directory, holder);
    const bool held = !change && change.error().code == Code::Unavailable;
    if (!held) return change;
    if (SystemClock().now().tick > deadline) {
      const auto other = signaled ? std::nullopt : read_holder(directory);
      if (!other || !is_orphan_of_same_command(*other, holder)) return change;
      // This command will resume the orphan's work from the ledger.
      terminate_orphan(*other);
      signaled = true;
      deadline = SystemClock().now().tick + kOrphanExitTimeout;
    }
    std::this_thread::sleep_for(kLockPollInterval);
  }
}

}  // namespace

Result<CoordinatorLock> CoordinatorLock::acquire_for_change(const std::string& directory,
                                                            const LockHolder& holder) {
  return acquire(directory, holder, SocketAccess{});
}

Result<CoordinatorLock> CoordinatorLock::acquire_for_service(const std::string& directory,
                                                             const LockHolder& holder,
                                                             const SocketAccess& access) {
  LockHolder service = holder;
  service.is_service = true;
  return acquire(directory, service, access);
}

Result<CoordinatorLock> CoordinatorLock::acquire(const std::string& directory,
                                                 const LockHolder& holder,
                                                 const SocketAccess& access) {
  ASSIGN_OR_RETURN(auto change, acquire_change_lock(directory, holder));
  const Tick deadline = SystemClock().now().tick + kYieldTimeout;
  auto hosting = acquire_hosting_lock(directory);
  for (int attempt = 0; !hosting; ++attempt) {
    if (hosting.error().code != Code::Unavailable) return std::move(hosting).error();
    if (SystemClock().now().tick > deadline) {
      return Error{Code::TimedOut,
                   "another skep command did not release the coordinator lock. If it is suspended "
                   "(Ctrl-Z), resume or terminate it, then retry"};
    }
    constexpr int kAttemptsPerRequest = 10;  // The holder needs one loop iteration to react.
    if (attempt % kAttemptsPerRequest == 0) {
      // Only the lock shows whether the holder has yielded, so the response is ignored.
      [[maybe_unused]] auto response =
          call_coordinator(directory, YieldRequest{}, kLoopInterval * 5);
    }
    std::this_thread::sleep_for(kLockPollInterval);
    hosting = acquire_hosting_lock(directory);
  }
  ASSIGN_OR_RETURN(auto server, listen_control(directory, access));
  return CoordinatorLock(std::move(change), std::move(*hosting), std::move(server));
}

Result<CoordinatorLock> CoordinatorLock::acquire_for_reading(const std::string& directory) {
  ASSIGN_OR_RETURN(auto hosting, acquire_hosting_lock(directory));
  ASSIGN_OR_RETURN(auto server, listen_control(directory));
  return CoordinatorLock(std::nullopt, std::move(hosting), std::move(server));
}

void CoordinatorLock::publish(const View& view) {
  view_ = view;
  if (view.followed_operation != hand_over_) hand_over_ = 0;
}

void CoordinatorLock::pump(Tick now) {
  if (change_lock_ && view_ && !request_handler_)
    change_lock_->set_activity(describe_activity(*view_), now);
  server_->pump(
      [this](const ControlRequest& request, const Peer& peer) {
        return peer.is_owner ? handle(request, peer) : handle_member(request, peer);
      },
      now);
}

std::optional<Json> CoordinatorLock::handle_member(const ControlRequest& request,
                                                   const Peer& peer) {
  if (!authorizer_) return refusal_response({Code::Refused, "only the service serves its group"});
  if (const auto allowed = authorizer_(request, peer); !allowed)
    return refusal_response(allowed.error());
  std::optional<Json> response = handle(request, peer);
  if (response) hide_secrets_from_member(*response);
  return response;
}

std::optional<Json> CoordinatorLock::handle(const ControlRequest& request, const Peer& peer) {
  if (std::holds_alternative<YieldRequest>(request)) {
    yield_requested_ = !change_lock_;
    return Json{{"yielding", yield_requested_}};
  }
  if (const auto* hand_over = std::get_if<HandOverRequest>(&request)) {
    const bool following = view_ && view_->followed_operation == hand_over->operation;
    if (following) hand_over_ = hand_over->operation;
    return Json{{"following", following}};
  }
  if (std::holds_alternative<ViewRequest>(request)) {
    if (!view_ || !is_view_settled(*view_)) return std::nullopt;
    return Json{{"view", encode_view(*view_)}};
  }
  if (const auto* events = std::get_if<EventsRequest>(&request); events != nullptr && ledger_) {
    return Json{{"events", encode_events(ledger_->events(events->node, events->last))}};
  }
  if (request_handler_) return request_handler_(request, peer);
  return Json{{"error", "no service is running to handle this request"}};
}

}  // namespace skep::coordinator
