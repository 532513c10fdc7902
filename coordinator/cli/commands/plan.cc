// skep plan: what `up` would do, and why.

#include "coordinator/cli/render/plan.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/look.h"
#include "coordinator/cli/commands/purchase.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/policy/lines.h"

namespace skep::coordinator {

int plan_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const Place& place = *std::get<std::unique_ptr<Place>>(opened);
  const auto seen = look(place);
  if (!seen) return fail(call, place.config.cluster, seen.error());
  const bool settings_compared = may_read_applied(place);
  if (!settings_compared) {
    tell(
        "skep: which settings were changed since the last `up` is not seen by this user, and not "
        "told here: sudo skep plan\n");
  }
  View priced = *seen;
  add_settings(applied_config(place), place.config, priced.plan);
  if (const auto status = price_plan(call, place, priced)) return *status;
  const View view = cleaned(priced);
  if (call.json) {
    print_document(plan_document(view));
  } else {
    print(plan_text(view, result_style(call)));
  }
  return call.exit_code ? static_cast<int>(plan_exit(view, settings_compared)) : 0;
}

}  // namespace skep::coordinator
