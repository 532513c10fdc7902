// Runs a Core with scripted reconcilers. The entry in `states` sets each reconciler's behavior:
//
//   "missing"       Needs one change and is then ready. This is the default.
//   "died"          Like "missing", but the change restores service.
//   "ready"         Is satisfied and passes verification.
//   "waiting"       Waits without a timeout.
//   "refused"       Returns a refusal.
//   "broken"        Needs a change that fails.
//   "unverified"    Is satisfied but fails verification.
//   "timing out"    Waits, and after 20 s makes a change that does not help.
//   "backing off"   Like "timing out", but the timeout doubles each time.
//   "flapping"      Needs one change and is then "waiting".
//
// Time is simulated. Every effect completes at once unless it is held.

#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "agent/core/core.h"
#include "common/random.h"

namespace skep::agent {

struct ReconcilerScript {
  std::string name;
  protocol::Stage stage = protocol::Stage::Prepared;
  bool disruptive = false;
  std::string unit;    // If set, the change restarts this unit.
  std::string file;    // If set, the change removes this file.
  bool pulls = false;  // If set, the change pulls an image.
  bool independent = false;
  bool only_warns = false;
};

class ScriptedNode {
 public:
  ScriptedNode();

  // The simulated machine. Tests may change it at any time.
  std::vector<ReconcilerScript> reconcilers;
  std::vector<ReconcilerScript> teardown_reconcilers;
  std::map<std::string, std::string> states;
  std::map<std::string, std::string> files;
  bool disk_full = false;
  bool docker_stopped = false;
  bool docker_hangs = false;
  bool swarm_failed = false;
  bool member_hangs = false;
  std::vector<std::vector<std::string>> member;  // wsrep status rows. Empty if none is running.
  bool runs_without_sql = false;  // The container is running, but SQL is unavailable.
  /// The body of Docker's response to inspecting the container.
  std::string container = R"({"State":{"Running":true}})";
  std::string processes;  // The container's process list, as JSON.
  std::string du_output;
  std::string df_output = "Use%\n 31%\n 12%\n";
  std::vector<std::string> volume;    // Names on the MariaDB volume.
  std::vector<std::string> sentinel;  // The sentinel row. Empty if the table is missing.
  /// Effects with this path or last argument do not complete until release() or a cancellation.
  std::string held;

  // What the core has done.
  std::vector<protocol::Message> sent;
  std::vector<std::string> executed;  // Effects, such as "probe engine" or "make engine".
  std::vector<std::string> followed;
  std::string status;
  std::size_t probes = 0;
  std::vector<Context> contexts;  // Every context passed to the registry.

  void start();
  void restart();  // Restarts the agent and keeps its files.
  void connect() { on(Connected{}); }
  void on(const Event& event);
  /// Advances time and delivers each timer event that becomes due.
  void advance(Duration duration);
  /// Completes the held effects.
  void release();

  void assign(const protocol::Assign& assign);
  protocol::Assign make_assign(Generation number, protocol::Stage until) const;

  Core& core() { return *core_; }
  Tick now() const { return now_; }

  template <typename Kind>
  std::vector<Kind> all() const {
    std::vector<Kind> found;
    for (const auto& message : sent) {
      if (const auto* kind = std::get_if<Kind>(&message)) found.push_back(*kind);
    }
    return found;
  }
  /// Returns the last report of a reconciler, or an empty report if there is none.
  protocol::Report last(const std::string& reconciler) const;
  std::size_t count(const std::string& effect) const;

 private:
  void run_effects();
  EffectResult execute(const Effect& effect);
  EffectResult read(const std::string& path);
  EffectResult run(const std::vector<std::string>& argv);
  Now clock() const { return {now_, Utc(now_.time_since_epoch())}; }

  SeededRandom random_{1};
  std::unique_ptr<Core> core_;
  Tick now_{Duration(1'000'000)};
  std::deque<ExecuteEffects> in_flight_;
  int starts_ = 0;
};

/// Returns the status rows of a Synced, Primary member.
std::vector<std::vector<std::string>> synced_member(const std::string& uuid,
                                                    std::int64_t committed);

}  // namespace skep::agent
