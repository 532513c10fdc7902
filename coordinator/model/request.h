// What the coordinator is asked to do in one run, such as `skep up`, and its options.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "coordinator/model/ledger/operation.h"
#include "protocol/stage.h"

namespace skep::coordinator {

/// Only reads the cluster's status.
struct ObserveRequest {
  Duration timeout{0};  // How long to wait for agents. 0 selects the default.
  bool watch = false;   // Continue until stopped.
  bool operator==(const ObserveRequest&) const = default;
};

/// Makes the cluster match skep.yaml: `skep up`, `skep resume` and `skep rebuild`.
struct UpRequest {
  /// The stage at which nodes stop. Ignored once the cluster is bootstrapped.
  protocol::Stage until = protocol::Stage::Serving;
  std::optional<std::int64_t> lose_after{};  // See Request::lose_after().
  std::vector<NodeId> resume{};              // Paused nodes to resume.
  bool rebuild = false;  // First stop the cluster and erase Docker and Consul. Needs `token`.
  std::string token{};   // See Request::token().
  OrderApproval approved_orders{};
  /// The machines that are no longer in skep.yaml and that the operator agreed to destroy.
  std::vector<NodeId> confirmed_removals{};
  bool backup_confirmed = false;  // The operator has a backup, as a major upgrade requires.
  bool skip_checks = false;
  /// Brings up the cluster as it was last applied. Settings and accounts stay as they are.
  bool keeps_config = false;
  bool operator==(const UpRequest&) const = default;
};

struct DownRequest {
  bool purge = false;      // Also remove the packages that Skep installed.
  bool wipe_data = false;  // Also delete the databases.
  bool operator==(const DownRequest&) const = default;
};

struct RecoverRequest {
  std::optional<std::int64_t> lose_after{};
  std::vector<NodeId> missing{};     // The nodes to exclude.
  std::vector<NodeId> assume_off{};  // The nodes that the operator confirms are off.
  bool operator==(const RecoverRequest&) const = default;
};

struct PauseRequest {
  std::vector<NodeId> nodes{};
  bool operator==(const PauseRequest&) const = default;
};

/// Monitors and maintains the cluster, as `skep serve` does between commands.
struct WatchRequest {
  bool operator==(const WatchRequest&) const = default;
};

/// Starts or aborts an operation, or else resumes the current one, and waits for the result.
struct OperateRequest {
  std::optional<OperationParams> operation{};
  std::optional<OperationId> abort_operation{};
  std::string token{};
  OrderApproval approved_orders{};
  bool skip_checks = false;
  bool detach = false;  // The run ends once an ejected member is out, not once it is back.
  bool operator==(const OperateRequest&) const = default;
};

/// Starts, resumes or ends the following of a server. Its login is stored first
/// (pki/import_login.h).
struct ImportChange {
  std::uint64_t id = 0;
  std::string source{};  // A URL without the password, or empty to end the import.
  bool operator==(const ImportChange&) const = default;
};

/// Stores what `verify --data`, `import`, `uninstall` or `promote` ask for, or else acknowledges
/// conditions.
struct RecordRequest {
  Duration timeout{0};  // As in ObserveRequest.
  /// Starts the comparison of rows with this token, or takes it as far as it can go without
  /// waiting.
  std::string data_check{};
  bool stop_data_check = false;  // End it instead.
  std::optional<ImportChange> live_import{};
  bool wiped = false;                 // The uninstalled nodes were also erased.
  std::vector<NodeId> uninstalled{};  // The nodes that Skep was removed from.
  /// Lifts the limits of a standby, and continues in at least this term. 0 asks for neither.
  Term promote_to = 0;
  bool operator==(const RecordRequest&) const = default;
};

/// Records the operations whose commands have ended, and starts one for the sender. Does not wait.
struct CommandRequest {
  std::optional<CommandParams> start{};
  bool operator==(const CommandRequest&) const = default;
};

/// Names the alternatives of Request, in their order. coordinator/README.md describes each.
enum class RunKind : std::uint8_t {
  Observe,
  Up,
  Down,
  Recover,
  Pause,
  Watch,
  Operate,
  Record,
  Command
};

struct Request : std::variant<ObserveRequest, UpRequest, DownRequest, RecoverRequest, PauseRequest,
                              WatchRequest, OperateRequest, RecordRequest, CommandRequest> {
  using variant::variant;

  RunKind kind() const { return static_cast<RunKind>(index()); }

  /// Returns the options of a T. In any other kind of run they have their defaults, which ask for
  /// nothing: `options<RecoverRequest>().missing` is empty during `skep up`.
  template <typename T>
  const T& options() const {
    static const T kDefaults{};
    const T* held = std::get_if<T>(this);
    return held != nullptr ? *held : kDefaults;
  }

  /// The operator accepts losing the transactions after this seqno, if no member has them.
  std::optional<std::int64_t> lose_after() const {
    return kind() == RunKind::Up ? options<UpRequest>().lose_after
                                 : options<RecoverRequest>().lose_after;
  }
  /// Is unique for each command, so that a repeated request starts nothing a second time.
  const std::string& token() const {
    return kind() == RunKind::Up ? options<UpRequest>().token : options<OperateRequest>().token;
  }
  /// The machines that may be bought.
  const OrderApproval& approved_orders() const {
    return kind() == RunKind::Up ? options<UpRequest>().approved_orders
                                 : options<OperateRequest>().approved_orders;
  }
  /// New hosts are not checked before the agent is installed.
  bool skip_checks() const {
    return options<UpRequest>().skip_checks || options<OperateRequest>().skip_checks;
  }
  /// Returns the operation to start if it has parameters of this type, and otherwise null.
  template <typename Params>
  const Params* operation() const {
    const auto& params = options<OperateRequest>().operation;
    return params ? std::get_if<Params>(&*params) : nullptr;
  }

  /// Returns whether the run provisions nodes and waits for them to come up.
  bool brings_up() const { return kind() == RunKind::Up || kind() == RunKind::Recover; }
  /// Returns whether the run applies the current skep.yaml, with all of its edits.
  bool applies_edits() const { return brings_up() && !options<UpRequest>().keeps_config; }
  /// Returns whether it also applies the accounts, and the other files that skep.yaml names.
  bool applies_inputs() const { return kind() == RunKind::Up && applies_edits(); }
  /// Returns whether the run looks after a running cluster, but does not bring up a stopped one.
  bool maintains() const { return kind() == RunKind::Watch || kind() == RunKind::Operate; }
  /// Returns whether unfinished operations make progress during the run.
  bool runs_operations() const { return kind() == RunKind::Up || maintains(); }
};

}  // namespace skep::coordinator
