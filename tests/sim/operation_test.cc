#include "tests/sim/operation_test.h"

#include <sys/wait.h>
#include <unistd.h>

#include <string>
#include <utility>

#include "common/check.h"
#include "common/reasons/operations.h"
#include "tests/sim/changes.h"
#include "tests/sim/command_line.h"
#include "tests/sim/end_state.h"
#include "tests/sim/world.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

constexpr Duration kCommandTimeout = 30min;
constexpr Duration kSlowCommandTimeout = 24h;
/// After an operation has ended, its members must come back without a coordinator in this time.
constexpr Duration kRejoinTimeout = 3min;

class OperationTest {
 public:
  explicit OperationTest(const Options& options)
      : options_(options), change_(*find_change(options.operation)), world_(options) {
    world_.env.profile = {};
    world_.datacenter.cluster.galera.use_large_cache();
  }

  RunResult run() {
    RunResult result = world_.finish(test());
    if (is_fork_) ::_exit(result.violation ? 1 : 0);
    if (options_.interruption == Interruption::Each) options_.interruption = Interruption::None;
    if (result.violation)
      result.violation->message += "\n  replay: sim " + to_arguments(options_) + " --trace";
    return result;
  }

 private:
  /// Returns the name of the outcome.
  std::string test() {
    bring_up();
    const Config original = world_.config.intended;
    const MachineHistories before = machine_histories(world_);
    world_.env.trace.log("test", "change: " + options_.operation);
    world_.env.slow_work = options_.faults.slow_work;
    const auto request = change_.prepare(world_);
    if (!request) return "not applicable";
    world_.requires_primary =
        world_.has_primary() && !world_.datacenter.cluster.galera.is_wiping() &&
        change_.impact != Impact::RebuildsAll && change_.impact != Impact::RestoresAll &&
        change_.impact != Impact::DiscardsAll;
    const std::uint64_t first_version = writer_version();
    make_change(*request);
    const OperationState result = check_ledger();
    if (result != OperationState::Aborted) {
      require_none(describe_wrong_impact(world_, before, change_.impact));
      if (world_.requires_primary) check_writer_moves(writer_version() - first_version);
    }
    // A wiped node gets its recovery passphrase from the coordinator, which an abort ends.
    const bool awaits_passphrase = aborted_ && change_.kind == EncryptParams::kName;
    if (!change_.needs_up && !awaits_passphrase) {
      require(world_.run_until([this] { return world_.is_serving(); }, now() + kRejoinTimeout),
              "a member did not return after the operation");
    }
    if (result != OperationState::Succeeded) world_.config.intended = original;
    // Without the disk, the cluster could never come up.
    if (aborted_ && change_.kind == GiveDiskParams::kName)
      command(operate(world_, request->options<OperateRequest>().operation));
    if (aborted_ && change_.kind == RotateParams::kName)
      require(command(operate(world_, request->options<OperateRequest>().operation)),
              "the second rotation failed");
    check_next_up();
    return operation_result(options_.operation, result);
  }

  Tick now() const { return world_.env.queue.now(); }
  void pass_time(Duration duration) {
    world_.run_until([] { return false; }, now() + duration);
  }
  void require(bool condition, const std::string& problem) {
    if (!condition) world_.fail("end-state", problem + world_.describe_coordinator());
  }
  void require_none(const std::string& problem) { require(problem.empty(), problem); }

  /// Runs a command until it exits or crashes. Returns whether it has succeeded.
  bool command(const Request& request) {
    if (world_.has_failed()) return false;
    skep_.run(request);
    require(
        world_.run_until([this] { return !skep_.is_running(); },
                         now() + (world_.env.slow_work ? kSlowCommandTimeout : kCommandTimeout)),
        "the command did not finish");
    return skep_.has_succeeded();
  }

  void bring_up() {
    const bool needs_disk = change_.kind == GiveDiskParams::kName;
    const NodeId node = needs_disk ? world_.config.data_nodes().front() : NodeId();
    world_.add_machines({.node_with_used_disk = node});
    require(command(UpRequest{}) != needs_disk, "the first `up` has the wrong result");
    if (needs_disk) world_.datacenter.machine(node).host().offer_disk(kSpareDevice);
    if (const Change* first = find_change(change_.follows))
      require(command(*first->prepare(world_)), "the preceding change failed");
  }

  /// Returns whether the coordinator must crash now, just before or after a write.
  bool is_interrupted(bool written) {
    using enum Interruption;
    if (!written) ++writes_;
    if (options_.interruption != Each) {
      return writes_ == options_.interrupted_write &&
             written != (options_.interruption == CrashBefore);
    }
    // If no time has passed, this is the same as a crash after the previous write.
    if (!written) return std::exchange(written_at_, now()) != now() && branch(CrashBefore);
    return branch(CrashAfter) || (skep_.current_operation() != nullptr && branch(AbortAfter));
  }

  /// Tries an interruption in a copy of this process, which saves simulating the run up to here
  /// again. Returns true in the copy. If the copy fails, this process follows it to report why.
  bool branch(Interruption interruption) {
    ++world_.env.stats.faults[interruption == Interruption::AbortAfter ? "aborts" : "crashes"];
    const pid_t copy = ::fork();
    CHECK(copy >= 0, "fork() failed");
    is_fork_ = copy == 0;
    int status = 0;
    if (!is_fork_ && ::waitpid(copy, &status, 0) == copy && status == 0) return false;
    options_.interruption = interruption;
    options_.interrupted_write = writes_;
    return true;
  }

  void make_change(const Request& request) {
    skep_.crashes_at_write = [this](bool written) { return is_interrupted(written); };
    command(request);
    skep_.crashes_at_write = nullptr;
    if (skep_.final_view()) return check_exit();
    // The agents continue on their own for a while.
    pass_time(world_.env.rng.between(0s, 10s));
    const Operation* unfinished = skep_.current_operation();
    if (unfinished == nullptr) {
      // Running `up` again after a rollback would be a second attempt.
      if (change_.result == OperationState::Failed && skep_.ledger().has(fact::kLastOperation))
        return;
      const bool uses_up = skep_.ledger().has(fact::kRebuilding) && world_.env.rng.percent(50);
      command(uses_up ? Request(UpRequest{}) : request);
      return check_exit();
    }
    if (options_.interruption == Interruption::AbortAfter && abort(unfinished->id)) return;
    continue_operation(request);
  }

  /// Returns false if the operation can only go forward.
  bool abort(OperationId id) {
    OperateRequest request = operate(world_);
    request.abort_operation = id;
    aborted_ = command(request);
    require(aborted_ || skep_.failure_reason() == Reason::OperationIrreversible,
            "the abort failed");
    return aborted_;
  }

  /// Picks one of the ways to continue: the same command, a resume, `up` and the service.
  void continue_operation(const Request& original) {
    const Request ways[] = {original, operate(world_), UpRequest{}, WatchRequest{}};
    const Request& request = ways[world_.env.rng.below(std::size(ways))];
    if (request.kind() != RunKind::Watch) {
      command(request);
      return check_exit();
    }
    skep_.run(request);
    world_.run_until([this] { return skep_.current_operation() == nullptr; },
                     now() + kCommandTimeout);
    pass_time(1s);
    skep_.interrupt();
  }

  std::uint64_t writer_version() const {
    const ReplicatedTables* tables = world_.datacenter.cluster.galera.primary_tables();
    return tables == nullptr ? 0 : tables->routing.record.version;
  }

  /// Even an operation on all members moves the writer only once.
  void check_writer_moves(std::uint64_t moves) {
    require(moves <= (change_.impact == Impact::None ? 0U : 1U) &&
                (moves > 0 || change_.impact != Impact::MovesWriter),
            "the writer moved " + std::to_string(moves) + " times");
  }

  void check_exit() {
    require(skep_.has_succeeded() == (change_.result == OperationState::Succeeded),
            "the command has the wrong result");
  }

  /// Returns the result of the only operation.
  OperationState check_ledger() {
    std::vector<Operation> finished = skep_.ledger().get(fact::kFinishedOperations);
    const Change* first = find_change(change_.follows);
    if (first != nullptr && !first->kind.empty() && !finished.empty())
      finished.erase(finished.begin());
    require(skep_.current_operation() == nullptr, "the operation has not ended");
    require(!skep_.ledger().has(fact::kRebuilding), "the rebuild has not ended");
    require(finished.size() == (change_.kind.empty() ? 0U : 1U),
            std::to_string(finished.size()) + " operations have run");
    if (finished.empty()) return change_.result;
    const Operation& operation = finished.front();
    const bool as_expected = operation.state == change_.result ||
                             (aborted_ && operation.state == OperationState::Aborted);
    require(
        as_expected && operation_kind(operation.params) == change_.kind,
        "the result is: " + operation_result(operation_kind(operation.params), operation.state));
    return operation.state;
  }

  void check_next_up() {
    const OperationId last = skep_.ledger().get(fact::kLastOperation);
    world_.env.unavailable.clear();
    world_.datacenter.switch_all_on();
    require(command(UpRequest{}) && world_.is_serving(), "the next `up` failed");
    require(skep_.ledger().get(fact::kLastOperation) == last, "the next `up` needed an operation");
    if (!world_.has_failed()) require_none(describe_config_mismatch(world_));
  }

  Options options_;
  const Change& change_;
  World world_;
  CoordinatorProcess& skep_ = world_.coordinator;
  std::uint64_t writes_ = 0;
  Tick written_at_{};
  bool aborted_ = false;
  bool is_fork_ = false;
};

}  // namespace

RunResult run_operation_test(const Options& options) {
  return OperationTest(options).run();
}

std::vector<Options> list_operation_tests(Options options, std::uint64_t seeds) {
  const std::string selected = options.operation;
  std::vector<Options> runs;
  for (std::uint64_t i = 0; i < seeds; ++i, ++options.seed) {
    for (const Change& change : all_changes()) {
      options.operation = change.name;
      // These are slow, and only repeat steps of "replace" or "rotate-all".
      const bool repeats = change.name == "replace-all" ||
                           (change.kind == RotateParams::kName && change.name != "rotate-all");
      const bool too_slow = (selected == kAllChanges && repeats) || options.faults.slow_work;
      options.interruption = too_slow ? Interruption::None : Interruption::Each;
      if (selected == kAllChanges || selected == change.name) runs.push_back(options);
    }
  }
  return runs;
}

}  // namespace skep::sim
