#include "agent/reconcile/teardown_reconciler.h"

#include <iterator>
#include <utility>

#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/suspect_layers.h"

namespace skep::agent {
namespace {

constexpr const char* kDockerUnit = "docker.service";

/// The number of probes that precede those of the inner reconciler.
constexpr std::size_t kOwnProbeCount = 5;

struct TeardownFacts {
  bool marker_set = false;  // Something is left to remove.
  bool docker_running = false;
  bool docker_stopped = false;  // Neither running, starting nor stopping.
  bool managed = false;         // Skep has set up this host or installed its Docker.
};

/// The package starts Docker if the volume is already mounted, which can happen before the mount
/// step is recorded in the claim.
bool skep_installed_docker(const std::string& packages) {
  const std::string lines = "\n" + packages;
  const auto has = [&](const char* line) { return lines.find(line) != std::string::npos; };
  return has("\ndocker.io\n") || has("\ndocker-ce\n");
}

Result<TeardownFacts> read_teardown_facts(std::span<const EffectResult> results,
                                          const TeardownMarker& marker) {
  ASSIGN_OR_RETURN(auto text, file_text(results[0]));
  ASSIGN_OR_RETURN(auto unit, as<UnitStatus>(results[1]));
  RETURN_IF_ERROR(file_text(results[3]));
  ASSIGN_OR_RETURN(auto packages, file_text(results[4]));
  TeardownFacts facts{.marker_set = text && marker.is_set(*text),
                      .docker_running = unit.active == "active"};
  facts.docker_stopped = unit.active == "inactive" || unit.active == "failed";
  facts.managed = facts.marker_set || skep_installed_docker(packages.value_or(""));
  if (facts.managed) return facts;
  auto claim = claim_from_result(results[3]);
  // With an unreadable claim, it is unknown who owns the running Docker.
  if (!claim && facts.docker_running) return std::move(claim).error();
  facts.managed = !claim || (*claim && (*claim)->step(kMountStep) == Progress::Done);
  return facts;
}

bool is_torn_down(const TeardownFacts& facts, TeardownReconciler::Needs needs) {
  if (facts.marker_set) return false;
  if (!facts.managed) return true;
  return needs == TeardownReconciler::Needs::Nothing ||
         (needs == TeardownReconciler::Needs::Docker && !facts.docker_running);
}

/// Returns whether the inner reconciler has work left and its probes could reach what they query.
bool has_usable_results(const Result<TeardownFacts>& facts, TeardownReconciler::Needs needs) {
  return facts && !is_torn_down(*facts, needs) &&
         (facts->docker_running || needs != TeardownReconciler::Needs::Docker);
}

bool needs_docker_start(const Result<TeardownFacts>& facts, TeardownReconciler::Needs needs) {
  return facts && !is_torn_down(*facts, needs) && facts->docker_stopped &&
         needs == TeardownReconciler::Needs::Docker;
}

std::vector<Effect> with_own_probes(const std::string& marker, std::vector<Effect> inner_probes) {
  std::vector<Effect> all{ReadFile{.path = marker}, InspectUnit{.unit = kDockerUnit},
                          docker::get_info(), probe_claim(),
                          ReadFile{.path = packages::kInstallRecordPath}};
  std::move(inner_probes.begin(), inner_probes.end(), std::back_inserter(all));
  return all;
}

}  // namespace

TeardownReconciler::TeardownReconciler(std::unique_ptr<Reconciler> inner, TeardownMarker marker,
                                       Needs needs, bool docker_hung)
    : inner_(std::move(inner)),
      marker_(std::move(marker)),
      needs_(needs),
      docker_hung_(docker_hung) {}

std::vector<Effect> TeardownReconciler::probes() const {
  return with_own_probes(marker_.path, inner_->probes());
}

std::vector<Effect> TeardownReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto facts = read_teardown_facts(results, marker_);
  if (needs_docker_start(facts, needs_)) return docker::suspect_layer_probes();
  return has_usable_results(facts, needs_)
             ? inner_->follow_up_probes(results.subspan(kOwnProbeCount))
             : std::vector<Effect>{};
}

Result<Decision> TeardownReconciler::decide(std::span<const EffectResult> results) const {
  auto facts = read_teardown_facts(results, marker_);
  if (!facts) return std::move(facts).error();
  if (is_torn_down(*facts, needs_)) return Satisfied{};
  if (needs_docker_start(facts, needs_)) {
    ASSIGN_OR_RETURN(auto suspect,
                     docker::find_suspect_layers(results.last(docker::kSuspectLayerProbeCount)));
    if (!suspect.empty()) return docker::discard_layer(suspect.front());
  }
  if (needs_ == Needs::Docker && !facts->docker_running) {
    return Change{.description = "start Docker to remove its containers",
                  .effect = ChangeUnit{.verb = UnitVerb::Start, .unit = kDockerUnit}};
  }
  if (needs_ == Needs::Docker && docker_hung_ && !docker::read_info(results[2])) {
    return Change{
        .description = "restart the hung Docker daemon to remove its containers",
        .effect = ChangeUnit{.verb = UnitVerb::Restart, .unit = kDockerUnit, .kill_first = true}};
  }
  return inner_->decide(results.subspan(kOwnProbeCount));
}

std::vector<Effect> TeardownReconciler::verification_probes() const {
  return with_own_probes(marker_.path, inner_->verification_probes());
}

Result<void> TeardownReconciler::verify(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto facts, read_teardown_facts(results, marker_));
  if (is_torn_down(facts, needs_)) return {};
  return inner_->verify(results.subspan(kOwnProbeCount));
}

Findings TeardownReconciler::findings(std::span<const EffectResult> results) const {
  return has_usable_results(read_teardown_facts(results, marker_), needs_)
             ? inner_->findings(results.subspan(kOwnProbeCount))
             : Findings{};
}

}  // namespace skep::agent
