// The messages between agent and coordinator. README.md describes their order and encoding.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "protocol/reconciler_names.h"
#include "protocol/report/findings.h"
#include "protocol/report/health.h"
#include "protocol/report/member_exited.h"
#include "protocol/spec/node_spec.h"

namespace skep::protocol {

/// The state that an agent keeps on disk and sends in every Hello.
struct PersistentState {
  ClusterId cluster;  // Empty until the node accepts its first spec.
  /// `term`, `instance` and `generation` are those of the last accepted Assign.
  Term term = 0;
  InstanceId instance;
  Generation generation = 0;
  /// The highest epoch (number of a Galera bootstrap attempt) in any accepted spec. This is the
  /// node's promise not to bootstrap in a lower one.
  Epoch epoch = 0;
  /// The highest epoch in which the coordinator of `term` chose this node to bootstrap, or 0.
  Epoch bootstrap_epoch = 0;
  std::string state_uuid;  // The Galera state UUID that all members must have.
  /// The high-water mark: the highest seqno that was seen committed, or -1.
  std::int64_t highest_seqno = -1;
  Epoch seqno_reset_epoch = 0;  // The last epoch in which `highest_seqno` was lowered.
  /// The highest GaleraSpec::recovery_generation (request to examine the data) that was accepted.
  std::uint64_t recovery_generation = 0;
  std::uint64_t credential_revision = 0;  // That of the last accepted spec.
  Epoch restore_epoch = 0;                // The highest RestoreSpec::epoch that was accepted.
  std::uint64_t revision = 0;             // The highest Assign::revision in `term`.

  LedgerVersion ledger_version() const { return {term, revision}; }
  /// Returns whether the state was damaged, and has been rebuilt from the stored spec.
  bool has_lost_term() const { return !cluster.empty() && term == 0; }
  bool operator==(const PersistentState&) const = default;
};

/// Properties of the host, collected when the agent starts.
struct HostFacts {
  std::string machine_id;
  std::string os_id;        // os-release ID: "debian"
  std::string os_version;   // VERSION_ID
  std::string os_codename;  // VERSION_CODENAME: "bookworm"
  std::string kernel;
  std::string virtualization;  // systemd-detect-virt: "systemd-nspawn", "kvm", "none"
  std::uint32_t cores = 0;
  Bytes memory;
  bool device_mapper = false;  // The kernel has it, perhaps as a module that is not loaded yet.
  bool operator==(const HostFacts&) const = default;
};

/// Agent to coordinator: sent first on every connection, and repeated in case it was lost.
struct Hello {
  NodeId node;  // Not trusted. The transport identifies the sender by its key.
  std::string agent_version;
  std::string boot_id;
  HostFacts facts;
  PersistentState persistent_state;
  bool operator==(const Hello&) const = default;
};

/// Permission to start disruptive changes on a serving node. Only one node holds it at a time.
struct Permit {
  std::uint64_t number = 0;  // Identifies the permit. Sending the same number again extends it.
  Duration lifetime{0};      // How long the permit is valid after the agent has accepted it.
  bool operator==(const Permit&) const = default;
};

/// Coordinator to agent: the node's desired state.
struct Assign {
  Term term = 0;              // Increases when another coordinator takes over the cluster.
  InstanceId instance;        // Identifies the sender's copy of the coordinator's database.
  Generation generation = 0;  // The version number of `spec`.
  NodeSpec spec;
  std::optional<Permit> permit;
  bool reconcile_now = false;  // Run all reconcilers even if the spec is unchanged (`skep up`).
  /// Set for an agent that has lost its term, once the other nodes show that `term` is current.
  bool confirms_term = false;
  std::uint64_t revision = 0;  // As in LedgerVersion. It can rise without a new `generation`.
  /// Set while a standby takes over: the version of its copy. An agent that has seen a later one
  /// refuses the new term.
  std::optional<LedgerVersion> takeover_from{};
  bool operator==(const Assign&) const = default;
};

/// Pending means that the reconciler has not run yet. Failed is retried automatically, whereas
/// Refused needs the operator to act.
enum class ReconcilerState : std::uint8_t { Pending, Working, Waiting, Ready, Failed, Refused };

constexpr EnumNames<6> enum_names(ReconcilerState) {
  return {"pending", "working", "waiting", "ready", "failed", "refused"};
}

/// Agent to coordinator: the state of one reconciler. Sent when it changes, and after each Hello.
/// A pass is one run of the reconciler, which ends when it is ready, has to wait or fails.
struct Report {
  Generation generation = 0;  // The version of the spec that this report refers to, or 0.
  ReconcilerName reconciler;
  Stage stage = Stage::Enrolled;  // The stage that the reconciler belongs to.
  ReconcilerState state = ReconcilerState::Pending;
  std::string message;  // For display: the current activity, or what went wrong.
  ReasonCode reason{};  // Set for Waiting, Failed and Refused.
  Explanation explanation;
  std::vector<std::string> changes;  // Descriptions of the changes in this pass, in order.
  std::uint32_t observations = 0;    // The number of observations in this pass.
  Duration elapsed{0};               // The duration of this pass so far.
  Duration age{0};                   // The time since the state was observed.
  Findings findings;
  JoinTokens join_tokens;
  /// The reconciler has not finished a pass since its input changed, so `state` may no longer hold.
  bool outdated = false;
  bool operator==(const Report&) const = default;
};

/// Agent to coordinator: the reply to a LogRequest.
struct LogLines {
  std::string container;
  std::vector<std::string> lines;
  std::uint64_t dropped = 0;
  bool operator==(const LogLines&) const = default;
};

/// Coordinator to agent: requests the last `lines` lines of a container's log.
struct LogRequest {
  std::string container;
  std::uint32_t lines = 0;
  bool operator==(const LogRequest&) const = default;
};

/// Either direction: rejects a message that is malformed or not acceptable.
struct Refusal {
  std::uint64_t sequence = 0;  // The sequence of the refused message.
  std::string message;
  ReasonCode reason{};
  bool operator==(const Refusal&) const = default;
};

using Message =
    std::variant<Hello, Assign, Report, Health, LogLines, LogRequest, Refusal, MemberExited>;

}  // namespace skep::protocol
