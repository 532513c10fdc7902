// Probes all preconditions in rounds, and repairs or reports those that are not met. Pure.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "agent/preconditions/precondition.h"

namespace skep::agent::preconditions {

/// Effects to execute in order.
struct Batch {
  std::vector<Effect> effects;
  bool on_open_connection = false;  // See Repair.
};

/// What the monitor needs from the reconcile loop.
struct Requests {
  std::vector<std::string_view> reconcilers;  // Each should make a pass.
  bool retry_all = false;  // An obstacle is gone, so failed reconcilers need not back off.
};

class Monitor {
 public:
  /// Call this for each new spec. The monitor is idle unless the cluster has been brought up.
  void set_spec(const protocol::NodeSpec& spec);
  /// It is also idle until this is called, because a new node lacks much of what it checks.
  void on_prepared() { prepared_ = true; }
  /// Starts the next round as soon as possible.
  void probe_now() { round_due_ = Tick{}; }

  /// Returns when to call next(), or nullopt while the monitor is idle or awaits results.
  std::optional<Tick> due() const;
  /// Returns at least one effect. Call on_results() exactly once with their results.
  Batch next(const Node& node, Tick now);
  Requests on_results(const Node& node, Results results, Tick now);

  const protocol::PreconditionStatus& status() const { return status_; }
  /// A drain task precedes each planned stop. Returns true from its arrival until status() includes
  /// every problem that existed by then.
  bool is_rechecking() const { return rechecking_ && prepared_; }
  /// Returns the restart of Docker that would repair a precondition, if it is allowed.
  const std::optional<DockerRestart>& docker_restart() const { return docker_restart_; }

 private:
  /// The steps of a round. Docker's unit comes first, because a request would start the daemon.
  enum class Step : std::uint8_t { InspectDocker, Probe, Repair };

  struct Unmet {
    Problem problem;
    Tick first_seen{};
    Tick last_seen{};
    std::size_t attempts = 0;  // To repair it.
    Tick next_attempt{};
    std::string failure{};          // Of the last attempt.
    bool assumed_repaired = false;  // See Problem::unverifiable.
  };

  Probes probes_for(const Precondition& precondition, const Node& node) const;
  Node with_claim(Node node) const;
  void on_docker_unit(const EffectResult& result, Tick now);
  void on_probes(const Node& node, Results results, Tick now, Requests& requests);
  void on_repair(const EffectResult& result, Tick now);
  void attempt_repair(const Precondition& precondition, Tick now, Requests& requests);
  void resolve(const Precondition& precondition, Tick now);
  void record_repair(ReasonCode reason, const Problem& problem, Tick now);
  void update_status(const Node& node, Tick now);

  bool enabled_ = false;
  bool prepared_ = false;
  bool rechecking_ = false;
  bool in_flight_ = false;
  bool spec_changed_ = false;  // Since the effects in flight were requested.
  Step step_ = Step::InspectDocker;
  Tick round_due_{};
  Tick high_cost_due_{};
  Tick slow_probes_due_{};
  Tick table_probes_due_{};
  UnitStatus docker_;
  std::optional<Claim> claim_;
  std::vector<std::pair<const Precondition*, std::size_t>> probed_;  // With its number of effects.
  std::deque<std::pair<ReasonCode, Repair>> repairs_;                // Still to do in this round.
  std::map<ReasonCode, Unmet> unmet_;
  std::optional<DockerRestart> docker_restart_;
  std::vector<Tick> docker_restarts_;  // When they were requested, within the last hour.
  protocol::PreconditionStatus status_;
};

}  // namespace skep::agent::preconditions
