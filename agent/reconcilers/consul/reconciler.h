// The room that runs Consul and waits until its quorum stands.

#pragma once

#include "agent/reconcile/context.h"
#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

class ConsulRoom : public Room {
 public:
  explicit ConsulRoom(const Context& context);

  std::string_view name() const override { return protocol::reconciler::kConsul; }
  protocol::Stage stage() const override { return protocol::Stage::Quorate; }
  std::vector<Effect> looks() const override { return consul::looks(); }
  std::vector<Effect> further_looks(std::span<const Answer> seen) const override {
    return consul::further_looks(seen, wanted_.consul.regain);
  }
  Judged judge(std::span<const Answer> seen) const override;
  Result<Decision> decide(std::span<const Answer> seen) const override {
    return judge(seen).decision;
  }
  Findings found(std::span<const Answer> seen) const override { return *judge(seen).found; }

  /// The leader's catalogue holds this node: gossip and raft have both met.
  std::vector<Effect> proof() const override;
  Result<void> proved(std::span<const Answer> seen) const override;

 private:
  mutable Wanted wanted_;  // completed at the first look: most goals send nobody back here
};

}  // namespace skep::agent::consul
