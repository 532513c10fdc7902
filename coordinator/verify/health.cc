#include "coordinator/verify/health.h"

#include <algorithm>

#include "common/explanation.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/render/text.h"

namespace skep::coordinator::verify {
namespace {

/// Agents poll every 10 s, and confirm a change a few seconds later.
constexpr Duration kCatalogTimeout{20'000};

enum class CatalogState : std::uint8_t { Stale, Different, Equal };

/// Compares the catalogs of the Synced members, unless one is older than `max_age`.
CatalogState compare_catalogs(const View& view, Duration max_age) {
  std::vector<const protocol::Catalog*> earlier;
  CatalogState state = CatalogState::Equal;
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator || node.condition == NodeCondition::Lost) continue;
    if (!node.health || node.health->galera.state != "Synced") continue;
    const auto& catalog = node.health->catalog;
    if (!catalog || catalog->age + node.last_seen.value_or(Duration{0}) > max_age)
      return CatalogState::Stale;
    const auto differs = [&](const protocol::Catalog* other) {
      return other->accounts.checksum != catalog->accounts.checksum ||
             (other->series == catalog->series &&
              other->schemas.checksum != catalog->schemas.checksum);
    };
    if (std::ranges::any_of(earlier, differs)) state = CatalogState::Different;
    earlier.push_back(&*catalog);
  }
  return earlier.empty() ? CatalogState::Stale : state;
}

VerifyCheck passed_health_check(CatalogState catalogs) {
  const std::string result = catalogs == CatalogState::Equal
                                 ? "are the same on all Synced members"
                                 : "are changing or unavailable, and were not compared";
  return {"health", "no critical condition; accounts and schemas " + result, true};
}

bool fails_verification(const View& view, const ActiveCondition& condition) {
  if (condition.severity == Severity::Critical) return true;
  if (condition.severity < Severity::Warning) return false;
  if (has_trait(condition.reason, Trait::FailsVerify)) return true;
  return std::ranges::any_of(view.nodes, [&](const NodeView& node) {
    return node.name == condition.node && node.health &&
           std::ranges::count(node.health->preconditions.unmet, condition.reason,
                              &protocol::UnmetPrecondition::reason) > 0;
  });
}

std::vector<VerifyCheck> failed_health_checks(const View& view) {
  std::vector<VerifyCheck> checks;
  for (const ActiveCondition& condition : view.verdict.conditions) {
    if (!fails_verification(view, condition)) continue;
    const std::string node = condition.node.empty() ? "" : condition.node.value + ": ";
    const std::string reason(to_string(condition.reason));
    checks.push_back({"health", node + condition.message + " (" + reason + ")", false});
  }
  return checks;
}

}  // namespace

std::vector<VerifyCheck> check_health(const ClusterContext& context) {
  const Tick started = SystemClock().now().tick;
  std::vector<VerifyCheck> checks;
  // That of the previous view, because conditions follow the samples by up to a second.
  CatalogState catalogs = CatalogState::Stale;
  const auto watched = watch_view(context, [&](const View& view) {
    if (!checks.empty()) return false;
    const Duration elapsed = SystemClock().now().tick - started;
    const bool done = catalogs == CatalogState::Equal || !view.serving || elapsed > kCatalogTimeout;
    if (done || catalogs == CatalogState::Different)
      checks = failed_health_checks(sanitize_view(view));
    if (done && checks.empty()) checks = {passed_health_check(catalogs)};
    catalogs = compare_catalogs(view, elapsed);
    return checks.empty();
  });
  if (!checks.empty()) return checks;
  return {{"health", watched ? "interrupted" : one_line(watched.error()), false}};
}

}  // namespace skep::coordinator::verify
