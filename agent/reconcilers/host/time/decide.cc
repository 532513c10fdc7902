#include "agent/reconcilers/host/time/decide.h"

#include <algorithm>
#include <cstdlib>

#include "common/reasons/host.h"
#include "common/time.h"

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

}  // namespace skep::agent::time
