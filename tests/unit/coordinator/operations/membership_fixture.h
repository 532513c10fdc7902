// A running cluster for the tests of replacing and removing machines.

#pragma once

#include <gmock/gmock.h>

#include <algorithm>

#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {

class MembershipTest : public testing::Test {
 protected:
  MembershipTest() { harness.cluster.reports_roles = true; }

  /// Lists sw1 to sw`count` in skep.yaml, and runs `skep up`.
  View scale_to(int count, std::vector<NodeId> confirmed = {}) {
    harness.config().nodes.clear();
    for (int i = 1; i <= count; ++i) harness.config().nodes.push_back({.name = node(i)});
    return harness.run(UpRequest{.confirmed_removals = std::move(confirmed)});
  }
  View operate(OperationParams params) {
    return harness.run(
        OperateRequest{.operation = std::move(params), .token = std::to_string(++commands)});
  }
  View abort_operation() {
    const OperationId id = harness.ledger().get(fact::kOperations).at(0).id;
    return harness.run(OperateRequest{.abort_operation = id});
  }
  /// Cuts the power of a machine that cannot be started again.
  void lose(const NodeId& machine) {
    harness.power_off(machine);
    harness.provider.fail(machine, 1'000'000);
  }
  /// Calls `fault` once, when an operation reaches a step of this kind.
  void at_step(StepKind kind, std::function<void()> fault) {
    harness.on_step = [this, kind, fault](Duration) mutable {
      const auto& all = harness.ledger().facts().get(fact::kOperations);
      if (fault && !all.empty() && all.back().steps[all.back().current].kind == kind)
        std::exchange(fault, nullptr)();
    };
  }

  /// Each returns machine names, sorted and separated by spaces.
  std::string members() {
    std::vector<NodeId> names;
    for (const fakes::FakeAgent* agent : harness.agents()) {
      if (agent->database.primary) names.push_back(agent->node());
    }
    std::ranges::sort(names);
    return join_names(names);
  }
  std::string servers() { return join_names(harness.ledger().facts().nodes_with(fact::kServer)); }
  std::string recorded() { return join_names(harness.ledger().facts().nodes()); }

  /// Appends each distinct result of `probe` to `history`.
  void track(std::function<std::string()> probe) {
    history.clear();
    harness.on_step = [this, probe](Duration) {
      if (history.empty() || history.back() != probe()) history.push_back(probe());
    };
  }

  static std::string error_of(const View& view) { return view.error ? view.error->message : ""; }
  static ReasonCode reason_of(const View& view) {
    return view.error ? view.error->reason : Reason::None;
  }

  BringUp harness;
  std::vector<std::string> history;
  int commands = 0;
};

}  // namespace skep::coordinator
