#include "coordinator/health/rotation.h"

#include <string>

#include "common/reasons/operations.h"
#include "coordinator/model/keyring.h"
#include "coordinator/policy/security/revocation.h"
#include "coordinator/policy/security/rotation.h"

namespace skep::coordinator {

void check_rotations(const ClusterState& state, Conditions& conditions) {
  if (current_node_operation(state) != nullptr) return;
  if (is_unsettled(state, Credential::ClientCa)) {
    conditions.add(Reason::RotationUnfinished,
                   "there is a new client CA. Once all applications trust it, run "
                   "`skep rotate client-ca --finish`",
                   Grade::Mild);
  }
  if (const auto scope = unfinished_scope(state)) {
    const std::string command = "skep rotate " + std::string(protocol::to_string(*scope));
    Condition& condition = conditions.add(
        Reason::RotationUnfinished,
        "a rotation is unfinished, so old credentials may still work. Run `" + command + "`");
    condition.subject = protocol::to_string(*scope);
    condition.explanation = {.cause = "The rotation failed or was aborted.", .fix = {command}};
  }
  if (has_exposed_tokens(state) && !state.has(fact::kConsulAclsDisabled)) {
    Condition& condition = conditions.add(
        Reason::TokensNotRevoked,
        "a removed machine knows Consul tokens that still work. `skep up` or the service replaces "
        "them once all nodes are serving");
    condition.explanation = {.cause = "All nodes must have new tokens first.", .fix = {"skep up"}};
  }
}

}  // namespace skep::coordinator
