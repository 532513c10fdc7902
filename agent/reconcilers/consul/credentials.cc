#include "agent/reconcilers/consul/credentials.h"

#include <utility>

#include "agent/reconcilers/consul/acl.h"
#include "agent/reconcilers/consul/keyring.h"
#include "common/reasons/docker.h"

namespace skep::agent::consul {
namespace {

/// Longer than a start and an election, after which no restart may be needed.
constexpr Duration kRestartDelay{15'000};
constexpr Duration kCredentialRecheckInterval{250};

bool is_leader(const Facts& facts, const Desired& desired) {
  return facts.leader.starts_with(desired.address + ":");
}

Change reload(const Secret& token) {
  return {.description = "reload Consul's certificates and tokens",
          .effect = put(token, "/v1/agent/reload"),
          .reprobe_on_failure = true,
          .retry_key = "reload",
          .failure_reason = Reason::ConsulCredentialsNotApplied};
}

TimeoutAction restart_with_current_credentials() {
  return {.timeout = kRestartDelay,
          .change = {.description = "remove the Consul container to apply its new credentials",
                     .effect = docker::remove_container(std::string(kContainer)),
                     .disruptive = true,
                     .restores_service = true},
          .exponential = true};
}

Wait await_token(const Facts& facts, const Desired& desired) {
  Wait wait{.reason = Reason::AwaitingConsulToken,
            .message = "waiting for Consul to accept this node's token",
            .explanation = {.cause = "No server has created the token yet, or the node has missed "
                                     "a rotation.",
                            .fix = {"skep up"}},
            .recheck_after = kCredentialRecheckInterval};
  // A new leader creates the management token that it was started with.
  if (desired.assigned && is_leader(facts, desired))
    wait.on_timeout = restart_with_current_credentials();
  return wait;
}

}  // namespace

std::optional<Decision> restore_contact(const Facts& facts, const Desired& desired) {
  if (facts.loaded_revision && facts.loaded_revision != desired.tls_revision)
    return reload(protocol::consul_recovery_token(desired.consul.acl.node_token));
  if (!is_cut_off(facts, desired)) return std::nullopt;
  if (!facts.has_other_tokens && !has_outdated_keyring(facts, desired)) return std::nullopt;
  return Wait{.reason = Reason::ConsulCredentialsOutdated,
              .message = "Consul has outdated credentials, and will restart unless it can rejoin",
              .on_timeout = restart_with_current_credentials()};
}

std::optional<Decision> update_credentials(const Facts& facts, const Desired& desired) {
  if (auto change = update_acl(facts, desired)) return *std::move(change);
  if (facts.token_rejected) return await_token(facts, desired);
  if (facts.has_other_tokens) return reload(desired.consul.acl.node_token);
  if (!desired.server && has_outdated_keyring(facts, desired)) {
    return Wait{.reason = Reason::ConsulCredentialsOutdated,
                .message = "waiting for a Consul server to distribute the gossip keys",
                .recheck_after = kCredentialRecheckInterval,
                .on_timeout = restart_with_current_credentials(),
                .harmless = true};
  }
  if (auto change = update_keyrings(facts, desired)) return *std::move(change);
  return std::nullopt;
}

Result<void> check_management_token(const Facts& facts, const Desired& desired) {
  if (!is_leader(facts, desired) || facts.acl.empty() || facts.acl.front().complete) return {};
  return Error{Code::Unavailable,
               "cannot list Consul's tokens",
               Reason::ConsulCredentialsNotApplied,
               {.cause = "The management token may have been deleted. Consul creates it again at "
                         "an election, if the new leader has started since the last rotation.",
                .evidence = {"skep logs " + desired.node + " --container consul"},
                .fix = {"skep ssh " + desired.node + " -- docker restart consul"}}};
}

}  // namespace skep::agent::consul
