// Every node accepts the credentials that any other node uses. That includes the stored spec of a
// node that is off, because it may return without a coordinator. Once a rotation has settled, no
// node accepts the old credential.

#include "common/strings.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/nodes/enrollment.h"
#include "tests/fakes/fake_certificates.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using coordinator::Credential;
using protocol::NodeSpec;
using protocol::TrustDomain;

/// Comparing all pairs after every event would dominate the run time.
constexpr Duration kCredentialCheckInterval{200};

bool is_in_galera(const GaleraModel& galera, const NodeId& node) {
  return galera.is_synced(node) || galera.is_arbitrating(node);
}

/// Returns the name of a credential that `user` uses and `peer` rejects, or "".
std::string rejected_credential(const WorldState& world, const NodeSpec& user,
                                const NodeSpec& peer) {
  const auto is_neither = [](const auto& used, const auto& a, const auto& b) {
    return used != a && used != b;
  };
  if (is_neither(user.consul.gossip_key, peer.consul.gossip_key, peer.consul.other_gossip_key))
    return "gossip key";
  const protocol::ConsulAclSpec& acl = peer.consul.acl;
  if (peer.self().consul_server &&
      is_neither(user.consul.acl.version, acl.version, acl.other_version))
    return "Consul token";
  const protocol::MonitorLogin& login = peer.endpoint.monitor;
  if (!peer.is_arbitrator() &&
      is_neither(user.endpoint.monitor.password, login.password, login.also_accepted))
    return "monitor password";
  for (const protocol::IdentitySpec& own : user.tls.identities) {
    const protocol::IdentitySpec* other = peer.tls.find(own.domain);
    if (own.domain == TrustDomain::Engine || own.certificate.empty() || other == nullptr) continue;
    if (!fakes::fake_accepts(other->authorities, own.certificate))
      return std::string(to_string(own.domain)) + " certificate";
  }
  const GaleraModel& galera = world.galera;
  if (!is_in_galera(galera, user.node) || !is_in_galera(galera, peer.node)) return "";
  const std::string& loaded = galera.loaded_certificates(user.node).own;
  const bool accepted =
      loaded.empty() ||
      fakes::fake_accepts(galera.loaded_certificates(peer.node).authorities, loaded);
  return accepted ? "" : "loaded Galera certificate";
}

/// Returns the name of a settled credential whose old version still works on the node, or "".
std::string surviving_credential(const WorldState& world, const coordinator::Facts& facts,
                                 const NodeSpec& spec) {
  const auto is_settled = [&](Credential kind) {
    return credential_state(facts, kind).phase == coordinator::RotationPhase::Settled;
  };
  if (is_settled(Credential::GossipKey) && !spec.consul.other_gossip_key.empty())
    return "gossip key";
  if (is_settled(Credential::ConsulTokens) && spec.consul.acl.other_version != 0)
    return "Consul token";
  if (!is_in_galera(world.galera, spec.node)) return "";
  const ReplicatedTables* tables = world.galera.primary_tables();
  if (is_settled(Credential::Passwords) && tables != nullptr &&
      tables->routing.passwords.size() > 1)
    return "monitor password";
  const auto trusted = split_lines(world.galera.loaded_certificates(spec.node).authorities);
  return is_settled(Credential::GaleraCa) && trusted.size() > 1 ? "Galera CA" : "";
}

class CredentialsAccepted : public Checker {
 public:
  std::string_view name() const override { return "credentials-accepted"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    if (world.now < next_check_) return "";
    next_check_ = world.now + kCredentialCheckInterval;
    // Agents reject a copy of the ledger that is behind in a rotation.
    const auto revision = [](const coordinator::Ledger* ledger) {
      return coordinator::credential_revision(ledger->facts());
    };
    const coordinator::Facts& facts =
        std::ranges::max(world.coordinator.ledgers(), {}, revision)->facts();
    if (coordinator::credential_revision(facts) == 0) return "";
    ++check_count_;
    std::vector<const NodeSpec*> specs;
    for (const auto& [node, machine] : world.machines) {
      if (machine->spec() && facts.has(coordinator::fact::kAgentKey.of(node)))
        specs.push_back(&*machine->spec());
    }
    for (const NodeSpec* peer : specs) {
      if (const std::string old = surviving_credential(world, facts, *peer); !old.empty())
        return peer->node.value + " still accepts the old " + old;
      for (const NodeSpec* user : specs) {
        if (const std::string rejected = rejected_credential(world, *user, *peer);
            !rejected.empty())
          return peer->node.value + " rejects the " + rejected + " of " + user->node.value;
      }
    }
    return "";
  }

 private:
  Tick next_check_{};
};

}  // namespace

std::unique_ptr<Checker> check_credentials_accepted() {
  return std::make_unique<CredentialsAccepted>();
}

}  // namespace skep::sim
