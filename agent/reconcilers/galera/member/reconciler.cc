#include "agent/reconcilers/galera/member/reconciler.h"

#include <algorithm>

#include "agent/clients/client_path.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/galera/member/last_exit.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "agent/reconcilers/galera/member/saved_view.h"
#include "common/reasons/galera.h"
#include "common/reasons/host.h"

namespace skep::agent::galera {
namespace {

/// Returns the state transfer during which the member exited, if there was one.
std::optional<protocol::FailedTransfer> failed_transfer(const Facts& facts) {
  if (!facts.member || !facts.member->failed()) return {};
  if (std::ranges::any_of(facts.log, database::is_synced_line)) return {};
  const auto kind = transfer_kind(facts.log).value_or(protocol::TransferKind::None);
  if (kind == protocol::TransferKind::None) return {};
  return protocol::FailedTransfer{.kind = kind, .exited_at = facts.member->finished_at};
}

}  // namespace

GaleraReconciler::GaleraReconciler(const Context& context)
    : desired_{.spec = context.spec,
               .host = context.host,
               .promised_epoch = context.persistent_state.epoch,
               .highest_seqno = std::max(context.spec.galera.highest_seqno,
                                         context.persistent_state.highest_seqno),
               .assigned = context.assigned,
               .others_serve = context.others_serve,
               .hang = context.member_hang} {}

Reconciler::Evaluation GaleraReconciler::evaluate(std::span<const EffectResult> results) const {
  const auto facts = read(desired_.spec, results);
  if (!facts) return {facts.error(), Findings{}};
  return {galera::decide(*facts, desired_), Findings{.galera = make_findings(*facts)}};
}

bool GaleraReconciler::is_tolerable(const Error& error,
                                    std::span<const EffectResult> results) const {
  if (error.reason != Reason::CertificateReloadFailed) return false;
  const auto facts = read(desired_.spec, results);
  return facts && facts->status && facts->status->is_serving();
}

std::vector<Effect> GaleraReconciler::verification_probes() const {
  // The overlay may be gone, and no other program could have the container's port.
  if (!should_run() && !desired_.spec.galera.publish) return {};
  const ClientPath path = client_path(desired_.spec, desired_.spec.self());
  std::vector<Effect> effects{
      Dial{.address = path.address, .port = path.port, .from_container = path.from_container}};
  if (should_run()) effects.emplace_back(status_query());
  return effects;
}

Result<void> GaleraReconciler::verify(std::span<const EffectResult> results) const {
  if (results.empty()) return {};
  ASSIGN_OR_RETURN(auto dial_result, as<DialResult>(results[0]));
  const ClientPath path = client_path(desired_.spec, desired_.spec.self());
  const std::string port = "port " + std::to_string(path.port) + " on " + path.address;
  const bool listening = dial_result.outcome == DialOutcome::Connected;
  if (!should_run()) {
    if (!listening) return {};
    return Error{Code::Unavailable,
                 port +
                     " is still open although MariaDB is stopped; find the process with `ss -ltnp` "
                     "and stop it",
                 Reason::PortInUse};
  }
  if (!listening)
    return Error{Code::Unavailable, port + " is not reachable: " + dial_result.message,
                 Reason::ClientPortUnreachable};
  ASSIGN_OR_RETURN(auto status, read_status(results[1]));
  const std::string& pinned = desired_.spec.galera.state_uuid;
  if (status.is_serving() && (pinned.empty() || status.state_uuid == pinned)) return {};
  return Error{Code::Unavailable, "MariaDB is not serving this cluster: it reports " +
                                      status.state + ", " + status.cluster_status + ", UUID " +
                                      status.state_uuid};
}

protocol::GaleraFindings GaleraReconciler::make_findings(const Facts& facts) const {
  protocol::GaleraFindings found;
  if (may_restore_view(facts, desired_)) found.restorable_view = facts.view.saved;
  found.last_view = facts.view.saved;
  if (facts.status) {
    found.state_uuid = facts.status->state_uuid;
    found.last_committed = facts.status->last_committed;
    found.transfer = transfer_kind(facts.log);
    return found;
  }
  const auto& galera = desired_.spec.galera;
  if (facts.running()) {
    // The bootstrap was interrupted if the member has since been restarted as a joiner.
    const bool began = is_bootstrap_node(desired_) && facts.started_epoch >= galera.epoch;
    found.bootstrap_interrupted = began && is_connecting(facts);
    return found;
  }
  found.failed_transfer = failed_transfer(facts);
  // Check the epoch, because the marker may be left from an earlier bootstrap.
  if (facts.bootstrapping && galera.state_uuid.empty() && facts.started_epoch >= galera.epoch) {
    found.bootstrap_interrupted = true;
  }
  found.bootstrap_refused = bootstrap_was_refused(facts, desired_);
  found.stopped = !should_run();
  found.stateless = !facts.has_state() && !facts.data.marked_ahead && !facts.reversal;
  if (facts.has_state() && facts.data.saved->position.usable()) {
    found.position = facts.data.saved->position;
  }
  found.clean_shutdown = found.position && !facts.data.open;
  found.no_database = !facts.data.has_database;
  found.damage = find_damage(facts);
  found.safe_to_bootstrap = facts.data.saved && facts.data.saved->safe_to_bootstrap;
  return found;
}

}  // namespace skep::agent::galera
