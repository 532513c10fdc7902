#include "coordinator/cli/cluster_reader.h"

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "common/json.h"
#include "common/time.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/api/control/view_codec.h"
#include "coordinator/cli/commands/limits.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/event_json.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

/// A reader that gave way does not come back sooner: ten looks of the one it gave way to.  And it
/// tries for 20 s: a command that starts or ends answers nobody for a moment.
constexpr Duration kSeatChange{10 * kLockTick};
constexpr int kSeatTries = 100;

Tick current_tick() {
  return SystemClock().now().tick;
}

/// Nothing: a changing command wanted the seat.
Result<std::optional<View>> host_a_look(const ClusterContext& context, Seat& seat,
                                        const Request& request, const Shown& shown) {
  auto ledger = open_ledger_or_empty(context);
  if (!ledger) return std::move(ledger).error();
  seat.show(**ledger);
  bool enough = false;
  Tick told{};
  const Host host{.changed =
                      [&](const View& view) {
                        seat.show(view);
                        if (!shown || !worth_showing(view) || current_tick() - told < kWatchEvery)
                          return;
                        told = current_tick();
                        enough = !shown(view);
                      },
                  .stop =
                      [&] {
                        seat.pump(current_tick());
                        return enough || interrupted() || seat.wanted();
                      },
                  .wakes = seat.descriptor()};
  auto view = run_coordinator(context, **ledger, request, host);
  if (!view) return std::move(view).error();
  if (seat.wanted()) return std::optional<View>{};
  return std::optional(std::move(*view));
}

Result<View> ask_for_view(const ClusterContext& context) {
  auto answer = ask_host(context.folder, AskView{}, kAnswerPatience);
  if (!answer) return std::move(answer).error();
  if (json_at(*answer, "view").is_null())
    return Error{Code::Invalid, json_string(*answer, "error")};
  return decode_view(json_at(*answer, "view"));
}

/// Nothing: the seat changes hands just now.
Result<std::optional<View>> look_once(const ClusterContext& context, const Request& request,
                                      const Shown& shown) {
  auto seat = Seat::to_read(context.folder);
  if (seat) return host_a_look(context, *seat, request, shown);
  if (seat.error().code != Code::Unavailable) return std::move(seat).error();
  auto view = ask_for_view(context);
  if (view) return std::optional(std::move(*view));
  if (view.error().code != Code::Unavailable) return std::move(view).error();
  return std::optional<View>{};
}

/// One view, of whoever has it; with `shown` and a request to watch, many until it says false.
Result<View> look_with(const ClusterContext& context, const Request& request,
                       const Shown& shown = {}) {
  if (auto made = create_state_directory(context); !made) return std::move(made).error();
  for (int tries = 0; tries < kSeatTries && !interrupted(); ++tries) {
    auto view = look_once(context, request, shown);
    if (!view) return std::move(view).error();
    if (*view) return std::move(**view);
    std::this_thread::sleep_for(kSeatChange);
  }
  // Its service is stopped, say, and no other command here could take its place.
  if (auto may = check_state_access(context); !may) return std::move(may).error();
  return host_is_still();
}

}  // namespace

Result<View> look(const ClusterContext& context) {
  return look_with(context, Request{.aim = Aim::Look, .patience = kLookPatience});
}

Result<void> watch(const ClusterContext& context, const Shown& shown) {
  const Request request{.aim = Aim::Look, .patience = kLookPatience, .watch = true};
  while (!interrupted()) {
    // Comes back after one view where we are attached, and after the last where we hosted.
    auto view = look_with(context, request, shown);
    if (!view) return std::move(view).error();
    if (interrupted() || !shown(*view)) return {};
    for (Duration waited{0}; waited < kWatchEvery && !interrupted(); waited += kLoopWait) {
      std::this_thread::sleep_for(kLoopWait);
    }
  }
  return {};
}

Result<std::vector<LedgerEvent>> look_at_events(const ClusterContext& context, const NodeId& node,
                                                std::size_t last) {
  if (!has_ledger(context)) return std::vector<LedgerEvent>{};
  const Tick deadline = current_tick() + kAnswerPatience;
  for (;;) {
    auto seat = Seat::to_read(context.folder);
    if (seat) {
      auto ledger = open_ledger_or_empty(context);
      if (!ledger) return std::move(ledger).error();
      return (*ledger)->events(node, last);
    }
    auto answer = ask_host(context.folder, AskEvents{node, last}, kAnswerPatience);
    if (answer) return decode_events(json_at(*answer, "events"));
    if (answer.error().code != Code::Unavailable) return std::move(answer).error();
    if (current_tick() > deadline) {
      auto may = check_state_access(context);
      return may ? std::move(answer).error() : std::move(may).error();
    }
    std::this_thread::sleep_for(kLockTick);
  }
}

}  // namespace skep::coordinator
