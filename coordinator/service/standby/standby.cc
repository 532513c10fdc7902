#include "coordinator/service/standby/standby.h"

#include <thread>
#include <utility>

#include "common/files.h"
#include "common/log.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "common/reasons/state.h"
#include "common/systemd_notifier.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/periodic_outputs.h"
#include "coordinator/alerts/receivers.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/standby/revision.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/service/service.h"
#include "coordinator/service/standby/witness_feed.h"
#include "coordinator/state/standby_copy.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

constexpr Duration kStandbyInterval{250};
/// How long the nodes get to answer, before their silence means anything.
constexpr Duration kWitnessConnectTime{12'000};
/// A copy lags behind each change for a moment, and behind a series of them for longer.
constexpr Duration kNotReadyAlertDelay{60'000};

Result<FileLock> lock_standby(const ClusterContext& context) {
  auto lock = FileLock::try_acquire(context.state_dir + "/standby.lock");
  if (lock || lock.error().code != Code::Unavailable) return lock;
  return with_fix(Error(lock.error()).within("a standby is already running here"),
                  {"Stop it first."});
}

Problem service_gone_problem(const std::string& obstacle) {
  if (obstacle.empty())
    return not_monitored_problem("the service is gone, and its standby is about to take over", {});
  return not_monitored_problem(
      "the service seems to be gone, and its standby cannot take over, because " + obstacle,
      {"Start the service again, or else run this on the standby:", "skep promote"});
}

Problem not_ready_problem(const std::string& obstacle) {
  return {.reason = Reason::StandbyNotReady,
          .message = "the standby could not take over, because " + obstacle,
          .explanation = {.fix = {"Check that it can reach the nodes over SSH.",
                                  "Check that the service still has `watch.standby: true`.",
                                  "After `skep rotate`, give it a new export with `skep serve "
                                  "--standby --from FILE`."}}};
}

class Standby {
 public:
  Standby(const ClusterContext& context, StateFile copy,
          std::unique_ptr<AlertDispatcher>& dispatcher)
      : context_(context), dispatcher_(dispatcher), copy_(std::move(copy)) {}

  FactUpdates run() {
    while (!interrupted()) {
      if (auto newer = feed_.poll(copy_.facts); newer && is_newer_copy(*newer, copy_)) {
        copy_ = *std::move(newer);
        is_saved_ = false;
      }
      const Now now = SystemClock().now();
      StandbyAssessment found = feed_.witnesses().assess({copy_.facts, copy_.intents}, now.tick);
      const auto has_ledger = update_directory(found.takes_over);
      if (has_ledger && *has_ledger) break;
      if (!has_ledger) found.obstacle = one_line(has_ledger.error());
      report(found, now);
      std::this_thread::sleep_for(kStandbyInterval);
    }
    return firing_;
  }

 private:
  /// Saves the copy, or turns it into a ledger. Returns whether there is a ledger now.
  Result<bool> update_directory(bool takes_over) {
    if (is_saved_ && !takes_over && !has_ledger(context_)) return false;
    // `skep promote` holds this lock while it creates the ledger.
    ASSIGN_OR_RETURN(const auto lock,
                     CoordinatorLock::acquire_for_change(
                         context_.state_dir,
                         current_process_holder("skep serve --standby", SystemClock().now().utc)));
    if (has_ledger(context_)) return true;
    if (!is_saved_) {
      RETURN_IF_ERROR(save_standby_copy(context_.state_dir, copy_));
      is_saved_ = true;
      configure_outputs(applied_config(context_).watch);
    }
    if (!takes_over) return false;
    SystemRandom random;
    ASSIGN_OR_RETURN(const Term term,
                     import_state(context_.state_dir, copy_, random, takeover_facts(copy_.facts)));
    log::warn("standby_taking_over", {{"term", term}});
    return true;
  }

  void configure_outputs(const WatchConfig& config) {
    if (std::exchange(outputs_, config) == config) return;
    replace_dispatcher(dispatcher_, config);
    periodic_ = std::make_unique<PeriodicOutputs>(context_.config.cluster, config);
  }

  /// Never calls the heartbeat URL, which must miss the service.
  void report(const StandbyAssessment& found, Now now) {
    if (found.obstacle.empty()) ready_at_ = now.tick;
    std::vector<Problem> problems;
    if (found.is_service_gone && now.tick - started_at_ >= kWitnessConnectTime) {
      problems.push_back(service_gone_problem(found.obstacle));
    } else if (now.tick - ready_at_ >= kNotReadyAlertDelay) {
      problems.push_back(not_ready_problem(found.obstacle));
    }
    const AlertTracker::Update update = alerts_.update(problems, now);
    send_alerts(*dispatcher_, context_.config.cluster, update.alerts, now.utc);
    firing_.append(update.facts);
    periodic_->report_alerts(alerts_.firing(), now);
    notify_.ready(found.obstacle.empty() ? "standby: ready" : "standby: " + found.obstacle);
  }

  const ClusterContext& context_;
  std::unique_ptr<AlertDispatcher>& dispatcher_;
  StateFile copy_;
  bool is_saved_ = true;
  WitnessFeed feed_{context_, /*for_standby=*/true};
  const Tick started_at_ = SystemClock().now().tick;
  Tick ready_at_ = started_at_;
  WatchConfig outputs_ = applied_config(context_).watch;
  std::unique_ptr<PeriodicOutputs> periodic_ =
      std::make_unique<PeriodicOutputs>(context_.config.cluster, outputs_);
  AlertTracker alerts_{Facts{}};
  FactUpdates firing_;
  SystemdNotifier notify_{notify_socket()};
};

Result<StateFile> read_own_state(const ClusterContext& context) {
  if (is_waiting_standby(context.state_dir)) return read_standby_copy(context.state_dir);
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  return export_state(context.state_dir, context.config.cluster, *ledger, SystemClock().now().utc);
}

Result<void> set_up_standby(const ClusterContext& context, const StateFile& state) {
  if (!state.facts.has(fact::kRevision)) {
    return refusal(Reason::StandbyNotSetUp, "the cluster does not expect a standby",
                   {.fix = {"On the service's machine, set `watch.standby: true` in skep.yaml.",
                            "Then run `skep up` there, and export the state again."}});
  }
  RETURN_IF_ERROR(create_state_directory(context));
  RETURN_IF_ERROR(check_state_access(context));
  if (has_ledger(context)) {
    return refusal(Reason::LedgerExists, context.state_dir + " has a ledger. Nothing was changed",
                   {.fix = {"Set up the standby on another machine.",
                            "Or, if this ledger is outdated, move " + context.state_dir +
                                "/ledger.db* away."}});
  }
  ASSIGN_OR_RETURN(const auto lock, lock_standby(context));
  return save_standby_copy(context.state_dir, state);
}

}  // namespace

Result<void> prepare_standby(const ClusterContext& context, const ExportReader& read_state) {
  RETURN_IF_ERROR(check_state_access(context));
  if (read_state) {
    ASSIGN_OR_RETURN(const auto state, read_state());
    RETURN_IF_ERROR(check_same_cluster(context, state));
    return set_up_standby(context, state);
  }
  // A standby that was promoted since must still start with the same command.
  if (has_been_standby(context.state_dir)) return {};
  return refusal(Reason::StandbyNotSetUp, "this directory has no copy of the service's state yet",
                 {.fix = {"skep state export FILE  # on the service's machine",
                          "skep serve --standby --from FILE  # on a second machine"}});
}

Result<FactUpdates> run_standby(const ClusterContext& context,
                                std::unique_ptr<AlertDispatcher>& dispatcher) {
  ASSIGN_OR_RETURN(const auto lock, lock_standby(context));
  ASSIGN_OR_RETURN(auto copy, read_standby_copy(context.state_dir));
  // A crash may have left the files of an earlier copy.
  RETURN_IF_ERROR(save_standby_copy(context.state_dir, copy));
  log::info("standby_started", {{"cluster", context.config.cluster}});
  return Standby(context, std::move(copy), dispatcher).run();
}

Result<PromotionPlan> plan_promotion(const ClusterContext& context) {
  RETURN_IF_ERROR(check_state_access(context));
  ASSIGN_OR_RETURN(auto own, read_own_state(context));
  if (!own.facts.has(fact::kRevision))
    return refusal(Reason::StandbyNotSetUp, "nothing to promote: this machine is not a standby");

  PromotionPlan plan{.state = std::move(own), .is_ledger = has_ledger(context)};
  WitnessFeed feed(context, /*for_standby=*/false);
  const Witnesses& witnesses = feed.witnesses();
  for (const Tick deadline = SystemClock().now().tick + kWitnessConnectTime;;) {
    if (auto copy = feed.poll(plan.state.facts); copy && is_newer_copy(*copy, plan.state))
      plan = {.state = *std::move(copy)};
    const ClusterState state{plan.state.facts, plan.state.intents};
    const Tick now = SystemClock().now().tick;
    plan.doubt = witnesses.describe_doubt(state, now);
    plan.term = witnesses.promotion_term(state, now);
    plan.is_managed = witnesses.has_coordinator(state, now);
    if ((plan.doubt.empty() && witnesses.have_all_answered(state, now)) || now >= deadline)
      return plan;
    std::this_thread::sleep_for(kLoopInterval);
  }
}

bool needs_promotion(const ClusterContext& context, const PromotionPlan& plan) {
  return !plan.is_ledger || is_standby(context) || !plan.doubt.empty();
}

Result<void> check_promotion(const PromotionPlan& plan) {
  if (plan.doubt.empty()) return {};
  return refusal(Reason::StandbyNotReady, "cannot promote this machine safely: " + plan.doubt,
                 {.cause = "Its state may lack a change of settings, users or machines.",
                  .fix = {"If the service's machine still exists, use that one.",
                          "skep promote --force  # or accept the risk, and then run `skep plan`"}});
}

Result<void> promote_copy(const ClusterContext& context, const PromotionPlan& plan) {
  if (has_ledger(context)) {
    RETURN_IF_ERROR(step_down(context.state_dir, plan.state));
  }
  RETURN_IF_ERROR(save_standby_copy(context.state_dir, plan.state));
  SystemRandom random;
  RETURN_IF_ERROR(import_state(context.state_dir, plan.state, random,
                               promotion_facts(plan.state.facts, plan.term)));
  return {};
}

}  // namespace skep::coordinator
