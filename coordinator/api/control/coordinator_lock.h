// Seat: the right to host the coordinator for one command, and the control socket that comes with
// it.
//
// A changing command takes the change lock, then the seat; a reader that sits there
// is asked to give way.  A reader that finds the seat taken asks whoever sits there.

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
#include "coordinator/model/ledger.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

class CoordinatorLock {
 public:
  /// Code::Unavailable: another command changes the cluster.  Code::TimedOut: a reader does not
  /// give way.
  static Result<CoordinatorLock> acquire_for_change(const std::string& directory, const LockHolder& holder);
  /// A service's, which changes, too, for others.  Errors as of to_change().
  static Result<CoordinatorLock> acquire_for_service(const std::string& directory, const LockHolder& holder,
                               const SocketAccess& access);
  /// Code::Unavailable: somebody sits there already; ask_host().
  static Result<CoordinatorLock> acquire_for_reading(const std::string& directory);

  /// What readers are answered from; `ledger` outlives the seat.
  void publish(const View& view) { view_ = view; }
  void publish(const Ledger& ledger) { ledger_ = &ledger; }

  /// Answers what only a service is asked; lives no longer than what it refers to.
  using OperationHandler = std::function<Json(const ControlRequest& question, const Peer& peer)>;
  void set_operation_handler(OperationHandler handler) { operation_handler_ = std::move(handler); }

  /// From the loop, often: answers readers.
  void pump(Tick now);
  /// Readable when somebody asks.
  int descriptor() const { return server_->descriptor(); }
  /// A changing command wants the seat; never true of a seat to change.
  bool yield_requested() const { return yield_requested_; }

 private:
  CoordinatorLock(std::optional<ChangeLock> change, FileLock hosting, std::unique_ptr<ControlServer> server)
      : change_lock_(std::move(change)), hosting_lock_(std::move(hosting)), server_(std::move(server)) {}
  static Result<CoordinatorLock> acquire(const std::string& directory, const LockHolder& holder, const SocketAccess& access);
  std::optional<Json> handle(const ControlRequest& request, const Peer& peer);

  std::optional<ChangeLock> change_lock_;
  FileLock hosting_lock_;
  std::unique_ptr<ControlServer> server_;
  std::optional<View> view_;
  const Ledger* ledger_ = nullptr;
  OperationHandler operation_handler_;
  bool yield_requested_ = false;
};

/// Agents have had the time to speak: before that everybody seems lost.
bool is_view_settled(const View& view);

/// What the busiest node does: "sw3, packages".
std::string describe_activity(const View& view);

}  // namespace skep::coordinator
