#include "agent/reconcilers/host/time/decide.h"

#include <algorithm>
#include <cstdlib>

#include "common/time.h"

namespace skep::agent::time {
namespace {

/// A clock further off than this makes certificates and leases doubtful.
constexpr Duration kClockOffMost{1'000};

}  // namespace

Result<Decision> decide(const Facts& facts) {
  const auto active = std::ranges::find_if(facts.services, &Service::active);
  if (active == facts.services.end()) {
    const auto there = std::ranges::find_if(facts.services, &Service::there);
    if (there != facts.services.end()) {
      return Change{.words = "start " + there->unit,
                    .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = there->unit},
                    .revives = true};
    }
  }
  // What stood comes back without a time server; health tells how far off the clock is.
  if (facts.stood_here) return Satisfied{};
  if (active == facts.services.end()) {
    return refusal(Reason::NoTimeService, "nobody keeps this clock",
                   {.cause = "certificates and leases need clocks that agree",
                    .evidence = {"neither chrony nor systemd-timesyncd is installed"},
                    .fix = {"install chrony, or systemd-timesyncd, from the host's own sources"}});
  }
  if (!facts.offset) {
    return Wait{.reason = Reason::NoTimeSource,
                .words = active->unit + ": no time server has answered yet"};
  }
  if (Duration(std::abs(facts.offset->count())) > kClockOffMost) {
    return Wait{.reason = Reason::ClockAdjusting,
                .words = "the clock is " + std::to_string(facts.offset->count()) + " ms off; " +
                         active->unit + " is setting it"};
  }
  return Satisfied{};
}

}  // namespace skep::agent::time
