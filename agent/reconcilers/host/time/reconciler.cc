#include "agent/reconcilers/host/time/reconciler.h"

#include <algorithm>
#include <cstdlib>

#include "common/reasons/host.h"
#include "common/time.h"
#include "protocol/report/operating_system.h"

namespace skep::agent::time {
namespace {

/// A larger offset makes certificates and leases unreliable.
constexpr Duration kMaxClockOffset{1'000};

}  // namespace

Result<Decision> decide(const Facts& facts) {
  const auto active = std::ranges::find_if(facts.services, &Service::active);
  if (active == facts.services.end()) {
    const auto installed = std::ranges::find_if(facts.services, &Service::installed);
    if (installed != facts.services.end()) {
      return Change{.description = "start " + installed->unit,
                    .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = installed->unit},
                    .restores_service = true};
    }
  }
  // An existing node must come back even without a time server. Its health shows the offset.
  if (facts.joined_quorum) return Satisfied{};
  if (active == facts.services.end()) {
    return refusal(
        Reason::NoTimeService, "no time synchronization service is installed",
        {.cause = "Certificates and leases require synchronized clocks.",
         .evidence = {"neither chrony nor systemd-timesyncd is installed"},
         .fix = {"Install chrony or systemd-timesyncd on the node, then run `skep up`."}});
  }
  if (!facts.offset) {
    return Wait{.reason = Reason::NoTimeSource,
                .message = "waiting for " + active->unit + " to reach a time server"};
  }
  if (Duration(std::abs(facts.offset->count())) > kMaxClockOffset) {
    return Wait{.reason = Reason::ClockAdjusting,
                .message = "the clock is " + std::to_string(facts.offset->count()) + " ms off; " +
                           active->unit + " is correcting it"};
  }
  return Satisfied{};
}

TimeReconciler::TimeReconciler(const Context& context)
    : in_container_(protocol::is_container(context.host)) {}

std::vector<Effect> TimeReconciler::probes() const {
  return in_container_ ? std::vector<Effect>{} : time::probes();
}

std::vector<Effect> TimeReconciler::follow_up_probes(std::span<const EffectResult> results) const {
  return in_container_ ? std::vector<Effect>{} : time::follow_up_probes(results);
}

Result<Decision> TimeReconciler::decide(std::span<const EffectResult> results) const {
  if (in_container_) return Satisfied{};
  ASSIGN_OR_RETURN(auto facts, read(results));
  return time::decide(facts);
}

Findings TimeReconciler::findings(std::span<const EffectResult> results) const {
  if (in_container_) return {.time = {.source = "container host", .offset = Duration(0)}};
  const auto facts = read(results);
  if (!facts) return {};
  Findings found;
  for (const Service& service : facts->services) {
    if (service.active && found.time.source.empty()) found.time.source = service.unit;
  }
  found.time.offset = facts->offset;
  return found;
}

}  // namespace skep::agent::time
