// Tracks the operations (up, down, recover, pause) that clients ask `skep serve` to run, one at a
// time.
//
// From before it starts until it finishes, an operation is stored as facts (key-value entries) in
// the ledger, the coordinator's database. A restarted service resumes it under the same number.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/api/control/control_request.h"
#include "coordinator/model/ledger.h"
#include "coordinator/model/lock_holder.h"

namespace skep::coordinator {

struct SubmittedRequest {
  std::uint64_t number = 0;  // Starts at 1, and is unique within a ledger.
  ChangeRequest params;
  LockHolder holder;  // The client that requested it.
};

struct RequestOutcome {
  std::optional<View> view;    // The cluster's status when the operation ended.
  std::optional<Error> error;  // Set instead of `view` if the run itself failed.
  std::string last_stopped;    // For Down: the member that stopped last, and its position.
};

class RequestTracker {
 public:
  /// Restores the unfinished operation in `facts`, if there is one.
  explicit RequestTracker(const Facts& facts);

  /// Returns the facts that record a new operation. Write them to the ledger, then call commit().
  /// Fails with Code::Unavailable if another operation is running.
  Result<FactUpdates> prepare(const ChangeRequest& params, const LockHolder& holder);
  /// Makes the prepared operation current if `persisted`, and discards it otherwise.
  void commit(bool persisted);

  /// Returns the operation to run, or null if the service should only monitor.
  const SubmittedRequest* current() const { return current_ ? &*current_ : nullptr; }
  /// Sets interrupted() if `number` is the current operation.
  void interrupt(std::uint64_t number);
  bool interrupted() const { return interrupted_; }

  /// Sets the status snapshot that progress() reports for the current operation.
  void set_view(const View& view) { view_ = view; }
  /// Finishes the current operation. Returns the updates that remove it from the ledger.
  FactUpdates finish(RequestOutcome outcome);

  /// Returns the response to a ProgressRequest. Only the latest operation is known.
  Json progress(std::uint64_t number) const;

 private:
  std::uint64_t last_number_ = 0;
  std::optional<SubmittedRequest> prepared_;  // Not in the ledger yet.
  std::optional<SubmittedRequest> current_;
  bool interrupted_ = false;
  std::optional<View> view_;                 // The latest status during the current operation.
  std::optional<RequestOutcome> outcome_;  // How operation `last_number_` ended.
};

/// Removes the operation that a stopped service left in the ledger. Returns its command, such as
/// "skep down", or "" if there was none.
Result<std::string> abandon_request(Ledger& ledger);

/// The decoded result of RequestTracker::progress().
struct RequestProgress {
  std::optional<View> view;
  bool finished = false;
  RequestOutcome outcome;  // Valid if `finished`.
};
/// Fails with Code::NotFound if the service no longer knows the operation.
Result<RequestProgress> decode_progress(const Json& document);

}  // namespace skep::coordinator
