// `skep credentials USER --rotate`: gives a user a new generated password.

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/security/accounts.h"

namespace skep::coordinator::operations {

Result<Plan> plan(const PolicyInput& input, const RotatePasswordParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(require_primary_site(input, "rotate a password"));
  const NodeState* member = choose_account_member(input);
  if (member == nullptr) {
    return refusal(Reason::ClusterNotServing,
                   "every member is paused or not serving. The password was not changed",
                   {.fix = {"skep status"}});
  }
  return Plan{.title = "Rotate the password of " + params.user,
              .steps = {{StepKind::SetPassword, member->name}}};
}

}  // namespace skep::coordinator::operations
