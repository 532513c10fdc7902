#include "coordinator/model/nodes/report.h"

#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/reasons/policy.h"

namespace skep::coordinator {

std::string headline(const protocol::Report& report) {
  if (report.message.empty()) return report.reconciler.value;
  return report.reconciler.value + ": " + one_line(report.message);
}

Error timeout_error(const protocol::Report& report) {
  return {.code = Code::TimedOut,
          .message = headline(report),
          .reason = report.reason == Reason::None ? Reason::NoProgress : report.reason,
          .explanation = report.explanation};
}

bool waits_for_permit(const protocol::Report& report) {
  return report.state == protocol::ReconcilerState::Waiting &&
         report.reason == Reason::PermitRequired;
}

bool waits_for_operator(const protocol::Report& report) {
  return report.state == protocol::ReconcilerState::Waiting && requires_operator(report.reason);
}

}  // namespace skep::coordinator
