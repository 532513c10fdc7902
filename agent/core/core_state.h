// The private state of Core, shared by its source files: core.cc handles events, core_spec.cc
// accepts specs, and core_actions.cc decides what to do after each event.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "agent/catalog/scanner.h"
#include "agent/catalog/table_converter.h"
#include "agent/core/core.h"
#include "agent/core/permit.h"
#include "agent/core/report_queue.h"
#include "agent/failover/exit_detector.h"
#include "agent/failover/timeout_override.h"
#include "agent/health/docker_hang_detector.h"
#include "agent/health/monitor.h"
#include "agent/live_import/follower.h"
#include "agent/preconditions/monitor.h"
#include "agent/reconcile/reconcile_loop.h"
#include "agent/registration/registrar.h"
#include "agent/routing/router.h"
#include "agent/site/keeper.h"
#include "agent/tasks/task_runner.h"

namespace skep::agent {

/// The number of times that an unanswered Hello is sent on one connection. It is repeated because
/// the coordinator sends no spec without it, and limited because an observer never answers.
inline constexpr std::uint32_t kMaxHellos = 5;

/// The For* types record who requested an effect and receives its result.
struct ForReconciler {
  bool starts_container = false;
  bool removes_applied_spec = false;
  bool pulls_image = false;  // A pull can take half an hour, so it may have to be canceled.
};
struct ForProbe {
  ProbeId id;
};
/// What is being written to disk. HighWaterMark is a write of the state file that only raises the
/// highest committed Galera seqno that this node has seen.
enum class StoreKind : std::uint8_t { State, Spec, HighWaterMark, AppliedSpec };
struct ForStore {
  StoreKind kind;
};
struct ForLog {
  std::string container;
};
struct ForTask {};
struct ForRegistrar {};
enum class ForCheck : std::uint8_t { Preconditions, Catalog, Import, WriteDelay, Conversion };
enum class ForFailover : std::uint8_t { ExitDetector, TimeoutOverride };
using Purpose = std::variant<ForReconciler, ForProbe, ForStore, ForLog, routing::RequestId,
                             ForFailover, ForCheck, ForTask, ForRegistrar, site::Activity>;
struct InFlight {
  Purpose purpose;
  /// For each Docker request in the batch, whether it is /info. Empty for other effects.
  std::vector<bool> is_info_request;
};

/// An accepted Assign that takes effect once it has been written to disk.
struct PendingAssign {
  protocol::Assign assign;
  std::uint64_t sequence = 0;
  protocol::PersistentState persistent_state;
};

/// Runs a reconciler when `subject`, a file, unit or container, changes.
struct Trigger {
  std::string_view subject;
  std::string_view reconciler;
};

/// The parts of a health sample whose changes are sent without waiting for the next heartbeat.
struct HealthDigest {
  protocol::GaleraSample member;
  std::string engine_fault;
  std::size_t drift_count = 0;
  bool has_two_good_samples = false;
  std::optional<protocol::TaskStatus> task;
  protocol::RoutingStatus routing;
  std::optional<std::pair<protocol::SiteRole, bool>> site;  // With SiteStatus::writable.

  /// Ignores seqnos and load counters, which change all the time.
  bool is_equivalent(const HealthDigest& other) const;
};

struct Core::State {
  State(Settings initial_settings, Random& random)
      : settings(std::move(initial_settings)),
        loop(settings.registry, random),
        monitor(settings.socket) {}

  Settings settings;
  ReconcileLoop loop;
  HealthMonitor monitor;
  tasks::TaskRunner task_runner;
  routing::Router router;
  registration::Registrar registrar;
  failover::ExitDetector exit_detector{settings.socket};
  failover::TimeoutOverride timeout_override{settings.socket};
  preconditions::Monitor precondition_monitor;
  std::optional<Tick> preconditions_requested_at;  // Set while their effects are in flight.
  catalog::Scanner catalog_scanner;
  catalog::WriteDelay write_delay;
  catalog::TableConverter table_converter;
  live_import::Follower follower;
  site::Keeper site_keeper{follower};
  ReportQueue queue;

  bool started = false;
  bool connected = false;
  /// Set if the state file is unreadable. All specs are then refused.
  std::optional<Error> state_error;
  protocol::Hello hello;  // Its persistent state is filled in when it is sent.
  protocol::PersistentState persistent_state;
  std::optional<protocol::NodeSpec> spec;
  /// The spec whose images and settings the containers use, which may be older than `spec`.
  std::optional<protocol::NodeSpec> applied_spec;
  protocol::NodeSpec enforced_spec;  // Combines the two: see Context::effective_spec().
  bool assigned = false;             // A coordinator has sent a spec since the agent started.
  Generation generation = 0;     // The version number of `spec`, or zero until `assigned` is set.
  bool spec_is_current = false;  // See routing::LocalMember.
  PermitTracker permit;

  std::optional<PendingAssign> pending_assign;   // Being written to disk.
  std::optional<MessageReceived> queued_assign;  // The newest Assign waiting for that write.

  /// When to try again to remove the applied spec's file. Set only after a failed removal.
  std::optional<Tick> removal_retry_due;

  EffectId last_effect = 0;
  std::map<EffectId, InFlight> in_flight;
  DockerHangDetector hang_detector;
  std::uint64_t health_sequence = 0;
  Tick health_due{};
  std::optional<HealthDigest> last_digest;  // Summarizes the last health sample that was sent.
  Tick hello_retry_due{};
  bool hello_retry_pending = false;
  std::uint32_t hellos_sent = 0;  // On this connection. Set to kMaxHellos once one is answered.
  /// Whether the highest seqno is being written to disk, and the earliest time for the next write.
  bool position_store_in_flight = false;
  Tick position_store_due{};
  bool status_dirty = true;  // The current event may have changed the stage, status or health.
  std::string service_status;
  std::vector<Action> actions;

  void on(const Started& event, Now now);
  void on(const Connected& event, Now now);
  void on(const Disconnected& event, Now now);
  void on(const MessageReceived& event, Now now);
  void on(EffectsCompleted& event, Now now);  // Moves the results out of `event`.
  void on(const EffectProgress& event, Now now);
  void on(const LogLine& event, Now now);
  void on(const ContainerEvent& event, Now now);
  void on(const SwarmEvent& event, Now now);
  void on(const UnitEvent& event, Now now);
  void on(const FileEvent& event, Now now);
  void on(const ViewChanged& event, Now now);
  void on(const TimerFired& /*event*/, Now /*now*/) {}

  void load_state(const std::optional<std::string>& file, const protocol::NodeSpec* stored);
  void on_assign(const MessageReceived& received, const protocol::Assign& assign, Now now);
  void on_stored(StoreKind kind, const EffectResult& result, Now now);
  /// Makes the spec of `pending_assign` the current one. It must already be on disk.
  void activate_spec(Now now);
  void update_context(const std::optional<std::set<std::string>>& affected, Now now);
  void discard_applied_spec(Now now);
  /// Schedules the Galera reconciler, and the position reconciler if MariaDB is not meant to run.
  void trigger_member_pass(Tick now);
  void apply_triggers(std::span<const Trigger> triggers, std::string_view subject, Now now);
  void read_log(std::uint64_t sequence, const protocol::LogRequest& request);
  void send_log(const std::string& container, const EffectResult& result);

  /// Runs after every event: starts the work that is due and sends pending reports.
  void advance(Now now);
  void run_task(Tick now);
  void run_checks(Tick now);
  void run_site_keeper(Tick now);
  std::optional<protocol::TaskStatus> reported_task() const;
  void add_failing_checks(protocol::Health& health, Tick now) const;
  void on_check_results(ForCheck check, std::span<const EffectResult> results, Tick now);
  MemberHang member_hang(Tick now) const;
  void run_router(Tick now);
  void run_failover(Tick now);
  void on_failover_result(ForFailover owner, const EffectResult& result, Tick now);
  bool may_reconcile() const;
  void run_reconcile_loop(Now now);
  void cancel_blocking_pull(Tick now);
  void remove_applied_spec();
  void store_applied_spec(Tick now);
  void store_high_water_mark(Now now);
  void send_health(Now now);
  void send_all_reports(Tick now);
  void send_hello(Tick now);
  void flush_reports(Tick now);
  Context context() const;
  void execute(Effect effect, Purpose purpose);
  void execute(std::vector<Effect> effects, Purpose purpose);
  template <typename Kind>
  void send(Kind&& message) {
    actions.emplace_back(Send{std::forward<Kind>(message)});
  }
  void refuse(std::uint64_t sequence, ReasonCode reason, const std::string& message);
};

}  // namespace skep::agent
