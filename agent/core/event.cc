#include "agent/core/event.h"

#include "agent/clients/garbd.h"
#include "agent/effects/limits.h"

namespace skep::agent {

Lane lane_for(const Effect& effect) {
  const auto by_timeout = [](Duration timeout) {
    return timeout > kQuickLaneTimeout ? Lane::Long : Lane::Quick;
  };
  // Where there is no SQL, garbd's view and the process list show the state of the member.
  if (const auto* read = std::get_if<ReadFile>(&effect))
    return read->path == garbd::kViewPath ? Lane::Member : Lane::Quick;
  if (const auto* tool = std::get_if<RunTool>(&effect))
    return tool->argv.front() == "pidof" ? Lane::Member : by_timeout(tool->timeout);
  if (const auto* call = std::get_if<CallConsul>(&effect)) return by_timeout(call->timeout);
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    return call->idle_timeout > 0s ? Lane::Long : by_timeout(call->timeout);
  }
  if (const auto* sql = std::get_if<RunSql>(&effect)) {
    return sql->timeout > kQuickLaneTimeout ? Lane::Long : Lane::Member;
  }
  // A hung manager must not delay the reconcilers.
  if (std::holds_alternative<InspectManager>(effect)) return Lane::Precondition;
  const auto* file = std::get_if<RemoveFile>(&effect);
  const bool slow =
      (file != nullptr && !file->sync_first.empty()) ||
      std::holds_alternative<InspectFirewalld>(effect) ||
      std::holds_alternative<ChangeFirewalld>(effect) ||
      std::holds_alternative<ChangeUnit>(effect) || std::holds_alternative<ListDisks>(effect) ||
      std::holds_alternative<ProbeDisk>(effect) || std::holds_alternative<GenerateKey>(effect) ||
      std::holds_alternative<InstallIdentity>(effect);
  return slow ? Lane::Long : Lane::Quick;
}

}  // namespace skep::agent
