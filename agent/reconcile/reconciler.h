// Room: one piece of node work.  Pure: it is given answers and gives effects.
//
//   looks    what it must see before it can say anything; changes nothing
//   decide   the one next change, that nothing is missing, what it waits for, or why a person must
//   act proof    how to see from outside, by another road, that it is so
//
// A room keeps no memory.  After a crash anywhere it looks afresh, and ends the same.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "agent/effects/effect.h"
#include "common/explanation.h"
#include "common/reason.h"
#include "common/result.h"
#include "protocol/messages.h"

namespace skep::agent {

struct Change {
  std::string description;  // "create volume group skep", as the operator reads it
  Effect effect;
  bool disruptive = false;  // wants a permit where the node serves
  bool publish_only = false;       // nothing on this node changes by it: a paused one does it, too
  bool restores_service = false;  // what died, hangs or is gone: nobody wants that left so (`drift: report`)
  /// An answer that the effect may give and that is no failure although it is not
  /// success ("already in a swarm" is looked at again, not believed).  Twice in a
  /// row it is a failure.
  bool reprobe_on_failure = false;
  /// With look_again_on_failure: distinguishes this change from others of the same reconciler, so
  /// that failures of two different changes do not count as a repeated failure.
  std::string retry_key;
  /// An HTTP body that holds this is a failure whatever its status: the engine
  /// tells what went wrong in the middle of a pull in its stream.
  std::string failure_marker;
  /// Reported if the change fails, unless the effect's error has a reason of its own.
  Reason failure_reason = Reason::ChangeFailed;
  Explanation failure_explanation;
};

/// The change to make once a wait has lasted for `limit` with the same reason and progress.
struct TimeoutAction {
  Duration timeout;
  Change change;
  /// The cause may lie elsewhere: each time that it did not help, the limit is twice as long.
  bool exponential = false;
};

/// A Reason without a default value, so that an aggregate that omits it does not compile.
class RequiredReason {
 public:
  RequiredReason(Reason reason) : reason_(reason) {}  // NOLINT(google-explicit-constructor)
  operator Reason() const { return reason_; }         // NOLINT(google-explicit-constructor)

 private:
  Reason reason_;
};

/// Nothing to do now but to look again: somebody else must do his part first.
struct Wait {
  RequiredReason reason;
  std::string message;  // "Consul's first leader: 2 of 3 servers there"
  Explanation explanation{};
  Duration recheck_after{1000};  // look again after so long, or at an event before that
  std::optional<TimeoutAction> on_timeout{};
  /// Observed values, such as a seqno, whose change restarts the timeout of `in_vain`. They are
  /// only compared, never shown.
  std::vector<std::string> progress{};
};

struct Satisfied {};

using Decision = std::variant<Satisfied, Change, Wait>;

using protocol::Findings;

class Reconciler {
 public:
  virtual ~Reconciler() = default;

  virtual std::string_view name() const = 0;
  virtual protocol::Stage stage() const = 0;
  virtual std::vector<Effect> probes() const = 0;

  /// What only the answers of looks() make it possible to ask, say about the device
  /// that a file names.  Asked after those; whoever is given `seen` sees both, in order.
  virtual std::vector<Effect> follow_up_probes(std::span<const EffectResult> /*seen*/) const { return {}; }

  /// `seen` answers looks() and further_looks(), in order. Returns a refusal() if the operator must
  /// act; any other error is retried.
  virtual Result<Decision> decide(std::span<const EffectResult> results) const = 0;

  /// May be empty only where a look of decide() was itself from outside.
  virtual std::vector<Effect> verification_probes() const = 0;
  virtual Result<void> verify(std::span<const EffectResult> results) const = 0;

  struct Evaluation {
    Result<Decision> decision;
    std::optional<Findings> findings{};  // nothing: found() is asked
  };
  /// decide() and found() by one reading of the answers, where that is dear.
  virtual Evaluation evaluate(std::span<const EffectResult> results) const { return {decide(results)}; }

  /// Called with the answers of the last look.
  virtual Findings findings(std::span<const EffectResult> /*seen*/) const { return {}; }
  virtual protocol::JoinTokens secrets(std::span<const EffectResult> /*seen*/) const { return {}; }
};

}  // namespace skep::agent
