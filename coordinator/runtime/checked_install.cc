#include "coordinator/runtime/checked_install.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/host.h"
#include "coordinator/preflight/evaluate.h"

namespace skep::coordinator {
namespace {

/// A machine that has just booted may still be setting up its addresses, clock and sources.
bool is_lasting_failure(const protocol::CheckResult& result) {
  constexpr ReasonCode kTransient[] = {Reason::HostUnreachable, Reason::JumpHostUnreachable,
                                       Reason::PrivateAddressMissing, Reason::ClockSkew,
                                       Reason::PackageMirrorUnreachable};
  return result.status == protocol::CheckStatus::Fail &&
         std::ranges::count(kTransient, result.reason) == 0;
}

}  // namespace

AgentInstalled check_and_install(Installer& installer, const InstallAgent& effect) {
  const protocol::CheckResults results = installer.inspect(effect.checks);
  if (auto passed = checks::require_passed(results); !passed) {
    if (std::ranges::none_of(results, is_lasting_failure)) passed.error().code = Code::Unavailable;
    return {effect.machine.node, passed.error()};
  }
  AgentInstalled event{effect.machine.node, installer.install(effect.machine, effect.enrollment)};
  for (const protocol::CheckResult& result : results) {
    if (result.status != protocol::CheckStatus::Warn) continue;
    event.warnings.push_back(std::string(protocol::to_string(result.check)) + ": " +
                             one_line(result.message, result.explanation));
  }
  return event;
}

}  // namespace skep::coordinator
