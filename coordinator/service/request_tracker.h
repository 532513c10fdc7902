// Tracks the requests that commands submit to `skep serve`, which runs one at a time.
//
// From before it starts until it finishes, a request is stored as facts (key-value entries) in
// the ledger, the coordinator's database. A restarted service resumes it under the same number.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/api/control/control_request.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/lock_holder.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

struct SubmittedRequest {
  std::uint64_t number = 0;  // Starts at 1, and is unique within a ledger.
  ChangeRequest params;
  LockHolder holder;  // The client that requested it.
};

struct RequestOutcome {
  std::optional<View> view;    // The cluster's status when the request ended.
  std::optional<Error> error;  // Set instead of `view` if the run itself failed.
  std::string last_stopped;    // For Down: the member that stopped last, and its position.
};

class RequestTracker {
 public:
  /// Restores the unfinished request in `facts`, if there is one.
  explicit RequestTracker(const Facts& facts);

  /// Returns the facts that record a new request. Write them to the ledger, then call commit().
  /// Fails with Code::Unavailable if another request is running.
  Result<FactUpdates> prepare(const ChangeRequest& params, const LockHolder& holder);
  /// Makes the prepared request current if `persisted`, and discards it otherwise.
  void commit(bool persisted);

  /// Returns the request to run, or null if the service should only monitor.
  const SubmittedRequest* current() const { return current_ ? &*current_ : nullptr; }
  /// Sets interrupted() if `number` is the current request.
  void interrupt(std::uint64_t number);
  bool interrupted() const { return interrupted_; }

  /// Sets the status snapshot that progress() reports for the current request.
  void set_view(const View& view) { view_ = view; }
  /// Finishes the current request. Returns the updates that remove it from the ledger.
  FactUpdates finish(RequestOutcome outcome);

  /// Returns the response to a ProgressRequest. Only the latest two requests are known.
  Json progress(std::uint64_t number) const;

 private:
  std::uint64_t last_number_ = 0;
  std::optional<SubmittedRequest> prepared_;  // Not in the ledger yet.
  std::optional<SubmittedRequest> current_;
  bool interrupted_ = false;
  std::optional<View> view_;  // The latest status during the current request.
  /// By request number. The next request may start before a client has fetched its outcome.
  std::map<std::uint64_t, RequestOutcome> outcomes_;
};

/// Removes the request that a stopped service left in the ledger. Returns its command, such as
/// "skep down", or "" if there was none.
Result<std::string> abandon_request(Ledger& ledger);

/// The decoded result of RequestTracker::progress().
struct RequestProgress {
  std::optional<View> view;
  bool finished = false;
  RequestOutcome outcome;  // Valid if `finished`.
};
/// Fails with Code::NotFound if the service no longer knows the request.
Result<RequestProgress> decode_progress(const Json& document);

}  // namespace skep::coordinator
