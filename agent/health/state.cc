#include "agent/health/state.h"

#include <optional>
#include <utility>

namespace skep::agent {

bool HealthState::member_expected() const {
  const auto& spec = context.spec;
  return spec.galera.run && !spec.galera.stopped && !spec.down &&
         spec.target_stage >= protocol::Stage::Serving;
}

void HealthState::set_running(bool is_running, Tick now) {
  const std::optional<bool> before = std::exchange(container_running, is_running);
  if (before.value_or(false) == is_running) return;
  run = {.started_at = now, .applied_at = now, .may_have_served = !before.has_value()};
  schedule(arbitrator() ? ProbeId::Arbitrator : ProbeId::Member, now);
  if (!is_running) {
    member = {};
    good_samples = 0;
    return;
  }
  start_unreported = true;
  check_container = true;
  for (const ProbeId probe : {ProbeId::Container, ProbeId::DataDirectory, ProbeId::SetAside}) {
    schedule(probe, now);
  }
}

}  // namespace skep::agent
