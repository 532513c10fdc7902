#include "coordinator/cli/change.h"

#include <cstdlib>
#include <nlohmann/json.hpp>

#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/progress.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/up_end.h"
#include "coordinator/cli/service_client.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/runtime/service/operation_tracker.h"

namespace skep::coordinator {
namespace {

/// Nobody waits for the end of this command any more, and whoever runs it again is not to find the
/// cluster held.  Ends at once, as a kill would: what was begun is in the ledger.
[[noreturn]] void leave(const Invocation& invocation) {
  tell("skep: whoever started this command is gone, so it ends here; `" +
       retry_command(invocation) + "` goes on with it (nohup keeps one running)\n");
  std::_Exit(static_cast<int>(Exit::Interrupted));
}

int told_held(const Invocation& invocation, const std::string& cluster, const Holder& holder) {
  if (invocation.json) {
    print_document(held_document(invocation.command, cluster, SystemClock().now().utc, holder));
  } else {
    tell(held_text(cluster, holder, progress_style(invocation)));
  }
  return static_cast<int>(Exit::Held);
}

}  // namespace

Result<void> keep_recovered(const ClusterContext& context, const View& view) {
  // One that was refused has changed nothing: what was written since waits for the next `up`.
  return view.recovers && !is_applied(context) ? save_applied_config(context) : Result<void>{};
}

std::string last_stopped(const Ledger& ledger) {
  const auto node = ledger.get(fact::kLastStoppedNode);
  const auto position = ledger.facts().find(fact::kLastStoppedPosition);
  if (node.empty()) return "";
  return node.value + (position ? " at " + to_string(*position) : "");
}

std::variant<Seat, int> take_seat(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  if (auto made = create_state_directory(context); !made)
    return fail(invocation, cluster, made.error());
  if (auto may = check_state_access(context); !may) return fail(invocation, cluster, may.error());
  auto seat = Seat::to_change(context.folder,
                              this_process("skep " + invocation.command, SystemClock().now().utc));
  if (seat) return std::move(*seat);
  if (seat.error().code != Code::Unavailable) return fail(invocation, cluster, seat.error());
  const Holder holder = read_holder(context.folder).value_or(Holder{.command = "another command"});
  return told_held(invocation, cluster, holder);
}

std::optional<int> drop_recorded(const Invocation& invocation, const ClusterContext& context) {
  if (!has_ledger(context)) return std::nullopt;
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, context.config.cluster, ledger.error());
  auto dropped = drop_change(**ledger);
  if (!dropped) return fail(invocation, context.config.cluster, dropped.error());
  if (!dropped->empty()) {
    tell("skep: the service was stopped in the middle of a `" + *dropped +
         "`, and will not go on with it after this `skep " + invocation.command + "`\n");
  }
  return std::nullopt;
}

std::variant<Seat, int> take_seat_to_change(const Invocation& invocation,
                                            const ClusterContext& context) {
  auto taken = take_seat(invocation, context);
  if (std::holds_alternative<int>(taken)) return taken;
  if (const auto status = drop_recorded(invocation, context)) return *status;
  return taken;
}

namespace {

Result<Changed> change_here(const Invocation& invocation, const ClusterContext& context, Seat& seat,
                            const Request& request) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  if (request.aim == Aim::Up || request.aim == Aim::Recover) {
    if (auto may = check_config_change(context, **ledger); !may) return std::move(may).error();
  }
  if (request.aim == Aim::Up) {
    if (auto kept = save_applied_config(context); !kept) return std::move(kept).error();
  }
  seat.show(**ledger);
  catch_interrupts();
  ShownProgress progress(invocation);
  Caller caller;
  const Host host{.changed =
                      [&](const View& view) {
                        // Now, since it may be killed; what fails is tried and told at its end.
                        [[maybe_unused]] const auto kept = keep_recovered(context, view);
                        seat.show(view);
                        progress.show(cleaned(view));
                      },
                  .stop =
                      [&] {
                        const Tick now = SystemClock().now().tick;
                        seat.pump(now);
                        if (caller.gone(now)) leave(invocation);
                        return interrupted();
                      },
                  .wakes = seat.descriptor()};
  auto view = run_coordinator(context, **ledger, request, host);
  progress.end();
  if (!view) return std::move(view).error();
  if (auto kept = keep_recovered(context, *view); !kept) return std::move(kept).error();
  return Changed{.view = cleaned(std::move(*view)), .last = clean(last_stopped(**ledger))};
}

}  // namespace

std::variant<Changed, int> change(const Invocation& invocation, const ClusterContext& context,
                                  const Request& request) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> next{retry_command(invocation)};
  auto begun = ask_service(context, request);
  if (!begun && begun.error().code == Code::Refused)
    return fail(invocation, cluster, begun.error());
  if (!begun) return fail(invocation, cluster, begun.error(), next);
  if (begun->holder) return told_held(invocation, cluster, *begun->holder);
  if (begun->number != 0) {
    auto followed = follow(invocation, context, begun->number);
    if (!followed) return fail(invocation, cluster, followed.error(), next);
    return std::move(*followed);
  }
  auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto changed = change_here(invocation, context, std::get<Seat>(taken), request);
  if (!changed) return fail(invocation, cluster, changed.error(), next);
  return std::move(*changed);
}

int exit_of(const View& view, bool reached) {
  if (view.interrupted) return static_cast<int>(Exit::Interrupted);
  if (view.failed) return static_cast<int>(exit_for(view.failed->code));
  return static_cast<int>(reached ? Exit::Done : Exit::NotDone);
}

int told_up(const Invocation& invocation, const Changed& changed) {
  const int exit_code = exit_of(changed.view, as_asked(changed.view));
  if (invocation.json) {
    print_document(up_document(changed.view, exit_code));
  } else {
    print(up_end_text(changed.view, result_style(invocation), retry_command(invocation),
                      changed.served));
  }
  return exit_code;
}

}  // namespace skep::coordinator
