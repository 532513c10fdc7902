// The steps that replace the data of a stopped member.

#include "common/explanation.h"
#include "common/reasons/galera.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator::operations {
namespace {

/// The task is one rename.
constexpr Duration kSetAsideStepTimeout{120'000};
/// How long the member stays stopped for a donor that is not ready.
constexpr Duration kDonorReadyTimeout{30'000};
/// For this long, the agent may still be backing off from failures before the resync.
constexpr Duration kEarlierBackoffTime{45'000};

/// Returns whether the donor is serving and has every transaction of the stopped member.
bool is_ready_to_donate(const StepInput& input, const NodeState& donor) {
  const auto& stopped_at = input.node->galera_findings().position;
  return is_known_serving(input, donor) &&
         (!stopped_at || donor.health->galera.last_committed >= stopped_at->seqno);
}

Error repeated_copy_error(const StepInput& input, const NodeId& donor) {
  return {Code::Unavailable,
          "the copy from " + donor.value + " keeps failing",
          Reason::MemberCrashLoop,
          {.cause = "The donor may be unable to read its own files.",
           .evidence = input.node->donor_log.lines,
           .fix = {"skep ssh " + donor.value + " -- tail " + input.config.disk.mysql_path +
                       "/data/mariabackup.backup.log",
                   "skep logs " + input.name.value,
                   "skep resync " + input.name.value + " --from DONOR  # try another donor"}}};
}

Failed fail_copy(Error error) {
  error.explanation.fix.emplace_back(
      "skep verify --data  # the member now copies its data from any donor");
  return {std::move(error)};
}

}  // namespace

/// Checks the donor and the space again, and then has the agent rename the data directory.
Outcome set_data_aside(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (input.state.get(fact::kMaintenance.of(input.name)) != Maintenance::Stopped)
    return Release{"the machine was replaced"};
  if (!input.state.has(fact::kTask.of(input.name))) {
    const NodeId& name = std::get<ResyncParams>(input.operation.params).donor;
    const NodeState* donor = input.fleet.find(name);
    if (donor == nullptr || !is_ready_to_donate(input, *donor)) {
      if (input.elapsed <= kDonorReadyTimeout) return Wait{"waiting for " + name.value};
      return Failed{refusal(Reason::NoResyncDonor,
                            name.value + " is not ready to donate. The data was not changed",
                            {.fix = {"skep why " + name.value}})};
    }
    if (auto fits = check_resync_space(*input.node, *donor); !fits)
      return Failed{std::move(fits).error()};
  }
  const Epoch epoch = input.state.get(fact::kEpoch);
  if (input.state.get(fact::kResyncEpoch) != epoch)
    return Record{{Put{{{fact::kResyncEpoch, epoch}}}}};
  return run_task(input, {.kind = protocol::TaskKind::SetDataAside}, kSetAsideStepTimeout);
}

/// Starts the member, whose spec allows only the chosen donor, and waits until it is serving.
Outcome copy_data(const StepInput& input) {
  if (input.state.get(fact::kResyncEpoch) != input.state.get(fact::kEpoch))
    return fail_copy(refusal(Reason::NoResyncDonor, "an outage interrupted the copy"));
  const NodeId& donor = std::get<ResyncParams>(input.operation.params).donor;
  const bool looping = input.node != nullptr && crash_loop_report(*input.node) != nullptr;
  if (looping && input.elapsed > kEarlierBackoffTime)
    return fail_copy(repeated_copy_error(input, donor));
  Outcome outcome = start_member(input);
  if (auto* failed = std::get_if<Failed>(&outcome)) return fail_copy(std::move(failed->error));
  if (auto* done = std::get_if<Done>(&outcome)) {
    done->entries.emplace_back(Put{record_resync(input.state, input.name, donor)});
  }
  return outcome;
}

}  // namespace skep::coordinator::operations
