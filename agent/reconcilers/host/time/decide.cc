#include "agent/reconcilers/host/time/decide.h"

#include <algorithm>
#include <cstdlib>

#include "common/time.h"

namespace skep::agent::time {
namespace {

/// A clock further off than this makes certificates and leases doubtful.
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
  // What stood comes back without a time server; health tells how far off the clock is.
  if (facts.joined_quorum) return Satisfied{};
  if (active == facts.services.end()) {
    return refusal(Reason::NoTimeService, "nobody keeps this clock",
                   {.cause = "certificates and leases need clocks that agree",
                    .evidence = {"neither chrony nor systemd-timesyncd is installed"},
                    .fix = {"install chrony, or systemd-timesyncd, from the host's own sources"}});
  }
  if (!facts.offset) {
    return Wait{.reason = Reason::NoTimeSource,
                .message = active->unit + ": no time server has answered yet"};
  }
  if (Duration(std::abs(facts.offset->count())) > kMaxClockOffset) {
    return Wait{.reason = Reason::ClockAdjusting,
                .message = "the clock is " + std::to_string(facts.offset->count()) + " ms off; " +
                         active->unit + " is setting it"};
  }
  return Satisfied{};
}

}  // namespace skep::agent::time
