// Reserves the IDs under which the containers run, by creating a locked account for each.

#pragma once

#include "agent/effects/results.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/host/users/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::users {

/// Refuses with Reason::UserIdInUse if another entry has the ID or the name of a service user.
Result<Decision> decide(const Facts& facts, const NodeId& node);

class UsersReconciler : public Reconciler {
 public:
  explicit UsersReconciler(const Context& context) : node_(context.spec.node) {}

  std::string_view name() const override { return protocol::reconciler::kUsers; }
  protocol::Stage stage() const override { return protocol::Stage::Prepared; }
  std::vector<Effect> probes() const override { return users::probes(); }
  Result<Decision> decide(std::span<const EffectResult> results) const override {
    ASSIGN_OR_RETURN(const auto facts, read(results));
    return users::decide(facts, node_);
  }

  /// Keeping an existing member down would not protect the files that it already has.
  bool is_tolerable(const Error& /*error*/, std::span<const EffectResult> results) const override {
    return !results.empty() && has_joined_quorum(results.back());
  }

 private:
  NodeId node_;
};

}  // namespace skep::agent::users
