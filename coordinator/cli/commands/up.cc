// skep up: makes it so; run again, it goes on where it was.

#include "coordinator/cli/commands/up.h"

#include "coordinator/cli/commands/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/guests.h"
#include "coordinator/cli/commands/purchase.h"
#include "coordinator/cli/commands/replace.h"
#include "coordinator/cli/commands/terminal.h"

namespace skep::coordinator {

int up_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  Place& place = *std::get<std::unique_ptr<Place>>(opened);
  if (!call.yes && !stdin_is_terminal()) {
    return fail(call, place.config.cluster, Exit::Refused,
                "without a terminal `up` wants --yes; nothing was changed",
                {"skep plan", again(call) + " --yes"});
  }
  return bring_up(call, place);
}

int bring_up(const Call& call, Place& place) {
  if (const auto status = end_replaced(call, place)) return *status;
  if (const auto status = end_cancelled(call, place)) return *status;
  if (place.agreed.empty()) {
    auto agreed = agree_to_order(call, place);
    if (const int* status = std::get_if<int>(&agreed)) return *status;
    place.agreed = std::move(std::get<softlayer::Agreement>(agreed));
  }
  const auto ended = change(
      call, place, Request{.aim = Aim::Up, .until = call.until, .lose_after = call.lose_after});
  if (const int* status = std::get_if<int>(&ended)) return *status;
  const Changed& changed = std::get<Changed>(ended);
  close_replaced(place, changed.view);
  return told_up(call, changed);
}

}  // namespace skep::coordinator
