#include "coordinator/model/nodes/enrollment.h"

#include "common/explanation.h"
#include "common/reasons/policy.h"
#include "coordinator/model/ledger/credential.h"

namespace skep::coordinator {

std::uint64_t credential_revision(const Facts& facts) {
  constexpr std::uint64_t kPhasesPerRotation = enum_names(RotationPhase{}).size();
  std::uint64_t revision = facts.get(fact::kAdoptedRevision);
  for (const auto& [name, state] : facts.all(fact::kCredential)) {
    const std::uint64_t finished_rotations = state.oldest() - 1;
    revision += finished_rotations * kPhasesPerRotation + static_cast<std::uint64_t>(state.phase);
  }
  return revision;
}

Result<void> check_ledger_is_current(const protocol::PersistentState& agent, Term term,
                                     std::uint64_t revision) {
  if (agent.term > term) {
    return refusal(Reason::LedgerOutdated,
                   "the node was taken over by `skep state adopt` or `skep state import` elsewhere "
                   "(its ownership term is " +
                       std::to_string(agent.term) + ", but only " + std::to_string(term) +
                       " is recorded here): " + kOutdatedLedgerAdvice);
  }
  if (agent.credential_revision <= revision) return {};
  return refusal(
      Reason::LedgerOutdated,
      std::string("the node has credentials from a rotation that is not recorded here: ") +
          kOutdatedLedgerAdvice);
}

}  // namespace skep::coordinator
