// A precondition is something that a running member does not miss, but that it needs for its next
// restart or state transfer.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "protocol/report/precondition_status.h"

namespace skep::agent::preconditions {

/// The time limit of one probe.
inline constexpr Duration kProbeTimeout{5'000};

/// What the agent knows without probing.
struct Node {
  const protocol::NodeSpec& spec;
  const protocol::HostFacts& host;
  const protocol::GaleraSample& member;
  bool task_running = false;
  bool has_many_tables = false;
  bool proxy_forwards = false;   // The proxy says that its ports are open, and lead to a member.
  const Claim* claim = nullptr;  // Of the data disk. The monitor reads it before each round.

  /// Returns the command line with which the operator runs `command` on this node.
  std::string ssh(const std::string& command) const {
    return "skep ssh " + spec.node.value + " -- " + command;
  }
};

/// An idempotent change that does not interrupt a working member.
struct Repair {
  Effect effect;
  /// Run the SQL on the member probe's connection, which outlives the loss of its account.
  bool on_open_connection = false;
};

/// Describes an unmet precondition, and how the agent can repair it, if at all.
struct Problem {
  std::string message;
  Explanation explanation;
  std::vector<Repair> repairs{};  // Alternatives, which are tried in turn.
  std::string_view reconciler{};  // A pass of this reconciler repairs it.
  bool needs_docker_restart = false;
  /// The probe cannot see the effect of the repair, which is therefore repeated after each probe.
  bool unverifiable = false;
};

using Probes = std::vector<Effect>;
using Results = std::span<const EffectResult>;
/// Nullopt if the precondition is met. An error means that this is unknown.
using Finding = Result<std::optional<Problem>>;

/// When a precondition is probed.
enum class When : std::uint8_t {
  Always,
  DockerRuns,
  MemberRuns,
  /// While all members are in the view, so that a failed node is not mistaken for a firewall.
  ViewComplete,
};

/// The more a probe costs, the less often it runs. All of them run before a planned stop.
enum class Cost : std::uint8_t {
  Low,
  High,      // As much as all others together.
  PerTable,  // It visits the files of all tables.
};

struct Precondition {
  ReasonCode reason;
  protocol::Prevents prevents;
  When when;
  /// How long the problem must last to count. A shorter one is part of a change in progress.
  Duration grace;
  /// Returns read-only effects, or none if the precondition does not apply.
  Probes (*probes)(const Node&);
  /// Judges the results of those effects.
  Finding (*check)(const Node&, Results);
  Cost cost = Cost::Low;
};

/// Returns all preconditions.
std::span<const Precondition> table();

/// Returns a problem that one command repairs, whether the agent or the operator runs it.
Problem fixed_by_command(const Node& node, std::string message, Explanation explanation,
                         std::vector<std::string> argv);

/// Returns a problem that a restart of Docker repairs.
Problem fixed_by_docker_restart(const Node& node, std::string message, Explanation explanation);

/// Returns a probe that runs a program.
RunTool probe_tool(std::vector<std::string> argv);

/// Returns a command that runs `argv` without root. Use it for any tool that opens files in the
/// data directory, because MariaDB can replace them with links at any moment.
std::vector<std::string> as_database_user(std::vector<std::string> argv);

}  // namespace skep::agent::preconditions
