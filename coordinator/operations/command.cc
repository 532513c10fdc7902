// Work that a `skep` command does itself. Its steps only wait: end_command() ends them.

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/step.h"

namespace skep::coordinator::operations {
namespace {

/// A command notices an abort within seconds, unless it is waiting for one long statement.
constexpr Duration kCommandStopTimeout{30'000};

}  // namespace

Result<Plan> plan(const PolicyInput& input, const CommandParams& params) {
  // Work that frees space may suspend another command, or an operation that is blocked and may be
  // waiting for that space. It does not interrupt one that is making progress on the nodes.
  const Operation* running = current_node_operation(input.state);
  const bool is_changing_nodes = running != nullptr && !running->obstacle;
  return Plan{.title = params.title,
              .steps = {{StepKind::RunCommand}},
              .is_repair = params.frees_space && !is_changing_nodes};
}

/// No other operation may start while the command can still change something.
Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& /*operation*/,
                     const CommandParams&) {
  return Steps{{StepKind::StopCommand}};
}

Outcome run_in_command(const StepInput& /*input*/) {
  return Wait{};
}

Outcome stop_command(const StepInput& input) {
  if (input.elapsed <= kCommandStopTimeout) return Wait{};
  const auto& params = std::get<CommandParams>(input.operation.params);
  return Blocked{refusal(Reason::CommandNotStopping, "`" + params.command + "` has not stopped",
                         {.cause = "It is suspended, or is waiting for a long statement.",
                          .fix = {fmt::format("kill {}", params.pid)}})};
}

}  // namespace skep::coordinator::operations
