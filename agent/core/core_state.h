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
#include "agent/health/engine_silence.h"
#include "agent/health/monitor.h"
#include "agent/reconcile/reconcile_loop.h"

namespace skep::agent {

/// And Hello itself, without which nobody is told anything; who only watches never answers it.
inline constexpr std::uint32_t kHellosMost = 5;

/// What an effect was for.
struct ForRoom {
  bool starts = false;  // it tells the engine to start a container
  bool renews = false;  // what runs here is to be made anew from here on
  bool pulls = false;   // an image: it may take half an hour, and is ended early where others wait
};
struct ForProbe {
  ProbeId id;
};
enum class Store : std::uint8_t { Kept, Goal, Position, Made };
struct ForStore {
  Store what;
};
struct ForLog {
  std::string container;
};
using Purpose = std::variant<ForRoom, ForProbe, ForStore, ForLog>;
struct UnderWay {
  Purpose purpose;
  /// Of each call of the engine, whether it tells of itself as a whole; empty: another is asked.
  std::vector<bool> asks_for_all;
};

/// An Assign that is obeyed once it lies on the disk.
struct Taking {
  protocol::Assign assign;
  std::uint64_t sequence = 0;
  protocol::Kept kept;
};

/// A room that looks again when something happens to a subject.
struct Wake {
  std::string_view subject;
  std::string_view room;
};

/// What of a sample is told at once when it changes.
struct Glance {
  protocol::GaleraSample member;
  std::string engine_fault;
  std::size_t drifts = 0;
  bool good_twice = false;

  /// But for positions and loads, which rise all the time.
  bool is_like(const Glance& other) const;
};

struct Core::State {
  State(Settings given, Random& random)
      : settings(std::move(given)), climb(settings.catalogue, random), monitor(settings.socket) {}

  Settings settings;
  Climb climb;
  HealthMonitor monitor;
  ReportQueue queue;

  bool started = false;
  bool connected = false;
  std::optional<Error> broken;  // what is kept cannot be read: nobody is obeyed
  protocol::Hello hello;        // all but `kept`
  protocol::Kept kept;
  std::optional<protocol::NodeSpec> spec;
  std::optional<protocol::NodeSpec> made;  // Context::made
  bool assigned = false;
  GoalNumber goal = 0;  // of `spec`, as it was said in this life; 0: it was not
  PermitHeld permit;

  std::optional<Taking> taking;     // on its way to the disk
  std::optional<Heard> next_taken;  // the newest Assign that came meanwhile

  std::optional<Tick> forget_due;  // the file of what was made could not be removed

  EffectId last_effect = 0;
  std::map<EffectId, UnderWay> under_way;
  EngineSilence silence;
  std::uint64_t health_sequence = 0;
  Tick health_due{};
  std::optional<Glance> told;  // of the last sample
  Tick health_again{};
  bool again_wanted = false;
  std::uint32_t hellos = 0;  // said on this connection, on which nothing was heard yet
  bool position_under_way = false;
  Tick position_due{};
  bool turned = true;  // by the event at hand: stage, words and samples may be others than before
  std::string ready_words;
  std::vector<Act> acts;

  void on(const Started& event, Now now);
  void on(const Connected& event, Now now);
  void on(const Disconnected& event, Now now);
  void on(const Heard& event, Now now);
  void on(Answered& event, Now now);  // whose answers are moved on
  void on(const Progressed& event, Now now);
  void on(const LogLine& event, Now now);
  void on(const EngineEvent& event, Now now);
  void on(const SwarmEvent& event, Now now);
  void on(const UnitEvent& event, Now now);
  void on(const FileEvent& event, Now now);
  void on(const ViewChanged& event, Now now);
  void on(const Ticked& /*event*/, Now /*now*/) {}

  void take(const Heard& heard, const protocol::Assign& assign, Now now);
  void stored(Store what, const Answer& answer, Now now);
  void taken(Now now);
  void aim(const std::optional<std::set<std::string>>& touched, Now now);
  void renew(Now now);
  void look_at_member(Tick now);
  void wake(std::span<const Wake> wakes, std::string_view subject, Now now);
  void look_into_log(std::uint64_t sequence, const protocol::LogWanted& wanted);
  void send_log(const std::string& container, const Answer& answer);

  void settle(Now now);
  void settle_climb(Now now);
  void settle_pull(Tick now);
  void forget_made();
  void settle_made(Tick now);
  void settle_position(Now now);
  void settle_health(Now now);
  void say_all_rooms(Tick now);
  void say_hello(Tick now);
  void settle_reports(Tick now);
  Context context() const;
  void carry_out(Effect effect, Purpose purpose);
  void carry_out(std::vector<Effect> effects, Purpose purpose);
  template <typename Kind>
  void send(Kind&& message) {
    acts.emplace_back(Send{std::forward<Kind>(message)});
  }
  void refuse(std::uint64_t sequence, Reason reason, const std::string& words);
};

}  // namespace skep::agent
