#include "agent/reconcilers/galera/member/saved_view.h"

#include <fmt/format.h>

#include <algorithm>

#include "agent/reconcilers/galera/member/last_exit.h"
#include "agent/reconcilers/galera/member/view_peers.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kPeerRecheckInterval{300};

/// Returns whether the saved view lacks some of the cluster's nodes.
bool has_partial_view(const Facts& facts, const Desired& desired) {
  return facts.view.saved->members < desired.spec.peers.size() ||
         has_unlisted_member(desired.spec, facts.view);
}

constexpr std::string_view kBootstrapAdvice =
    "If no member is serving, bring all nodes online and run `skep up` to bootstrap from the "
    "highest seqno.";

/// With an arbitrator, no view is ever restored (../arbitrator/README.md).
bool has_arbitrator(const Desired& desired) {
  return std::ranges::any_of(desired.spec.peers, &protocol::Peer::arbitrator);
}

/// Returns whether members of the saved view still serve, and will soon drop this one.
bool awaits_eviction(const Facts& facts) {
  return facts.others_serve && !facts.view_peers.open.empty();
}

}  // namespace

bool may_restore_view(const Facts& facts, const Desired& desired) {
  if (has_arbitrator(desired)) return false;
  if (facts.data.kind == datadir::Kind::InterruptedDdl && !facts.running()) return false;
  return facts.view.saved && (!has_partial_view(facts, desired) || facts.view.was_served());
}

Wait await_primary_after_ddl() {
  return {.reason = Reason::SchemaChangeInterrupted,
          .message = "MariaDB stopped during a schema change; waiting to join a Primary Component",
          .explanation = {.cause = "Its schema may differ from the other members', so it cannot "
                                   "restore the cluster by itself.",
                          .fix = {std::string(kBootstrapAdvice)}},
          .recheck_after = kPeerRecheckInterval};
}

std::optional<Wait> await_restorable_view(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  if (!view.saved || is_bootstrap_due(facts, desired)) return std::nullopt;
  if (!view.consul_available && desired.others_serve) {
    return Wait{.reason = Reason::AwaitingEviction,
                .message = "MariaDB will join the other members once they have dropped it",
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = kIsolationTimeout,
                                            .change = discard_saved_view(desired)}};
  }
  if (!view.consul_available) {
    return Wait{
        .reason = Reason::AwaitingConsulLeader,
        .message = "waiting for a Consul leader, to check whether MariaDB can restart safely",
        .recheck_after = kPeerRecheckInterval};
  }
  // The waits below end when a Primary Component publishes a newer view.
  if (may_restore_view(facts, desired)) return std::nullopt;
  const std::string fix(kBootstrapAdvice);
  if (facts.data.kind == datadir::Kind::InterruptedDdl) return await_primary_after_ddl();
  if (has_arbitrator(desired)) {
    if (awaits_eviction(facts)) return std::nullopt;  // await_view_peers() holds the start.
    return Wait{.reason = Reason::AwaitingPrimary,
                .message = "MariaDB is waiting to join a Primary Component",
                .explanation = {.cause = "A cluster with an arbitrator cannot restart by itself.",
                                .fix = {fix}},
                .recheck_after = kPeerRecheckInterval};
  }
  return Wait{
      .reason = Reason::SavedViewNotServed,
      .message = "MariaDB may lack the latest transactions; waiting to join a Primary Component",
      .explanation = {.cause = fmt::format("It was last in a component of size {} in which no "
                                           "member is known to have been Synced.",
                                           view.saved->members),
                      .fix = {fix}},
      .recheck_after = kPeerRecheckInterval};
}

Change discard_saved_view(const Desired& desired) {
  return {.description = "discard the outdated saved view (gvwstate.dat)",
          .effect = RemoveFile{database::data_directory(desired.spec) + "/" +
                               std::string(database::kSavedViewName)}};
}

std::optional<Wait> await_view_peers(const Facts& facts, const Desired& desired) {
  const Ports& ports = facts.view_peers;
  if (is_bootstrap_due(facts, desired)) return std::nullopt;
  // This needs a timeout: no new view is published if no agent can query its member.
  if (awaits_eviction(facts)) {
    return Wait{.reason = Reason::AwaitingEviction,
                .message = describe_exit(*facts.member) +
                           ". It will restart once the other members have dropped it",
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = kIsolationTimeout,
                                            .change = discard_saved_view(desired)}};
  }
  if (!ports.unreachable.empty()) {
    return Wait{
        .reason = Reason::SavedViewPeersUnreachable,
        .message = fmt::format(
            "MariaDB cannot start until a Primary Component exists or these nodes respond: {}",
            fmt::join(ports.unreachable, " ")),
        .recheck_after = kPeerRecheckInterval};
  }
  if (ports.open.empty()) return std::nullopt;
  return Wait{.reason = Reason::SavedViewPeersRunning,
              .message = fmt::format(
                  "waiting for MariaDB on {} to stop, so that all members restart together",
                  fmt::join(ports.open, " ")),
              .explanation = {.cause = "A member that kept running without quorum may lack the "
                                       "latest transactions. Its agent stops it automatically.",
                              .fix = {"If that node is paused, run `skep resume " +
                                      ports.open.front() + "`."}},
              .recheck_after = kPeerRecheckInterval};
}

std::optional<Wait> await_evicted_peers(const Facts& facts, const Desired& desired,
                                        const Change& start) {
  const std::vector<protocol::Peer> others = evicted_peers(desired.spec, facts.view);
  const bool waits = !facts.evicted_peers.open.empty() || !facts.evicted_peers.unreachable.empty();
  if (!waits || is_bootstrap_due(facts, desired)) return std::nullopt;
  std::string names;
  bool all_listed = true;
  for (const protocol::Peer& peer : others) {
    all_listed = all_listed && !peer.node.empty();
    names +=
        (names.empty() ? "" : " ") + (peer.node.empty() ? peer.private_address : peer.node.value);
  }
  const std::string message = "waiting for the evicted member on " + names + " to stop";
  const std::string cause =
      "The cluster continued without that member. Restarting while it runs would discard the "
      "transactions committed since.";
  if (facts.evicted_peers.open.empty()) {
    const Duration timeout =
        kIsolatedPeerTimeout + (desired.spec.consul.store.enabled ? kClusterStoreDelay : 0ms);
    return Wait{.reason = Reason::EvictedPeerUnreachable,
                .message = message + "; it is unreachable, so MariaDB will start after " +
                           plural(timeout / std::chrono::minutes(1), "minute"),
                .explanation = {.cause = cause},
                .recheck_after = kPeerRecheckInterval,
                .on_timeout = TimeoutAction{.timeout = timeout, .change = start},
                .progress = {names}};
  }
  const std::string fix =
      all_listed ? "Its agent stops it automatically. If the node is paused, run `skep resume " +
                       names + "`."
                 : "Add that node to skep.yaml again, so that its agent stops it.";
  return Wait{.reason = Reason::EvictedPeerRunning,
              .message = message,
              .explanation = {.cause = cause, .fix = {fix}},
              .recheck_after = kPeerRecheckInterval};
}

std::optional<Wait> await_primary(const Facts& facts, const Desired& desired, const Change& start) {
  if (!facts.view.can_only_join() || facts.others_serve || is_bootstrap_due(facts, desired)) {
    return std::nullopt;
  }
  return Wait{.reason = Reason::AwaitingPrimary,
              .message = "waiting for the other members to restore the Primary Component",
              .recheck_after = kPeerRecheckInterval,
              .on_timeout = TimeoutAction{.timeout = kIsolatedPeerTimeout, .change = start}};
}

}  // namespace skep::agent::galera
