// Keeps the published ports of other containers registered in Consul. Pure. See README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/registration/plan.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::registration {

class Registrar {
 public:
  void set_spec(const protocol::NodeSpec& spec, Tick now);
  /// A container has changed its state, or events may have been lost.
  void on_docker_event(Tick now);

  /// Returns the effect to start now, if any. Call on_result() exactly once for each.
  std::optional<Effect> next(Tick now);
  void on_result(const EffectResult& result, Tick now);
  /// Returns when to call next(), apart from after each of the other calls.
  std::optional<Tick> due() const { return step_ == Step::Idle && active_ ? due_ : std::nullopt; }

  /// For display: what the last pass could not register, and why. Has at most eight entries.
  const std::vector<std::string>& problems() const { return problems_; }

 private:
  enum class Step : std::uint8_t { Idle, ListServices, ListContainers, Inspect, Apply };

  Effect request() const;
  /// Stores the result of a request that only reads. Returns false if it has failed.
  bool observe(const EffectResult& result);
  const Container* next_to_inspect() const;
  void finish_pass(Tick now);
  void retry_later(Tick now);
  void schedule(Tick when);

  bool active_ = false;   // The node is meant to run Consul.
  bool enabled_ = false;  // If false, a pass only removes services.
  Secret token_;
  std::uint64_t token_version_ = 0;

  Step step_ = Step::Idle;
  bool in_flight_ = false;
  std::optional<Tick> due_;  // The start of the next pass.
  Tick last_event_{};
  Observed observed_;
  Plan plan_;
  std::optional<int> failed_status_;  // The HTTP status of a change that failed in this pass.
  std::optional<Tick> failing_since_;
  Duration retry_delay_{0};
  std::vector<std::string> problems_;
};

}  // namespace skep::agent::registration
