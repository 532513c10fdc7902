// Desk: the changes that others ask the service to make, one at a time.  Pure.
//
// A change is on record (a fact of the ledger) from before it begins until it has
// ended, so that a service that was killed goes on with it under the same number.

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

struct Operation {
  std::uint64_t number = 0;  // from 1 on, never twice of one ledger
  OperationRequest params;
  LockHolder holder;  // who asked for it
};

/// How a change ended.
struct OperationOutcome {
  std::optional<View> view;
  std::optional<Error> error;  // there is no view then
  std::string last_stopped;            // which member was stopped last, and where it stood; of a `down`
};

class OperationTracker {
 public:
  /// What the ledger says: the change under way when it was last written, if any.
  explicit OperationTracker(const Facts& facts);

  /// The facts to be synced before the change begins.  Code::Unavailable: another is under way.
  Result<FactUpdates> prepare(const OperationRequest& params, const LockHolder& holder);
  /// They are synced, or could not be: then it never was.
  void commit(bool persisted);

  /// The one to make now; null: watch.
  const Operation* current() const { return current_ ? &*current_ : nullptr; }
  /// Its asker wants it to end here.
  void interrupt(std::uint64_t number);
  bool interrupted() const { return interrupted_; }

  void set_view(const View& view) { view_ = view; }
  /// The facts that say so.
  FactUpdates finish(OperationOutcome outcome);

  /// {"view", "ended", ...} of a change; {"error"} of one that is not known any more.
  Json progress(std::uint64_t number) const;

 private:
  std::uint64_t last_number_ = 0;
  std::optional<Operation> prepared_;  // not on record yet
  std::optional<Operation> current_;
  bool interrupted_ = false;
  std::optional<View> view_;      // of the change under way
  std::optional<OperationOutcome> outcome_;  // of last_number_
};

/// Ends the change that a stopped service left on record; what it was, "skep down", or nothing.
Result<std::string> abandon_operation(Ledger& ledger);

/// What `progress` said, as the asker reads it.
struct OperationProgress {
  std::optional<View> view;
  bool finished = false;
  OperationOutcome outcome;  // of an end
};
/// Code::NotFound: the service does not know this change any more.
Result<OperationProgress> decode_progress(const Json& document);

}  // namespace skep::coordinator
