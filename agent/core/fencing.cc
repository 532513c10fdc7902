#include "agent/core/fencing.h"

#include <algorithm>
#include <tuple>

#include "agent/clients/backup_service.h"
#include "agent/core/spec_validation.h"
#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/reasons/policy.h"

namespace skep::agent {
namespace {

using protocol::Assign;
using protocol::GaleraSpec;
using protocol::NodeSpec;
using protocol::PersistentState;

Result<void> check_authority(const PersistentState& state, const Assign& assign) {
  if (assign.spec.cluster.empty() || assign.instance.empty()) {
    return refusal(Reason::MalformedMessage, "the spec has no cluster ID or no ledger instance");
  }
  if (state.cluster.empty()) return {};
  if (assign.spec.cluster != state.cluster) {
    return refusal(Reason::WrongCluster, "this node belongs to cluster " + state.cluster.value);
  }
  if (state.has_lost_term() && !assign.confirms_term) {
    return refusal(Reason::AgentStateUnreadable,
                   "the agent has lost its state, and cannot tell whether this coordinator is "
                   "current until most of the other nodes are online");
  }
  if (assign.term < state.term) {
    return refusal(Reason::StaleTerm, "this coordinator's term " + std::to_string(assign.term) +
                                          " is outdated; a newer coordinator has term " +
                                          std::to_string(state.term));
  }
  if (assign.spec.restore.epoch < state.restore_epoch) {
    return refusal(Reason::LedgerOutdated,
                   "the spec predates a restore, and would bring back the replaced data");
  }
  if (assign.term > state.term) {
    if (!assign.takeover_from || state.ledger_version() <= *assign.takeover_from) return {};
    return refusal(Reason::LedgerOutdated,
                   "the standby's copy of the state lacks a change that this node has seen");
  }
  if (assign.instance != state.instance) {
    return refusal(Reason::TermConflict,
                   "a coordinator with another copy of the ledger manages this node");
  }
  if (assign.generation < state.generation) {
    return refusal(Reason::StaleGeneration, "spec version " + std::to_string(assign.generation) +
                                                " is older than this node's version " +
                                                std::to_string(state.generation));
  }
  return {};
}

/// The fields of the spec that the position reconciler depends on.
auto position_inputs(const GaleraSpec& galera) {
  return std::tie(galera.epoch, galera.recovery_generation, galera.stopped, galera.image,
                  galera.series, galera.settings, galera.buffer_pool);
}

/// The same for the firewall reconciler, apart from the fields that affect all reconcilers.
auto firewall_inputs(const NodeSpec& spec) {
  return std::tie(spec.firewall.clients, spec.firewall.blocked, spec.galera.client_port,
                  spec.galera.publish, spec.endpoint.writer_port, spec.endpoint.reader_port,
                  spec.endpoint.virtual_ip, spec.endpoint.bridge_address);
}

}  // namespace

Result<void> check_addressee(const NodeId& self, const NodeSpec& spec) {
  if (spec.node != self)
    return refusal(Reason::WrongNode, "this node is " + self.value + ", not " + spec.node.value);
  if (!spec.has_peer(self))
    return refusal(Reason::WrongNode, "the coordinator's list of nodes lacks " + self.value);
  return {};
}

Result<PersistentState> accept_assign(const PersistentState& state, const NodeId& self,
                                      const Assign& assign) {
  RETURN_IF_ERROR(check_addressee(self, assign.spec));
  RETURN_IF_ERROR(check_authority(state, assign));
  RETURN_IF_ERROR(validate_spec(assign.spec));
  PersistentState next = state;
  next.cluster = assign.spec.cluster;
  next.term = assign.term;
  next.instance = assign.instance;
  next.generation = assign.generation;
  next.revision = std::max(assign.revision, assign.term == state.term ? state.revision : 0);
  next.credential_revision = assign.spec.credential_revision;
  next.restore_epoch = assign.spec.restore.epoch;
  // The promised epoch never decreases. A spec with a lower epoch is accepted but cannot bootstrap.
  const GaleraSpec& galera = assign.spec.galera;
  next.epoch = std::max(state.epoch, galera.epoch);
  // The ledger of a new term may not know about earlier bootstraps.
  if (assign.term > state.term) next.bootstrap_epoch = 0;
  if (galera.bootstrap_node == self)
    next.bootstrap_epoch = std::max(next.bootstrap_epoch, galera.epoch);
  next.recovery_generation = std::max(state.recovery_generation, galera.recovery_generation);
  if (galera.state_uuid.empty()) return next;
  const bool lowered = galera.seqno_reset_epoch > state.seqno_reset_epoch;
  const bool resets_mark = galera.state_uuid != state.state_uuid || lowered;
  next.state_uuid = galera.state_uuid;
  next.seqno_reset_epoch = std::max(state.seqno_reset_epoch, galera.seqno_reset_epoch);
  next.highest_seqno =
      resets_mark ? galera.highest_seqno : std::max(state.highest_seqno, galera.highest_seqno);
  return next;
}

PersistentState rebuild_state(const NodeSpec& stored) {
  return {.cluster = stored.cluster,
          .epoch = stored.galera.epoch,
          .state_uuid = stored.galera.state_uuid,
          .highest_seqno = stored.galera.highest_seqno,
          .seqno_reset_epoch = stored.galera.seqno_reset_epoch,
          .recovery_generation = stored.galera.recovery_generation,
          .credential_revision = stored.credential_revision,
          .restore_epoch = stored.restore.epoch};
}

std::optional<std::set<std::string>> affected_reconcilers(const NodeSpec& before,
                                                          const NodeSpec& after) {
  NodeSpec rest = after;
  rest.target_stage = before.target_stage;
  rest.wait_message = before.wait_message;
  rest.wait_reason = before.wait_reason;
  rest.engine = before.engine;
  // The certificates reconciler notifies the service once it has installed a changed identity.
  if (rest.tls.identities.size() == before.tls.identities.size()) rest.tls = before.tls;
  rest.consul = before.consul;
  rest.swarm = before.swarm;
  rest.network = before.network;
  rest.galera = before.galera;
  rest.task = before.task;
  rest.backup = before.backup;
  rest.live_import = before.live_import;
  rest.site = before.site;
  rest.restore = before.restore;
  rest.credential_revision = before.credential_revision;
  rest.accounts = before.accounts;
  rest.image_sources = before.image_sources;
  rest.endpoint = before.endpoint;
  rest.disk.encryption.recovery_keys = before.disk.encryption.recovery_keys;
  rest.firewall.clients = before.firewall.clients;
  rest.firewall.blocked = before.firewall.blocked;
  // The pin matters only to an installation that has yet to begin.
  rest.packages.pinned_versions = before.packages.pinned_versions;
  // These fields matter mainly to routing, which is not a reconciler.
  for (std::size_t i = 0; i < std::min(rest.peers.size(), before.peers.size()); ++i) {
    rest.peers[i].drained = before.peers[i].drained;
    rest.peers[i].client_port = before.peers[i].client_port;
    rest.peers[i].published = before.peers[i].published;
  }
  if (rest != before) return std::nullopt;

  std::set<std::string> reconcilers;
  if (before.disk != after.disk) reconcilers.insert(protocol::reconciler::kEncryption);
  if (before.tls != after.tls) reconcilers.insert(protocol::reconciler::kCertificates);
  if (before.engine != after.engine)
    reconcilers.insert({protocol::reconciler::kEngine, protocol::reconciler::kImages});
  if (before.image_sources != after.image_sources)
    reconcilers.insert(protocol::reconciler::kImages);
  // A failed task may have left a pull marker.
  if (before.task && before.task->loads_image() && before.task != after.task)
    reconcilers.insert(protocol::reconciler::kImages);
  if (before.consul != after.consul)
    reconcilers.insert({protocol::reconciler::kResolv, protocol::reconciler::kConsul});
  if (before.consul.acl.version != after.consul.acl.version)
    reconcilers.insert(protocol::reconciler::kGalera);
  if (before.swarm != after.swarm) reconcilers.insert(protocol::reconciler::kSwarm);
  if (before.swarm.may_reset != after.swarm.may_reset)
    reconcilers.insert(protocol::reconciler::kEngine);
  if (before.network != after.network) reconcilers.insert(protocol::reconciler::kNetwork);
  if (before.galera != after.galera) reconcilers.insert(protocol::reconciler::kGalera);
  // These decide a part of the option file.
  if (before.is_paired() != after.is_paired() || before.site_number() != after.site_number())
    reconcilers.insert({protocol::reconciler::kGalera, protocol::reconciler::kPosition});
  if (before.endpoint != after.endpoint) reconcilers.insert(protocol::reconciler::kProxy);
  if (before.is_published() != after.is_published())
    reconcilers.insert({protocol::reconciler::kFirewall, protocol::reconciler::kProxy});
  if (firewall_inputs(before) != firewall_inputs(after))
    reconcilers.insert(protocol::reconciler::kFirewall);
  // The end of a task may mean that the staged copy is complete.
  if (before.restore != after.restore || (after.restore.staging && before.task != after.task))
    reconcilers.insert(protocol::reconciler::kRestore);
  if (backup_service::settings_of(before) != backup_service::settings_of(after))
    reconcilers.insert(protocol::reconciler::kBackup);
  if (position_inputs(before.galera) != position_inputs(after.galera))
    reconcilers.insert(protocol::reconciler::kPosition);
  return reconcilers;
}

}  // namespace skep::agent
