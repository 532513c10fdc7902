// The steps that replace the data of a stopped member: in a resync, in a restore that needs the
// space, and in the encryption of its disk. The member gives up its data, and then Galera gives it
// a full copy (SST) from a *donor*.
//
// Invariant: a member gives up its data only while another one, the *keeper*, is serving and has
// reached the seqno at which the member stopped. Otherwise the member's last transactions could be
// on no other disk. In a resync the keeper must be the chosen donor, because the operator wants
// that member's rows, which may differ from everyone else's.

#include "common/explanation.h"
#include "common/reasons/galera.h"
#include "common/reasons/operations.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/wipe.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator::operations {
namespace {

/// The task is one rename, or writes one small file.
constexpr Duration kSetAsideStepTimeout{120'000};
/// How long the member stays stopped for a donor that is not ready.
constexpr Duration kDonorReadyTimeout{30'000};
/// For this long, the agent may still be backing off from failures before the resync.
constexpr Duration kEarlierBackoffTime{45'000};

/// Returns whether the donor is serving and has every transaction of the stopped member. If that
/// member has no usable position on its disk, there is nothing to compare.
bool is_ready_to_donate(const StepInput& input, const NodeState& donor) {
  const auto& stopped_at = input.node->galera_findings().position;
  return is_known_serving(input, donor) &&
         (!stopped_at || donor.health->galera.last_committed >= stopped_at->seqno);
}

Error repeated_copy_error(const StepInput& input, const NodeId& donor) {
  return {Code::Unavailable,
          "the copy from " + donor.value + " keeps failing",
          Reason::MemberCrashLoop,
          {.cause = "The donor may be down, or unable to read its own files.",
           .evidence = input.node->donor_log.lines,
           .fix = {"skep why " + donor.value,
                   "skep ssh " + donor.value + " -- tail " + input.config.disk.mysql_path +
                       "/data/mariabackup.backup.log",
                   "skep logs " + input.name.value,
                   "skep resync " + input.name.value + " --from DONOR  # try another donor"}}};
}

/// Returns whether the agent's last refusal is from before the data was taken away.
bool is_blocked_by_old_data(const StepInput& input) {
  const ReconcilerStatus* blocking = blocking_reconciler(*input.node);
  return blocking != nullptr && blocking->report.state == protocol::ReconcilerState::Refused &&
         input.now.tick - blocking->observed_at >= input.elapsed &&
         input.elapsed <= kEarlierBackoffTime;
}

/// The choice of the donor ends with the operation, and the member still needs data.
Failed fail_copy(Error error) {
  error.explanation.fix.emplace_back(
      "skep verify --data  # the member now copies its data from any donor");
  return {std::move(error)};
}

/// Returns the member that must keep the data which the step's node gives up, or null.
const NodeState* find_keeper(const StepInput& input) {
  const auto* resync = std::get_if<ResyncParams>(&input.operation.params);
  for (const NodeState& node : input.fleet.nodes) {
    const bool eligible =
        resync != nullptr ? node.name == resync->donor : &node != input.node && !node.arbitrator;
    if (eligible && is_ready_to_donate(input, node)) return &node;
  }
  return nullptr;
}

/// Returns nullopt if there is a keeper, and space for its data. The plan's checks are not enough,
/// because the drain and the stop can take minutes.
std::optional<Outcome> await_keeper(const StepInput& input, protocol::TaskKind task) {
  const NodeState* keeper = find_keeper(input);
  if (keeper == nullptr) {
    const auto* resync = std::get_if<ResyncParams>(&input.operation.params);
    const std::string donor = resync != nullptr ? resync->donor.value : "another member";
    if (input.elapsed <= kDonorReadyTimeout) return Wait{"waiting for " + donor};
    return Failed{refusal(Reason::NoResyncDonor,
                          donor + " is not ready to donate. The data was not changed",
                          {.fix = {resync != nullptr ? "skep why " + donor : "skep status"}})};
  }
  // A stopped member does not report its size, so only the plan could check a deletion.
  if (task == protocol::TaskKind::SetDataAside) {
    if (auto fits = check_resync_space(*input.node, *keeper, false); !fits)
      return Failed{std::move(fits).error()};
  }
  return std::nullopt;
}

/// Checks the keeper and the space, and then runs the task that takes the data away.
Outcome give_up_data(const StepInput& input, protocol::TaskKind task, Duration timeout) {
  if (input.node == nullptr) return Done{};
  // Replacing a machine deletes its facts. The new one has the same name, but was never stopped.
  if (maintenance_of(input) != Maintenance::Stopped) return Release{"the machine was replaced"};
  // Once the task is assigned, the data may be gone already.
  if (!is_task_assigned(input)) {
    if (auto unready = await_keeper(input, task)) return *std::move(unready);
  }
  // The member is tied to its donor only in this epoch, that is, until the next bootstrap. After an
  // outage the donor may have to join after this member, and each would wait for the other.
  const Epoch epoch = input.state.get(fact::kEpoch);
  if (input.state.get(fact::kResyncEpoch) != epoch)
    return Record{{Put{{{fact::kResyncEpoch, epoch}}}}};
  return run_task(input, {.kind = task}, timeout);
}

}  // namespace

/// Has the agent rename the data directory.
Outcome set_data_aside(const StepInput& input) {
  return give_up_data(input, protocol::TaskKind::SetDataAside, kSetAsideStepTimeout);
}

/// Has the agent delete the data directory, once another member has all of its transactions.
Outcome discard_data(const StepInput& input) {
  return give_up_data(input, protocol::TaskKind::DiscardData, Duration::max());
}

/// Has the agent begin to wipe the disk. The step repeats the plan's checks, which may be hours
/// old.
Outcome wipe_disk(const StepInput& input) {
  if (input.node != nullptr && !is_task_assigned(input)) {
    if (auto safe = check_can_wipe(input, *input.node); !safe)
      return Failed{std::move(safe).error()};
  }
  return give_up_data(input, protocol::TaskKind::WipeDisk, kSetAsideStepTimeout);
}

/// Starts the member, whose spec allows only the chosen donor, and waits until it is serving.
Outcome copy_data(const StepInput& input) {
  // After a new bootstrap any member may donate, so success would not show whose rows it has.
  const bool was_interrupted = input.state.get(fact::kResyncEpoch) != input.state.get(fact::kEpoch);
  if (was_interrupted)
    return fail_copy(refusal(Reason::NoResyncDonor, "an outage interrupted the copy"));
  const NodeId& donor = std::get<ResyncParams>(input.operation.params).donor;
  const bool looping = input.node != nullptr && crash_loop_report(*input.node) != nullptr;
  if (looping && input.elapsed > kEarlierBackoffTime)
    return fail_copy(repeated_copy_error(input, donor));
  Outcome outcome = start_member(input);
  if (auto* failed = std::get_if<Failed>(&outcome)) {
    if (is_blocked_by_old_data(input))
      return Wait{"waiting for the agent to look at the data again"};
    return fail_copy(std::move(failed->error));
  }
  if (auto* done = std::get_if<Done>(&outcome)) {
    done->entries.emplace_back(Put{record_resync(input.state, input.name, donor)});
    done->entries.push_back(record_copy_rate(input));
  }
  return outcome;
}

}  // namespace skep::coordinator::operations
