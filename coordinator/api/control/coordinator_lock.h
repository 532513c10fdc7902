// The exclusive right to run a cluster's coordinator, with the control socket on which the holder
// answers other commands.
//
// A command that changes the cluster takes the lock over from a read-only command. A read-only
// command that finds the lock taken queries its holder instead.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/files.h"
#include "common/json.h"
#include "common/result.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class CoordinatorLock {
 public:
  /// Acquires the lock in the state directory. Fails with Code::Unavailable if another command is
  /// changing the cluster, and with Code::TimedOut if a read-only command does not yield in 10 s.
  static Result<CoordinatorLock> acquire_for_change(const std::string& directory,
                                                    const LockHolder& holder);
  /// Like acquire_for_change(), but marks the holder as a service and applies `access`.
  static Result<CoordinatorLock> acquire_for_service(const std::string& directory,
                                                     const LockHolder& holder,
                                                     const SocketAccess& access);
  /// Acquires the lock for a read-only command. Fails with Code::Unavailable if it is taken; query
  /// the holder with call_coordinator() in that case.
  static Result<CoordinatorLock> acquire_for_reading(const std::string& directory);

  /// Set the status snapshot and the database from which clients' requests for the status and the
  /// event log are answered. `ledger` must outlive this object.
  void publish(const View& view);
  void publish(const Ledger& ledger) { ledger_ = &ledger; }

  /// Handles the requests that only a service accepts. Its captures must stay valid while it is
  /// set.
  using RequestHandler = std::function<Json(const ControlRequest& request, const Peer& peer)>;
  void set_request_handler(RequestHandler handler) { request_handler_ = std::move(handler); }

  /// Decides about every request of a peer that is not an owner. Without one, all are refused.
  using Authorizer = std::function<Result<void>(const ControlRequest& request, const Peer& peer)>;
  void set_authorizer(Authorizer authorizer) { authorizer_ = std::move(authorizer); }

  /// Serves waiting clients without blocking. Call it on every iteration of the event loop.
  void pump(Tick now);
  /// Returns a descriptor that becomes readable when pump() has work to do.
  int descriptor() const { return server_->descriptor(); }
  /// Returns true if the lock was acquired for reading and another command now needs it.
  bool yield_requested() const { return yield_requested_; }
  /// Returns true if another command wants to abort the operation that the current run follows.
  bool hand_over_requested() const { return hand_over_ != 0; }

 private:
  CoordinatorLock(std::optional<ChangeLock> change, FileLock hosting,
                  std::unique_ptr<ControlServer> server)
      : change_lock_(std::move(change)),
        hosting_lock_(std::move(hosting)),
        server_(std::move(server)) {}
  static Result<CoordinatorLock> acquire(const std::string& directory, const LockHolder& holder,
                                         const SocketAccess& access);
  std::optional<Json> handle_member(const ControlRequest& request, const Peer& peer);
  std::optional<Json> handle(const ControlRequest& request, const Peer& peer);

  std::optional<ChangeLock> change_lock_;
  FileLock hosting_lock_;
  std::unique_ptr<ControlServer> server_;
  std::optional<View> view_;
  const Ledger* ledger_ = nullptr;
  RequestHandler request_handler_;
  Authorizer authorizer_;
  bool yield_requested_ = false;
  OperationId hand_over_ = 0;
};

/// Returns true if the status in `view` was taken after agents had time to connect. An earlier
/// status would show healthy nodes as lost.
bool is_view_settled(const View& view);

/// Describes the current operation, or else what the least advanced working node is doing
/// ("sw3, packages"). Returns "" if there is neither.
std::string describe_activity(const View& view);

}  // namespace skep::coordinator
