// skep diagnose: collects status, events and logs for a bug report, without secrets.

#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/explanation.h"
#include "common/json.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/known_secrets.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/inspect.h"
#include "coordinator/render/status/diagnosis.h"
#include "coordinator/version.h"

namespace skep::coordinator {
namespace {

/// Enough for several runs of `up`, and small enough to attach to an email.
constexpr std::size_t kDiagnosisEventCount = 1'000;

}  // namespace

Result<int> execute(const Invocation&, const ClusterContext& context,
                    const DiagnoseOptions& /*options*/) {
  Diagnosis diagnosis{.cluster = context.config.cluster,
                      .at = SystemClock().now().utc,
                      .version = kVersion,
                      .agent_version = agent_version()};
  const auto note_missing = [&diagnosis](const std::string& what, const Error& error) {
    diagnosis.missing.push_back(what + ": " + one_line(error));
  };
  if (auto observed = read_view(context)) {
    diagnosis.view = sanitize_view(std::move(*observed));
  } else {
    note_missing("status", observed.error());
  }
  if (auto events = read_events(context, NodeId{}, kDiagnosisEventCount)) {
    diagnosis.events = std::move(*events);
  } else {
    note_missing("events", events.error());
  }
  if (const auto machines = find_machines(context)) {
    diagnosis.agent_logs = read_agent_logs(context, *machines);
  } else {
    note_missing("agents", machines.error());
  }
  const Json document = redact(render_json(diagnosis_fields, diagnosis), known_secrets(context));
  return print_or_fail(dump_json(document, 2) + "\n");
}

}  // namespace skep::coordinator
