// Scripted agents for coordinator tests, with a minimal model of the swarm, network and Galera.
//
// An agent works through its spec one reconciler at a time. Its persistent state and database
// survive a power cut. FakeCluster counts the actions that must not happen twice.

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/reasons/storage.h"
#include "common/time.h"
#include "protocol/messages.h"

namespace skep::fakes {

/// The state that all nodes share.
struct FakeCluster {
  std::string swarm;  // The swarm's ID, or empty.
  std::string network;
  std::string uuid;  // The most recently created state UUID.
  int swarms_created = 0;
  int networks_created = 0;
  bool views_saved = true;          // Galera can restore its last view after a full outage.
  bool reports_roles = false;       // Samples include the Consul and swarm roles of the spec.
  int histories = 0;                // Bootstraps from an empty data directory.
  std::map<Epoch, int> bootstraps;  // Attempts in each epoch.
  /// Every writer so far, with the current one last. Unless a test sets the first, the writer is
  /// always the last usable member, so that rolling operations follow the order of skep.yaml.
  std::vector<NodeId> writers;
  NodeId short_binlog;                       // The agents report this member last.
  std::uint64_t switchover = 0;              // Requests up to this number are ignored.
  std::optional<protocol::SiteStatus> site;  // What each member of the Primary Component reports.
};

class FakeAgent {
 public:
  struct Database {
    protocol::DataState data = protocol::DataState::Empty;
    std::string uuid = "00000000-0000-0000-0000-000000000000";
    std::int64_t seqno = -1;
    Epoch bootstrap_epoch = 0;
    std::string cluster_name;  // The wsrep_cluster_name that it was started with.
    bool running = false;
    bool primary = false;
    bool was_last = false;  // It was the last member to stop.
    bool interrupted_ddl = false;
  };

  FakeAgent(NodeId node, FakeCluster& cluster);

  void set_duration(const std::string& reconciler, Duration duration) {
    durations_[reconciler] = duration;
  }
  void fail(const std::string& reconciler) { failing_.insert(reconciler); }
  void repair(const std::string& reconciler) { failing_.erase(reconciler); }
  /// Makes the reconciler wait for a permit.
  void request_permit(const std::string& reconciler) { needs_permit_.insert(reconciler); }
  /// Makes the reconciler refuse with Reason::NoUsableDisk.
  void refuse(const std::string& reconciler, const std::string& message = "not ours",
              const Explanation& explanation = {}) {
    refusing_[reconciler] = {Code::Refused, message, Reason::NoUsableDisk, explanation};
  }

  /// Returns the latest findings of the named reconciler.
  protocol::Findings findings(const std::string& reconciler) const;

  /// Cut and restore power. After boot(), the agent takes a few seconds of step() to come up.
  void power_off();
  void boot(Tick now);
  /// Restarts only the agent process, which resets its sample sequence.
  void restart() {
    sequence_ = 0;
    assigned_ = false;
    good_samples_ = 0;
  }
  bool is_on() const { return on_; }
  /// Cuts the power in the middle of the next bootstrap.
  void crash_during_bootstrap() { crash_during_bootstrap_ = true; }

  /// The build that the agent reports. Installing the agent resets it.
  std::string version = "1";

  /// Drops the next `count` outgoing messages.
  void drop_messages(int count) { messages_to_drop_ = count; }

  /// Open and close the connection to the coordinator.
  void connect();
  void disconnect() {
    connected_ = false;
    outbox_.clear();
  }
  void receive(const protocol::Assign& assign, Tick now);
  void receive(const protocol::LogRequest& requested) {
    if (on_) send(protocol::LogLines{.container = requested.container, .lines = log});
  }

  /// Does the work that is due at `now`. `all` is every agent of the cluster.
  void step(Tick now, const std::vector<FakeAgent*>& all);
  std::vector<protocol::Message> take_messages();

  const NodeId& node() const { return node_; }
  const protocol::PersistentState& persistent_state() const { return state_; }
  const std::optional<protocol::NodeSpec>& spec() const { return spec_; }
  Database database;
  std::optional<Database> staged;   // The copy that a stage job has left.
  std::vector<Database> set_aside;  // The data from before each restore.
  /// Makes the agent reject specs because it cannot store them.
  bool disk_is_full = false;
  /// Makes every SST to this node fail.
  bool transfer_fails = false;
  /// Scripts a long join. It gets the time since MariaDB was first started for it, and returns the
  /// member's status at that time, or nullopt once the join is complete.
  std::function<std::optional<protocol::GaleraSample>(Duration)> slow_join;
  /// Makes MariaDB crash in a loop with the specs for which it returns true.
  std::function<bool(const protocol::GaleraSpec&)> fails_to_start;
  /// If set, it supplies the text of every signing request.
  std::function<std::string()> signing_request;
  bool stops_cleanly = true;
  bool has_consul_vote = true;                                  // If it is a server.
  std::optional<protocol::Workload> workload;                   // While MariaDB runs.
  std::vector<protocol::TableCheck> table_checks;               // While MariaDB runs.
  protocol::Usability usability = protocol::Usability::Usable;  // While MariaDB is Primary.
  /// If set, receiving a permit ends the wait that request_permit() has started.
  bool uses_permits = false;
  /// What its checksum tasks find. The entries need no name.
  std::map<protocol::TableName, protocol::TableChecksum> tables;
  /// The same on the source of a replica. Without them, a task that is to read it fails.
  std::optional<std::map<protocol::TableName, protocol::TableChecksum>> source_tables;
  std::int64_t snapshot_seqno = 7;
  std::int64_t ddl_clock =
      1;  // A table has changed if its `altered_at` is a number at least as high.
  protocol::Catalog catalog{};
  std::set<protocol::TaskKind> endless_tasks;
  /// Tasks of these kinds fail. All others succeed at once.
  std::set<protocol::TaskKind> failing_tasks;
  bool encrypted = false;     // The data disk is.
  bool endless_wipe = false;  // It does not become so after a wipe.
  std::vector<protocol::SetAsideData> reported_copies;
  std::map<std::string, protocol::Volume> volumes;
  Bytes data_size;
  std::optional<protocol::BackupStatus> backup_status;
  protocol::Outcomes outcomes;
  protocol::PreconditionStatus preconditions;
  std::vector<protocol::TaskKind> tasks_run;
  std::optional<protocol::ImportStatus> live_import;
  std::vector<std::string> log;  // The MariaDB log.

 private:
  struct ScriptedReconciler {
    std::string name;
    protocol::Stage stage = protocol::Stage::Enrolled;
    protocol::ReconcilerState state = protocol::ReconcilerState::Pending;
    std::string message;
    ReasonCode reason{};
    Explanation explanation;
    protocol::Findings findings;
    protocol::JoinTokens secrets;
    std::optional<Tick> until;  // When the current pass finishes.
    Tick observed_at{};
    bool due = true;
  };

  bool is_behind_gate(const ScriptedReconciler& reconciler) const;
  void run_task();
  protocol::ChecksumResult read_page(
      const protocol::ChecksumRequest& request,
      const std::map<protocol::TableName, protocol::TableChecksum>& content) const;
  void follow_restore();
  void load_script(Tick now);
  void work(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  std::string outcome(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  static void recover_quorum(protocol::QuorumRecovery& progress,
                             const protocol::QuorumRecoverySpec& request, bool majority);
  std::string galera(ScriptedReconciler& reconciler, Tick now, const std::vector<FakeAgent*>& all);
  std::string bootstrap();
  std::string arbitrate(ScriptedReconciler& reconciler, const std::vector<FakeAgent*>& all);
  bool runs_garbd() const { return database.running && spec_ && spec_->is_arbitrator(); }
  void tear_down(const std::string& reconciler);
  void set_state(ScriptedReconciler& reconciler, protocol::ReconcilerState state,
                 std::string message, Tick now);
  protocol::Report report(const ScriptedReconciler& reconciler, Tick now) const;
  protocol::RoutingStatus route(const std::vector<FakeAgent*>& all);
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
  bool crash_pending_ = false;  // Lose power at the end of this step.
  bool is_donor_ = false;
  std::optional<Tick> join_started_at_;
  std::optional<protocol::GaleraSample> joining_;  // The latest result of `slow_join`.
  int boots_ = 0;
  Tick booted_at_{};
  Tick sampled_at_{};
  std::uint64_t sequence_ = 0;
  std::uint32_t good_samples_ = 0;
  bool consul_ = false;
  std::string swarm_;
  protocol::PersistentState state_;
  std::optional<protocol::NodeSpec> spec_;
  std::optional<protocol::TaskStatus> task_;
  std::vector<ScriptedReconciler> reconcilers_;
  std::vector<protocol::Message> outbox_;
};

}  // namespace skep::fakes
