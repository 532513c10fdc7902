// The room that says what the database's folder holds and where its state stands.
//
// It never starts a member, and never recovers a directory without a state.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/position/decide.h"

namespace skep::agent::census {

class CensusRoom : public Room {
 public:
  explicit CensusRoom(const Context& context);

  std::string_view name() const override { return "census"; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> looks() const override { return census::looks(wanted_.spec); }
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override;

  /// None: its looks are from outside the database already.
  std::vector<Effect> proof() const override { return {}; }
  Result<void> proved(std::span<const Answer> /*seen*/) const override { return {}; }

  /// "data", "running", "epoch" and, as soon as it is known, "position"; "ahead_of": where the
  /// group stood that made this member disown its state; "foreign": somebody else put this state
  /// here.
  Found found(std::span<const Answer> seen) const override;

 private:
  Wanted wanted_;
};

}  // namespace skep::agent::census
