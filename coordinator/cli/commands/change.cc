#include "coordinator/cli/commands/change.h"

#include <cstdlib>

#include "coordinator/cli/commands/follow.h"
#include "coordinator/cli/commands/progress.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/up_end.h"
#include "coordinator/limits.h"
#include "coordinator/runtime/service/operation_tracker.h"

namespace skep::coordinator {
namespace {

/// Nobody waits for the end of this command any more, and whoever runs it again is not to find the
/// cluster held.  Ends at once, as a kill would: what was begun is in the ledger.
[[noreturn]] void leave(const Call& call) {
  tell("skep: whoever started this command is gone, so it ends here; `" + again(call) +
       "` goes on with it (nohup keeps one running)\n");
  std::_Exit(static_cast<int>(Exit::Interrupted));
}

int told_held(const Call& call, const std::string& cluster, const Holder& holder) {
  if (call.json) {
    print_document(held_document(call.command, cluster, SystemClock().now().utc, holder));
  } else {
    tell(held_text(cluster, holder, progress_style(call)));
  }
  return static_cast<int>(Exit::Held);
}

}  // namespace

Result<void> keep_recovered(const Place& place, const View& view) {
  // One that was refused has changed nothing: what was written since waits for the next `up`.
  return view.recovers && !is_applied(place) ? keep_applied(place) : Result<void>{};
}

std::string last_stopped(const Ledger& ledger) {
  const auto node = ledger.fact("last_stopped");
  const auto position = ledger.fact("last_stopped_position");
  if (!node || node->empty()) return "";
  return *node + (position && !position->empty() ? " at " + *position : "");
}

std::variant<Seat, int> take_seat(const Call& call, const Place& place) {
  const std::string& cluster = place.config.cluster;
  if (auto made = make_state_folder(place); !made) return fail(call, cluster, made.error());
  if (auto may = may_look_inside(place); !may) return fail(call, cluster, may.error());
  auto seat =
      Seat::to_change(place.folder, this_process("skep " + call.command, SystemClock().now().utc));
  if (seat) return std::move(*seat);
  if (seat.error().code != Code::Unavailable) return fail(call, cluster, seat.error());
  const Holder holder = read_holder(place.folder).value_or(Holder{.command = "another command"});
  return told_held(call, cluster, holder);
}

std::optional<int> drop_recorded(const Call& call, const Place& place) {
  if (!has_ledger(place)) return std::nullopt;
  auto ledger = open_ledger(place);
  if (!ledger) return fail(call, place.config.cluster, ledger.error());
  auto dropped = drop_change(**ledger);
  if (!dropped) return fail(call, place.config.cluster, dropped.error());
  if (!dropped->empty()) {
    tell("skep: the service was stopped in the middle of a `" + *dropped +
         "`, and will not go on with it after this `skep " + call.command + "`\n");
  }
  return std::nullopt;
}

std::variant<Seat, int> take_seat_to_change(const Call& call, const Place& place) {
  auto taken = take_seat(call, place);
  if (std::holds_alternative<int>(taken)) return taken;
  if (const auto status = drop_recorded(call, place)) return *status;
  return taken;
}

namespace {

Result<Changed> change_here(const Call& call, const Place& place, Seat& seat,
                            const Request& request) {
  auto ledger = open_ledger(place);
  if (!ledger) return std::move(ledger).error();
  if (request.aim == Aim::Up || request.aim == Aim::Recover) {
    if (auto may = may_apply(place, **ledger); !may) return std::move(may).error();
  }
  if (request.aim == Aim::Up) {
    if (auto kept = keep_applied(place); !kept) return std::move(kept).error();
  }
  seat.show(**ledger);
  const auto provider = make_provider(place, ClusterId((*ledger)->fact("cluster").value_or("")));
  const auto installer = make_installer(place);
  catch_interrupts();
  ShownProgress progress(call);
  Caller caller;
  const Host host{.changed =
                      [&](const View& view) {
                        // Now, since it may be killed; what fails is tried and told at its end.
                        [[maybe_unused]] const auto kept = keep_recovered(place, view);
                        seat.show(view);
                        progress.show(cleaned(view));
                      },
                  .stop =
                      [&] {
                        const Tick now = SystemClock().now().tick;
                        seat.pump(now);
                        if (caller.gone(now)) leave(call);
                        return interrupted();
                      },
                  .wakes = seat.descriptor()};
  auto view = run(place.config, request,
                  Doors{.provider = *provider,
                        .installer = *installer,
                        .ledger = **ledger,
                        .folder = place.folder,
                        .agent_version = agent_version()},
                  host);
  progress.end();
  if (!view) return std::move(view).error();
  if (auto kept = keep_recovered(place, *view); !kept) return std::move(kept).error();
  return Changed{.view = cleaned(std::move(*view)), .last = clean(last_stopped(**ledger))};
}

}  // namespace

std::variant<Changed, int> change(const Call& call, const Place& place, const Request& request) {
  const std::string& cluster = place.config.cluster;
  const std::vector<std::string> next{again(call)};
  auto begun = ask_service(place, request);
  if (!begun && begun.error().code == Code::Refused) return fail(call, cluster, begun.error());
  if (!begun) return fail(call, cluster, begun.error(), next);
  if (begun->holder) return told_held(call, cluster, *begun->holder);
  if (begun->number != 0) {
    auto followed = follow(call, place, begun->number);
    if (!followed) return fail(call, cluster, followed.error(), next);
    return std::move(*followed);
  }
  auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto changed = change_here(call, place, std::get<Seat>(taken), request);
  if (!changed) return fail(call, cluster, changed.error(), next);
  return std::move(*changed);
}

int exit_of(const View& view, bool reached) {
  if (view.interrupted) return static_cast<int>(Exit::Interrupted);
  if (view.failed) return static_cast<int>(exit_for(view.failed->code));
  return static_cast<int>(reached ? Exit::Done : Exit::NotDone);
}

int told_up(const Call& call, const Changed& changed) {
  const int exit_code = exit_of(changed.view, as_asked(changed.view));
  if (call.json) {
    print_document(up_document(changed.view, exit_code));
  } else {
    print(up_end_text(changed.view, result_style(call), again(call), changed.served));
  }
  return exit_code;
}

}  // namespace skep::coordinator
