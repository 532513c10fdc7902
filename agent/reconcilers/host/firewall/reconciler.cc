#include "agent/reconcilers/host/firewall/reconciler.h"

#include <cstdint>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/firewall/decide.h"
#include "agent/reconcilers/host/firewall/firewalld.h"
#include "common/reasons/host.h"

namespace skep::agent::firewall {
namespace {

/// Indexes into the results. The list of listening programs comes last.
enum ProbeIndex : std::uint8_t { kConsulData, kTableFile, kRecordFile, kFirstFollowUp };

constexpr const char* kManageItYourself =
    "To manage the rules yourself, set network.firewall to false and run `skep up`.";

}  // namespace

std::vector<Effect> FirewallReconciler::probes() const {
  return {probe_consul_data(), ReadFile{kTablePath}, ReadFile{kFirewalldRecordPath}};
}

std::vector<Effect> FirewallReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto table = file_text(results[kTableFile]);
  const auto record = file_text(results[kRecordFile]);
  if (!table || !record || (!restricts() && !*table)) return {};
  std::set<std::string> zones;
  for (const RichRule& rule : parse_firewalld_record(record->value_or(""))) zones.insert(rule.zone);
  std::vector<Effect> effects = firewall::probes(spec_, host_, std::move(zones));
  if (restricts()) effects.emplace_back(RunTool{.argv = {"ss", "-ltnp"}});
  return effects;
}

Result<Decision> FirewallReconciler::next_step(std::span<const EffectResult> results) const {
  for (const ProbeIndex file : {kTableFile, kRecordFile}) {
    if (!results[file]) return results[file].error();
  }
  if (results.size() == kFirstFollowUp) return Satisfied{};
  if (restricts()) {
    auto listeners = tool_output(results.back());
    if (!listeners) return std::move(listeners).error().within("ss");
    RETURN_IF_ERROR(check_ssh_unaffected(*listeners, spec_));
  }
  ASSIGN_OR_RETURN(const auto facts, read(results.subspan(kFirstFollowUp)));
  return firewall::decide(facts, spec_);
}

Result<Decision> FirewallReconciler::decide(std::span<const EffectResult> results) const {
  const auto explain = [&](ReasonCode& reason, Explanation& explanation) {
    reason = Reason::FirewallFailed;
    if (restricts()) explanation.fix.emplace_back(kManageItYourself);
  };
  Result<Decision> next = next_step(results);
  if (!next) {
    Error& error = next.error();
    if (error.reason != Reason::PortInUse) explain(error.reason, error.explanation);
  } else if (auto* change = std::get_if<Change>(&*next)) {
    explain(change->failure_reason, change->failure_explanation);
  }
  return next;
}

bool FirewallReconciler::is_tolerable(const Error& /*error*/,
                                      std::span<const EffectResult> results) const {
  return !spec_.down && has_joined_quorum(results[kConsulData]);
}

}  // namespace skep::agent::firewall
