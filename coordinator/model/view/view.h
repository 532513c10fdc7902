// A snapshot of the cluster's status. Terminal output, JSON, alerts and metrics are built from it.
// It is unrelated to Galera's membership views. A run is one command, such as `skep up`.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/config/provider_capabilities.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/availability_view.h"
#include "coordinator/model/view/backup_view.h"
#include "coordinator/model/view/database_view.h"
#include "coordinator/model/view/import_view.h"
#include "coordinator/model/view/security_view.h"
#include "coordinator/model/view/site_view.h"
#include "coordinator/model/view/verdict.h"
#include "protocol/messages.h"

namespace skep::coordinator {

/// An exceptional state that is displayed instead of the node's stage.
enum class NodeCondition : std::uint8_t { None, Lost, Stopped, Paused, Refused };

struct ReconcilerView {
  std::string name;
  protocol::Stage stage = protocol::Stage::Enrolled;
  protocol::ReconcilerState state = protocol::ReconcilerState::Pending;
  std::string message;
  ReasonCode reason = Reason::None;  // Why it is waiting, has failed or has refused.
  Explanation explanation;
  std::vector<std::string> changes;
  Duration age{0};
};

/// The kinds of work that bring up a node, in the order in which they happen.
enum class Activity : std::uint8_t {
  Waiting,  // Held at a gate, that is, waiting for other nodes.
  Boot,
  Install,
  Identity,
  Packages,
  Disk,
  Docker,
  Images,
  Position,
  Consul,
  Swarm,
  Network,
  Bootstrap,
  Join,
  Other,
};

/// One activity in a node's timeline. Times count from the start of the run.
struct Span {
  Activity activity = Activity::Waiting;
  Duration from{0};
  Duration to{0};
  NodeId node;  // Set only in View::critical_path.
};

/// How a node's Galera position is known, and what limits its use.
enum class PositionSource : std::uint8_t {
  Unknown,
  RunningPrimary,     // Reported by a member in a Primary Component.
  RunningNonPrimary,  // Reported by a member outside one.
  LastKnown,          // The last sample from an agent that is now silent.
  Recovered,          // Recovered from the data directory.
  StoppedLast,        // The last member to shut down cleanly; none has started since.
  Empty,              // The data directory is empty.
  IncompleteCopy,     // An SST or the initialization was interrupted.
  Excluded,           // A recovery excluded the node. Its seqno is not comparable until it joins.
  AheadOfCluster,     // It has rows that the cluster lacks, and stays stopped to protect them.
  InSchemaChange,     // Recovered, but the next schema change may or may not have been applied.
};

/// A node's Galera position, as far as it is already known.
struct PositionView {
  PositionSource source = PositionSource::Unknown;
  std::string uuid;
  std::int64_t seqno = -1;
};

/// Why a node is in its current state: the content of `skep why` and of alerts about the node.
struct Why {
  ReasonCode reason = Reason::None;  // None if the node is serving and has no problem.
  std::string summary;               // The problem in one line; empty if `reason` is None.
  Duration duration{0};              // How long it has lasted, as far as this run knows.
  Explanation explanation;           // A fix may end in a shell comment: "COMMAND  # PURPOSE".
  std::string impact;                // What it means for the cluster.
};

/// The progress of a state transfer (SST) that a node is receiving.
struct TransferView {
  NodeId donor;  // Empty if unknown.
  Bytes copied;
  std::optional<Bytes> total;  // An estimate, and never less than `copied`.
  Bytes rate;                  // Per second.
  std::optional<Duration> remaining;
};

struct NodeView {
  NodeId name;
  bool arbitrator = false;  // Votes in Galera, but has no data and accepts no clients.
  protocol::Stage stage = protocol::Stage::Ordered;
  NodeCondition condition = NodeCondition::None;
  std::string condition_message;
  std::string activity;               // What the node is doing or waiting for.
  std::optional<ReasonCode> gate;     // Set if `activity` describes a closed gate.
  std::string reconciler;             // Set if `activity` describes this reconciler's work.
  Duration since{0};                  // How long the activity has lasted.
  std::optional<Duration> last_seen;  // Time since the agent's last message, if any.
  std::string address;                // On the private network.
  std::string machine_kind;
  std::string machine_id;  // Machine::id. Empty if the provider has not reported a machine.
  Listing listing = Listing::Current;
  std::string new_address;  // Set while skep.yaml still has the address of a replaced host.
  bool server = false;      // Is meant to be a Consul server and swarm manager.
  bool isolated = false;    // Cannot be voting: it is powered off, or a recovery excluded it.
  Maintenance maintenance = Maintenance::None;
  std::optional<protocol::Health> health;
  PositionView position;
  Verdict verdict;
  std::vector<ReconcilerView> reconcilers;
  std::vector<Span> spans;
  Why why;
  bool in_maintenance = false;  // An operation explains why the node is not serving.
  bool data_differs = false;    // According to `skep verify --data`, even if acknowledged.
  std::optional<TransferView> transfer{};
  /// Unset for an arbitrator, and unless MariaDB has recently answered its agent.
  std::optional<DatabaseView> database{};
  std::string agent_version{};  // Such as "1.1.0+4b549beaae1b". Empty until the agent connects.
};

enum class PlanAction : std::uint8_t {
  Keep,           // No change.
  Skip,           // The node is paused.
  Create,         // Create a machine.
  Order,          // Order a machine that costs money.
  Price,          // The cost of the preceding order.
  Start,          // Power a machine on.
  Install,        // Install the agent.
  Prepare,        // Reconcile the node until it is serving.
  Bootstrap,      // Start a new Primary Component.
  Remove,         // Take a machine out of the cluster.
  AddSetting,     // A key was added to skep.yaml.
  ChangeSetting,  // A key has another value.
  RemoveSetting,  // A key was removed.
  Restart,        // Apply a disruptive change.
};

/// One line of `skep plan`.
struct PlanLine {
  PlanAction action = PlanAction::Keep;
  std::string target;         // Node names separated by spaces, or a skep.yaml key.
  std::string detail;         // The change: "create the machine", "500 -> 400".
  bool disruptive = false;    // It restarts something on a serving node.
  std::string consequence{};  // "rolling restart of MariaDB: sw1, sw2". May be empty.
  bool refused = false;       // `skep up` would refuse it, and with it all other changes.
};

/// An Operation and what it is doing now.
struct OperationView {
  OperationId id = 0;
  std::string kind;
  std::string title;
  OperationState state = OperationState::Running;
  Utc started_at;
  Duration duration{0};
  std::vector<Step> steps;  // The current step is always shown as Running.
  std::string activity;     // What the current step is doing or waiting for. May be empty.
  std::optional<Error> obstacle;
  std::optional<Error> failure;
  OperationParams params{};              // Never print these: settings may contain credentials.
  bool suspended = false;                // It is unfinished, but this run does not advance it.
  std::optional<Error> abort_refusal{};  // For the current operation: why it cannot be aborted.
  std::string summary{};
};

/// The databases, users and init scripts of skep.yaml.
struct AccountsView {
  std::map<std::string, std::string> applied;  // The values of fact::kAppliedAccount.
  std::vector<std::string> changes;            // Made in this run.
  std::vector<std::string> notes;              // What this run has left alone, and why.
};

/// The state of `skep rebuild`.
struct RebuildView {
  bool unfinished = false;         // One has begun, and the cluster has not been serving since.
  bool erasing = false;            // Its teardown is not complete.
  bool pending = false;            // This run is to begin one, but has not done so yet.
  std::optional<Error> refusal{};  // Why a new one cannot begin now.
};

struct DataCheckView {
  DataCheck check;
  DataCheckHistory history{};
  std::string activity{};  // What a member is reading. May be empty.
  bool due = false;        // It does not continue until a coordinator runs that may write.
};

struct View {
  std::string cluster;
  std::string provider;
  ProviderCapabilities capabilities{};
  Utc at;
  /// The setup stage that all nodes are meant to reach.
  protocol::Stage target_stage = protocol::Stage::Serving;
  /// At least one member accepts queries.
  bool serving = false;
  /// The Galera cluster's UUID. Empty before the first bootstrap.
  std::string state_uuid;
  /// The high-water mark: the highest seqno that was ever seen committed, or -1.
  std::int64_t highest_seqno = -1;
  Verdict verdict;                    // The cluster's health, including the warnings of all nodes.
  Duration elapsed{0};                // The time since the run started.
  std::optional<Duration> remaining;  // The time left, estimated from earlier runs.
  std::vector<NodeView> nodes;
  /// Recently finished operations, followed by the unfinished ones. The current one is last.
  std::vector<OperationView> operations;
  OperationId followed_operation = 0;  // The one that this run has started or resumed, if any.
  /// MariaDB's rolled-out settings, if the cluster has data. They may contain credentials. So that
  /// they can be compared with skep.yaml, they lack what depends on the number of the site.
  std::optional<protocol::ServerSettings> server_settings;
  AccountsView accounts{};
  SecurityView security{};
  RebuildView rebuild{};
  BackupView backups{};
  std::optional<ImportView> live_import{};
  std::optional<SiteView> site{};  // Unset unless the cluster is paired.
  std::optional<DataCheckView> data_check{};
  AvailabilityView availability{};
  /// What `skep up` would do now.
  std::vector<PlanLine> plan;
  /// How many checks of their machines the reconcilers of all nodes have reported.
  std::uint32_t observations = 0;
  /// The age of the oldest reconciler report in this snapshot.
  Duration oldest_observation{0};
  std::uint32_t changes = 0;  // Changes made in this run.
  /// The chain of activities that determined how long the run took.
  std::vector<Span> critical_path;
  std::optional<Error> error;  // Set if the run has failed.
  std::string failed_node;
  /// If `error` has Reason::BelowHighWaterMark: the --lose-after value that accepts the loss.
  std::optional<std::int64_t> lose_after;
  /// How long a new member takes to copy the present data, if an operation has measured that rate.
  std::optional<Duration> copy_time{};
  NodeId writer{};                   // The machine behind the writer port. Empty if there is none.
  protocol::SwarmKind swarm_kind{};  // The kind that is in force.
  bool interrupted = false;          // The run was stopped. Its progress is in the ledger.
  bool down = false;                 // `skep down` has completed.
  bool recovering = false;  // The requested recovery has started, in this run or an earlier one.
};

/// Each returns the stable snake_case name that JSON output uses.
std::string_view to_string(Activity activity);
std::string_view to_string(PositionSource source);
std::string_view to_string(PlanAction action);

}  // namespace skep::coordinator
