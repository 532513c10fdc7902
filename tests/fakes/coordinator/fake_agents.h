// Agents that climb by a script, and the cluster that comes of it: swarm, overlay, Galera as
// values.
//
// Good enough for the coordinator: goals are obeyed room after room, promises
// and seeds are kept across boots, a cut takes what was not kept.  What must
// never happen is counted: seeds of an epoch, swarms, networks, lost histories.
//
// Faults: slow(node, room, time), fail(node, room), refuse(node, room),
// cut() and boot(), seed_dies() halfway.

#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/time.h"
#include "protocol/messages.h"

namespace skep::fakes {

/// What the nodes have in common.
struct FakeCluster {
  std::string swarm;  // its id; empty: none
  std::string network;
  std::string uuid;  // of the history that was made last
  int swarms_created = 0;
  int networks_created = 0;
  bool views_saved = true;      // members find their last view again after an outage of all
  int histories = 0;           // databases that were made from nothing
  std::map<Epoch, int> bootstraps;  // begun in each epoch
};

class FakeAgent {
 public:
  struct Database {
    protocol::DataState data = protocol::DataState::Empty;
    std::string uuid = "00000000-0000-0000-0000-000000000000";
    std::int64_t seqno = -1;
    Epoch bootstrap_epoch = 0;
    std::string cluster_name;  // by whose name it was started
    bool running = false;
    bool primary = false;
    bool was_last = false;  // of its group, when it was stopped
  };

  FakeAgent(NodeId node, FakeCluster& cluster);

  void set_duration(const std::string& reconciler, Duration duration) { durations_[reconciler] = duration; }
  void fail(const std::string& reconciler) { failing_.insert(reconciler); }
  void repair(const std::string& reconciler) { failing_.erase(reconciler); }
  /// The room wants leave for a disruptive change, and waits for it.
  void request_permit(const std::string& reconciler) { needs_permit_.insert(reconciler); }
  /// Makes the reconciler refuse with Reason::NoUsableDisk.
  void refuse(const std::string& reconciler, const std::string& message = "not ours",
              const Explanation& explanation = {}) {
    refusing_[reconciler] = {Code::Refused, message, Reason::NoUsableDisk, explanation};
  }

  /// Returns the latest findings of the named reconciler.
  protocol::Findings findings(const std::string& reconciler) const;

  /// Power.  What a boot needs before the agent speaks passes in step().
  void power_off();
  void boot(Tick now);
  /// The agent alone ends and begins again: its samples are numbered anew.
  void restart() {
    sequence_ = 0;
    assigned_ = false;
    good_samples_ = 0;
  }
  bool is_on() const { return on_; }
  /// The next seed dies halfway, with the power.
  void crash_during_bootstrap() { crash_during_bootstrap_ = true; }

  /// What it says of its build; the one that is installed again says another.
  std::string version = "1";

  /// Of its next words so many never arrive.
  void drop_messages(int count) { messages_to_drop_ = count; }

  /// The coordinator's end of the connection came up, or went.
  void connect();
  void disconnect() {
    connected_ = false;
    outbox_.clear();
  }
  void receive(const protocol::Assign& assign, Tick now);
  void receive(const protocol::LogRequest& requested) {
    if (on_) send(protocol::LogLines{.container = requested.container, .lines = log});
  }

  /// Time passes.
  void step(Tick now, const std::vector<FakeAgent*>& all);
  std::vector<protocol::Message> take_messages();

  const NodeId& node() const { return node_; }
  const protocol::PersistentState& persistent_state() const { return state_; }
  const std::optional<protocol::NodeSpec>& spec() const { return spec_; }
  Database database;
  /// It can keep no goal, and so takes none.
  bool disk_is_full = false;
  /// Its member ends whenever it takes a copy.
  bool transfer_fails = false;
  std::vector<std::string> log;  // of its member

 private:
  struct ScriptedReconciler {
    std::string name;
    protocol::Stage stage = protocol::Stage::Enrolled;
    protocol::ReconcilerState state = protocol::ReconcilerState::Pending;
    std::string message;
    Reason reason{};
    Explanation explanation;
    protocol::Findings findings;
    protocol::JoinTokens secrets;
    std::optional<Tick> until;  // works until then
    Tick observed_at{};
    bool due = true;
  };

  bool is_behind_gate(const ScriptedReconciler& reconciler) const;
  void load_script(Tick now);
  void work(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  std::string outcome(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  static void recover_quorum(protocol::QuorumRecovery& progress, const protocol::QuorumRecoverySpec& request,
                     bool majority);
  std::string galera(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  std::string bootstrap();
  void tear_down(const std::string& reconciler);
  void set_state(ScriptedReconciler& reconciler, protocol::ReconcilerState state, std::string message, Tick now);
  protocol::Report report(const ScriptedReconciler& reconciler, Tick now) const;
  protocol::Health sample(const std::vector<FakeAgent*>& all);
  void send(protocol::Message message);

  NodeId node_;
  FakeCluster& cluster_;
  std::map<std::string, Duration> durations_;
  std::set<std::string> failing_;
  std::set<std::string> needs_permit_;
  std::map<std::string, Error> refusing_;  // By reconciler.
  bool on_ = false;
  bool connected_ = false;
  bool hello_due_ = false;
  bool assigned_ = false;
  bool crash_during_bootstrap_ = false;
  int messages_to_drop_ = 0;
  bool crash_pending_ = false;  // at the end of this step
  bool is_donor_ = false;
  int boots_ = 0;
  Tick booted_at_{};
  Tick sampled_at_{};
  std::uint64_t sequence_ = 0;
  std::uint32_t good_samples_ = 0;
  bool consul_ = false;
  std::string swarm_;
  protocol::PersistentState state_;
  std::optional<protocol::NodeSpec> spec_;
  std::vector<ScriptedReconciler> reconcilers_;
  std::vector<protocol::Message> outbox_;
};

}  // namespace skep::fakes
