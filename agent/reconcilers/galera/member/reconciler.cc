#include "agent/reconcilers/galera/member/reconciler.h"

#include <algorithm>

#include "agent/effects/answers.h"

namespace skep::agent::galera {
namespace {

/// Returns the state transfer during which the member exited, if there was one.
std::optional<protocol::FailedTransfer> failed_transfer(const Facts& facts) {
  if (!facts.member || !facts.member->failed()) return {};
  if (std::ranges::any_of(facts.log, database::says_synced)) return {};
  const auto kind = transfer(facts.log).value_or(protocol::TransferKind::None);
  if (kind == protocol::TransferKind::None) return {};
  return protocol::FailedTransfer{.kind = kind, .exited_at = facts.member->finished_at};
}

}  // namespace

GaleraRoom::GaleraRoom(const Context& context)
    : wanted_{
          .spec = context.spec,
          .host = context.host,
          .promised = context.kept.epoch,
          .highest_seqno = std::max(context.spec.galera.highest_seqno, context.kept.highest_seqno),
          .assigned = context.assigned} {}

Room::Judged GaleraRoom::judge(std::span<const Answer> seen) const {
  const auto facts = read(wanted_.spec, seen);
  if (!facts) return {facts.error(), Findings{}};
  return {galera::decide(*facts, wanted_), Findings{.galera = found_in(*facts)}};
}

std::vector<Effect> GaleraRoom::proof() const {
  std::vector<Effect> proof{Dial{.address = wanted_.spec.self().private_address,
                                 .port = wanted_.spec.galera.client_port}};
  if (to_run()) proof.emplace_back(ask_status());
  return proof;
}

Result<void> GaleraRoom::proved(std::span<const Answer> seen) const {
  auto dialled = as<Dialled>(seen[0]);
  if (!dialled) return std::move(dialled).error();
  const std::string port = "port " + std::to_string(wanted_.spec.galera.client_port) + " on " +
                           wanted_.spec.self().private_address;
  const bool hears = dialled->way == Way::Connected;
  if (!to_run()) {
    if (!hears) return {};
    return Error{Code::Unavailable,
                 port +
                     " still hears: where its member is gone, another program "
                     "has it, to be taken off (ss -ltnp)",
                 Reason::PortInUse};
  }
  if (!hears)
    return Error{Code::Unavailable, port + " does not hear: " + dialled->words,
                 Reason::ClientPortUnreachable};
  auto status = read_status(seen[1]);
  if (!status) return std::move(status).error();
  const std::string& pinned = wanted_.spec.galera.state_uuid;
  if (status->serves() && (pinned.empty() || status->state_uuid == pinned)) return {};
  return Error{Code::Unavailable, "the member says " + status->state + ", " +
                                      status->cluster_status + ", state " + status->state_uuid};
}

protocol::GaleraFindings GaleraRoom::found_in(const Facts& facts) const {
  protocol::GaleraFindings found;
  if (may_form(facts, wanted_)) found.restorable_view = facts.view.saved;
  found.last_view = facts.view.saved;
  if (facts.status) {
    found.state_uuid = facts.status->state_uuid;
    found.last_committed = facts.status->last_committed;
    found.transfer = transfer(facts.log);
    return found;
  }
  const auto& galera = wanted_.spec.galera;
  if (facts.running()) {
    // It began here, was cut, and its member was started again as one of a group.
    const bool began = is_seeder(wanted_) && facts.begun >= galera.epoch;
    found.bootstrap_interrupted = began && looks_for_group(facts);
    return found;
  }
  found.failed_transfer = failed_transfer(facts);
  // A seed of an epoch that did not begin here yet was not cut: an earlier one was.
  if (facts.seeding && galera.state_uuid.empty() && facts.begun >= galera.epoch) {
    found.bootstrap_interrupted = true;
  }
  found.bootstrap_refused = seed_was_refused(facts, wanted_);
  found.stopped = !to_run();
  found.stateless = !facts.has_state() && !facts.ahead && !facts.reversed;
  if (facts.has_state() && facts.saved->position.usable()) {
    found.position = facts.saved->position;
  }
  found.safe_to_bootstrap = facts.saved && facts.saved->safe_to_bootstrap;
  return found;
}

}  // namespace skep::agent::galera
