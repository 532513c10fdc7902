// Core::State: all that the core owns.  For the core's own files only:
// core.cc takes events, core_goal.cc takes goals, core_settle.cc says what is to be done.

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

#include "agent/core/core.h"
#include "agent/core/permit.h"
#include "agent/core/report_queue.h"
#include "agent/health/docker_hang_detector.h"
#include "agent/health/monitor.h"
#include "agent/reconcile/reconcile_loop.h"

namespace skep::agent {

/// And Hello itself, without which nobody is told anything; who only watches never answers it.
inline constexpr std::uint32_t kMaxHellos = 5;

/// What an effect was for.
struct ForReconciler {
  bool starts_container = false;  // it tells the engine to start a container
  bool removes_applied_spec = false;  // what runs here is to be made anew from here on
  bool pulls_image = false;   // an image: it may take half an hour, and is ended early where others wait
};
struct ForProbe {
  ProbeId id;
};
enum class StoreKind : std::uint8_t { State, Spec, HighWaterMark, AppliedSpec };
struct ForStore {
  StoreKind kind;
};
struct ForLog {
  std::string container;
};
using Purpose = std::variant<ForReconciler, ForProbe, ForStore, ForLog>;
struct InFlight {
  Purpose purpose;
  /// Of each call of the engine, whether it tells of itself as a whole; empty: another is asked.
  std::vector<bool> is_info_request;
};

/// An Assign that is obeyed once it lies on the disk.
struct PendingAssign {
  protocol::Assign assign;
  std::uint64_t sequence = 0;
  protocol::PersistentState persistent_state;
};

/// A room that looks again when something happens to a subject.
struct Trigger {
  std::string_view subject;
  std::string_view reconciler;
};

/// What of a sample is told at once when it changes.
struct HealthDigest {
  protocol::GaleraSample member;
  std::string engine_fault;
  std::size_t drift_count = 0;
  bool has_two_good_samples = false;

  /// But for positions and loads, which rise all the time.
  bool is_equivalent(const HealthDigest& other) const;
};

struct Core::State {
  State(Settings initial_settings, Random& random)
      : settings(std::move(initial_settings)), loop(settings.registry, random), monitor(settings.socket) {}

  Settings settings;
  ReconcileLoop loop;
  HealthMonitor monitor;
  ReportQueue queue;

  bool started = false;
  bool connected = false;
  std::optional<Error> state_error;  // what is kept cannot be read: nobody is obeyed
  protocol::Hello hello;        // all but `kept`
  protocol::PersistentState persistent_state;
  std::optional<protocol::NodeSpec> spec;
  std::optional<protocol::NodeSpec> applied_spec;  // Context::made
  bool assigned = false;
  Generation generation = 0;  // of `spec`, as it was said in this life; 0: it was not
  PermitTracker permit;

  std::optional<PendingAssign> pending_assign;     // on its way to the disk
  std::optional<MessageReceived> queued_assign;  // the newest Assign that came meanwhile

  std::optional<Tick> removal_retry_due;  // the file of what was made could not be removed

  EffectId last_effect = 0;
  std::map<EffectId, InFlight> in_flight;
  DockerHangDetector hang_detector;
  std::uint64_t health_sequence = 0;
  Tick health_due{};
  std::optional<HealthDigest> last_digest;  // of the last sample
  Tick hello_retry_due{};
  bool hello_retry_pending = false;
  std::uint32_t hellos_sent = 0;  // said on this connection, on which nothing was heard yet
  bool position_store_in_flight = false;
  Tick position_store_due{};
  bool status_dirty = true;  // by the event at hand: stage, words and samples may be others than before
  std::string service_status;
  std::vector<Action> actions;

  void on(const Started& event, Now now);
  void on(const Connected& event, Now now);
  void on(const Disconnected& event, Now now);
  void on(const MessageReceived& event, Now now);
  void on(EffectsCompleted& event, Now now);  // whose answers are moved on
  void on(const EffectProgress& event, Now now);
  void on(const LogLine& event, Now now);
  void on(const ContainerEvent& event, Now now);
  void on(const SwarmEvent& event, Now now);
  void on(const UnitEvent& event, Now now);
  void on(const FileEvent& event, Now now);
  void on(const ViewChanged& event, Now now);
  void on(const TimerFired& /*event*/, Now /*now*/) {}

  void on_assign(const MessageReceived& received, const protocol::Assign& assign, Now now);
  void on_stored(StoreKind kind, const EffectResult& result, Now now);
  void activate_spec(Now now);
  void update_context(const std::optional<std::set<std::string>>& affected, Now now);
  void discard_applied_spec(Now now);
  void trigger_member_pass(Tick now);
  void apply_triggers(std::span<const Trigger> triggers, std::string_view subject, Now now);
  void read_log(std::uint64_t sequence, const protocol::LogRequest& request);
  void send_log(const std::string& container, const EffectResult& result);

  void advance(Now now);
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
  void refuse(std::uint64_t sequence, Reason reason, const std::string& message);
};

}  // namespace skep::agent
