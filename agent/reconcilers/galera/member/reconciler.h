// The room that runs this node's member of the database cluster.
//
// It never seeds on its own: README.md of packaging/database says how a token does.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/member/decide.h"

namespace skep::agent::galera {

class GaleraRoom : public Room {
 public:
  explicit GaleraRoom(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kGalera; }
  protocol::Stage stage() const override { return protocol::Stage::Serving; }
  std::vector<Effect> looks() const override { return galera::looks(wanted_.spec); }
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override {
    return galera::further_looks(wanted_.spec, seen);
  }
  Judged judge(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override {
    return judge(seen).decision;
  }

  /// The client port hears and the member says Synced, Primary and the pinned
  /// UUID; stopped or taken off: nobody hears there.
  std::vector<Effect> proof() const override;
  Result<void> proved(std::span<const Answer> seen) const override;

  Findings found(std::span<const Answer> seen) const override { return *judge(seen).found; }

 private:
  protocol::GaleraFindings found_in(const Facts& facts) const;
  bool to_run() const { return !wanted_.spec.down && !wanted_.spec.galera.stopped; }

  Wanted wanted_;
};

}  // namespace skep::agent::galera
