// Describes each health condition in one place: when it is a warning or critical, which others it
// suppresses, and how alerts and commands treat it. The table itself is in condition_table.cc.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "common/reason.h"
#include "common/time.h"

namespace skep::coordinator {

/// Selects the row of a condition whose severity depends on what the check has measured.
enum class Grade : std::uint8_t { Mild, Usual, Severe };

/// How the rest of the coordinator treats a condition. Traits are combined with `|`.
enum class Trait : std::uint16_t {
  None = 0,

  // Tracking.

  /// Its evidence disappears, so its check can latch it. It then stays critical, and in the ledger,
  /// until the operator acts.
  Latches = 1 << 0,
  /// A new run may need minutes to find it again. Its earlier age is kept for that long.
  SlowToFind = 1 << 1,

  // Alerts. By default, a condition raises one once it has been a warning for kAlertFireDelay,
  // unless the alert of a node already explains it.

  /// It raises no alert, because the affected nodes do.
  NoAlert = 1 << 2,
  /// It raises an alert even if a node already has one. It names a cause that the node's alert may
  /// lack, or says what Skep has done about the node.
  OwnAlert = 1 << 3,
  /// Its alert fires without a delay, because the check has already waited.
  AlertsAtOnce = 1 << 4,
  /// While no member is serving, it raises no alert even if it is critical.
  QuietInOutage = 1 << 5,
  /// Its absence from the first view of a run proves that it has ended, so its alert may resolve.
  KnownAtStart = 1 << 6,
  /// No command has a right to cause it, so its alert also fires during one that disrupts nodes.
  NeverPlanned = 1 << 7,

  // Commands.

  /// Applications cannot use the member, so it does not count as serving.
  Unusable = 1 << 8,
  /// The member may have the only copy of some rows, so commands refuse to destroy its data.
  UniqueRows = 1 << 9,
  /// The member's data is suspect, so commands do not choose it as a donor or as the writer.
  UnfitDonor = 1 << 10,
  /// `skep verify` fails even if it is only a warning.
  FailsVerify = 1 << 11,
  /// `skep why` explains it by the nodes that are not serving.
  BlamesNodes = 1 << 12,

  // The service.
  /// The member may be what holds back the commits of all, and can then be ejected.
  Ejectable = 1 << 13,

  // Paired clusters.

  /// The site is closed while it lasts, so it explains an incident.
  RefusesWrites = 1 << 14,
  /// It is listed and raises an alert, but has no effect on the health of this cluster.
  OfAnotherSite = 1 << 15,
};

constexpr Trait operator|(Trait a, Trait b) {
  return static_cast<Trait>(static_cast<std::uint16_t>(a) | static_cast<std::uint16_t>(b));
}

/// A row of the table.
struct ConditionRule {
  ReasonCode reason;
  Grade grade;
  /// How long the condition must last to reach each severity. nullopt means never.
  std::optional<Duration> warning_after;
  std::optional<Duration> critical_after;

  // Only the row for Grade::Usual has the following members. They apply to all grades.

  /// The page in packaging/docs/runbook that has its entry, without ".md".
  std::string_view runbook{};
  Trait traits = Trait::None;
  /// The conditions that are only its symptoms, and are not reported beside it. A condition of a
  /// node suppresses them on that node, and a condition of the cluster everywhere.
  std::vector<ReasonCode> suppresses{};
};

/// Returns all rows.
const std::vector<ConditionRule>& condition_table();

/// Returns the row for `reason` and `grade`, or null if there is none.
const ConditionRule* find_rule(ReasonCode reason, Grade grade = Grade::Usual);

/// Returns whether the condition or alert with this reason has `trait`.
bool has_trait(ReasonCode reason, Trait trait);

}  // namespace skep::coordinator
