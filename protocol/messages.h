// Messages: what agent and coordinator say to one another.  README.md has the bytes.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "protocol/findings.h"
#include "protocol/health.h"
#include "protocol/node_spec.h"
#include "protocol/reconciler_names.h"

namespace skep::protocol {

/// What an agent keeps across restarts, and says at every Hello.
struct PersistentState {
  ClusterId cluster;  // empty: belongs to nobody yet
  Term term = 0;
  InstanceId instance;
  Generation generation = 0;
  Epoch epoch = 0;         // highest seed epoch promised
  Epoch bootstrap_epoch = 0;         // highest that it was told to seed in, by the term that it obeys
  std::string state_uuid;  // pinned
  std::int64_t highest_seqno = -1;
  Epoch seqno_reset_epoch = 0;  // the last epoch in which that was lowered
  std::uint64_t recovery_generation = 0;
  bool operator==(const PersistentState&) const = default;
};

/// What the host is: looked at once a start.
struct HostFacts {
  std::string machine_id;
  std::string os_id;       // os-release ID: "debian"
  std::string os_version;  // VERSION_ID
  std::string kernel;
  std::string virtualization;  // systemd-detect-virt: "systemd-nspawn", "kvm", "none"
  std::uint32_t cores = 0;
  Bytes memory;
  bool device_mapper = false;
  bool operator==(const HostFacts&) const = default;
};

/// Agent -> coordinator, first on every connection and again when facts change.
struct Hello {
  NodeId node;  // a claim; identity is the User-Id that ZAP put on the message
  std::string agent_version;
  std::string boot_id;
  HostFacts facts;
  PersistentState persistent_state;
  std::string certificate_request;  // PEM, for the engine's certificate
  bool operator==(const Hello&) const = default;
};

/// Leave to begin disruptive effects on a serving node.  One a cluster at a time.
struct Permit {
  std::uint64_t number = 0;
  Duration lifetime{0};
  bool operator==(const Permit&) const = default;
};

/// Coordinator -> agent: be this.
struct Assign {
  Term term = 0;
  InstanceId instance;
  Generation generation = 0;
  NodeSpec spec;
  std::optional<Permit> permit;
  bool reconcile_now = false;  // `up`: look at everything afresh, though the goal is the same
  bool operator==(const Assign&) const = default;
};

enum class ReconcilerState : std::uint8_t { Pending, Working, Waiting, Ready, Failed, Refused };

constexpr EnumNames<6> enum_names(ReconcilerState) {
  return {"pending", "working", "waiting", "ready", "failed", "refused"};
}

/// Agent -> coordinator: one room's state whenever it changes, and all of them after Hello.
struct Report {
  Generation generation = 0;
  ReconcilerName reconciler;
  Stage stage = Stage::Enrolled;  // the stage that the room belongs to
  ReconcilerState state = ReconcilerState::Pending;
  std::string message;  // "unpacking docker.io, 14 of 23"; for Failed and Refused what was seen
  Reason reason{};    // Set for Waiting, Failed and Refused.
  Explanation explanation;
  std::vector<std::string> changes;  // made in this pass, in order, in words
  std::uint32_t observations = 0;           // made in this pass
  Duration elapsed{0};                  // of this pass so far
  Duration age{0};                   // since the state was looked at
  Findings findings;
  JoinTokens join_tokens;
  bool operator==(const Report&) const = default;
};

/// Agent -> coordinator: lines of a container that somebody follows.
struct LogLines {
  std::string container;
  std::vector<std::string> lines;
  std::uint64_t dropped = 0;
  bool operator==(const LogLines&) const = default;
};

/// Coordinator -> agent: send the last `lines` of this container's log once.
struct LogRequest {
  std::string container;
  std::uint32_t lines = 0;
  bool operator==(const LogRequest&) const = default;
};

/// Either way: what was not understood, or is refused, and why.
struct Refusal {
  std::uint64_t sequence = 0;  // of the message refused
  std::string message;
  Reason reason{};
  bool operator==(const Refusal&) const = default;
};

using Message = std::variant<Hello, Assign, Report, Health, LogLines, LogRequest, Refusal>;

}  // namespace skep::protocol
