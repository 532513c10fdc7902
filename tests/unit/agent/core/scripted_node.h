// ScriptedNode: a core on a machine that is a table: one word a room says how it stands.
//
//   "missing"   the room wants one change; once carried out it stands
//   "died"      the same, and nobody did that by hand
//   "stands"    satisfied, and proved
//   "waits"     waits for somebody
//   "refused"   a person must act
//   "broken"    its change fails
//   "unproved"  satisfied, but the proof does not see it
//   "hopes"     waits, wants its change after 20 s in vain, which helps nothing
//   "doubts"    the same, and twice as long each time
//   "flaps"     its change works, and then it waits to see whether that lasts
//
// Time is advanced, never waited for; every effect answers at once unless it is held.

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
  std::string unit;    // its change restarts this one
  std::string file;    // or removes this one
  bool pulls = false;  // or pulls an image
};

class ScriptedNode {
 public:
  ScriptedNode();

  // What the world is; to be changed at will.
  std::vector<ReconcilerScript> reconcilers;
  std::vector<ReconcilerScript> teardown_reconcilers;
  std::map<std::string, std::string> states;
  std::map<std::string, std::string> files;
  bool disk_full = false;
  bool docker_stopped = false;
  bool docker_hangs = false;
  bool member_hangs = false;
  std::vector<std::vector<std::string>> member;  // rows of wsrep status; empty: no member there
  bool runs_without_sql = false;                    // its container runs, and no SQL answers
  std::string container = R"({"State":{"Running":true}})";  // as the engine tells it
  std::string processes;                                     // of the container
  std::string du_output;                                  // du's lines
  std::string df_output = "Use%\n 31%\n 12%\n";                 // df's
  std::vector<std::string> volume;                          // Names on the MariaDB volume.
  std::vector<std::string> sentinel;                        // its one row; empty: no such table
  std::string held;  // no answer to effects whose words hold this, until one is ended early

  // What came of it.
  std::vector<protocol::Message> sent;
  std::vector<std::string> executed;  // effects that changed something, and looks: "make engine"
  std::vector<std::string> followed;
  std::string status;
  std::size_t probes = 0;
  std::vector<Context> contexts;  // that rooms were made from

  void start();
  void restart();  // a new life on the same disk
  void connect() { on(Connected{}); }
  void on(const Event& event);
  /// Lets time pass, ticking whenever the core wants it.
  void advance(Duration duration);
  /// Answers what was held.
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
  /// The last report of a room; one of no room where there is none.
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

/// Rows of a member that serves.
std::vector<std::vector<std::string>> synced_member(const std::string& uuid,
                                                    std::int64_t committed);

}  // namespace skep::agent
