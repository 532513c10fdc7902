#include <algorithm>
#include <utility>

#include "agent/datadir/corruption.h"
#include "agent/datadir/token.h"
#include "agent/reconcilers/galera/member/decide.h"
#include "agent/reconcilers/galera/member/inconsistency.h"
#include "agent/reconcilers/galera/member/last_exit.h"
#include "agent/reconcilers/galera/member/saved_view.h"
#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/reasons/galera.h"
#include "common/reasons/host.h"

namespace skep::agent::galera {
namespace {

using protocol::BootstrapMode;

/// Returns whether the cluster's first bootstrap began here and failed before its UUID was known.
bool first_bootstrap_was_interrupted(const Facts& facts, const Desired& desired) {
  return facts.bootstrapping && desired.spec.galera.state_uuid.empty() && !facts.has_state();
}

/// A member that diverged from the bootstrap node replaces its data by SST, once per epoch.
bool must_force_sst(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.force_sst && facts.started_epoch < galera.epoch && !is_bootstrap_node(desired);
}

std::string token(const Facts& facts, const Desired& desired) {
  const auto& galera = desired.spec.galera;
  using datadir::Order;
  using datadir::Token;
  if (is_bootstrap_due(facts, desired)) {
    // Without a position the start program rejects the second kind of token.
    return serialize(galera.bootstrap_mode == BootstrapMode::Empty
                         ? Token{Order::BootstrapEmpty, galera.epoch}
                         : Token{Order::BootstrapFrom, galera.epoch, galera.bootstrap_position});
  }
  if (must_force_sst(facts, desired)) return serialize(Token{Order::JoinSst, galera.epoch});
  const bool may_use_rsync = galera.fresh && facts.data.kind == datadir::Kind::Empty &&
                             galera.epoch > 0 && facts.started_epoch <= galera.epoch &&
                             !is_bootstrap_node(desired);
  return may_use_rsync ? serialize(Token{Order::JoinRsync, galera.epoch}) : "";
}

/// Refuses a start that could destroy data. A refused bootstrap is retried only in a new epoch.
Result<void> check_data_allows_start(const Facts& facts, const Desired& desired) {
  const bool plain_join = !is_bootstrap_due(facts, desired) && !must_force_sst(facts, desired);
  // If the database was left open, the start program first checks whether the member had applied
  // the surplus write sets, which closes it (galera.md 2.9).
  const bool unverified = facts.data.ahead_unverified && !start_was_refused(facts);
  if (facts.data.marked_ahead && !unverified && plain_join) {
    return refusal(
        Reason::DataAheadOfCluster,
        "MariaDB stays stopped: it has transactions that the cluster does not have",
        {.cause = "Rejoining would overwrite them with a full copy (SST).",
         .fix = {"If no member is serving, run `skep recover` to continue from the highest seqno.",
                 "Otherwise, move " + database::data_directory(desired.spec) +
                     " to a safe place and run `skep up`. The member will rejoin by SST."}});
  }
  if (bootstrap_was_refused(facts, desired)) {
    return refusal(
        Reason::BootstrapRefused,
        "the MariaDB container refused to bootstrap (exit code " +
            std::to_string(facts.member->exit_code) + "): " + last_error(facts),
        {.fix = {"Fix that error, then run `skep up` to choose a bootstrap node again."}});
  }
  // With a forced SST, the start program sets such data aside, or refuses if it cannot.
  const bool data_stays =
      plain_join || (must_force_sst(facts, desired) && start_was_refused(facts));
  if (facts.data.kind == datadir::Kind::Standalone && data_stays) {
    return refusal(Reason::DataWithoutGaleraState,
                   "MariaDB stays stopped: its data directory has a database but no grastate.dat",
                   {.cause = database::data_directory(desired.spec) +
                             " may hold a restored backup, which joining the cluster would "
                             "overwrite. It was not modified.",
                    .fix = {datadir::resync_command(desired.spec)}});
  }
  return {};
}

/// Returns nullopt if the bootstrap may begin, or if none is needed here.
std::optional<Wait> await_bootstrap_order(const Facts& facts, const Desired& desired) {
  const std::string epoch = "attempt " + std::to_string(desired.spec.galera.epoch);
  if (is_bootstrap_due(facts, desired)) {
    if (may_bootstrap(facts, desired)) return std::nullopt;
    if (!desired.assigned)
      return Wait{.reason = Reason::AwaitingBootstrapOrder,
                  .message = "waiting for the coordinator to confirm bootstrap " + epoch};
    return Wait{.reason = Reason::AwaitingEpochPromise,
                .message = "waiting for the agent to record bootstrap " + epoch};
  }
  if (first_bootstrap_was_interrupted(facts, desired)) {
    return Wait{.reason = Reason::BootstrapInterrupted,
                .message = "the first bootstrap was interrupted in " + epoch +
                           "; the coordinator will retry it"};
  }
  return std::nullopt;
}

std::optional<Decision> ensure_token(const Facts& facts, const Desired& desired) {
  const std::string path = database::control_file(desired.spec, database::kTokenName);
  const std::string due = token(facts, desired);
  if (facts.token && *facts.token != due) {
    return Change{.description = "remove a stale start token", .effect = RemoveFile{.path = path}};
  }
  if (due.empty() || facts.token) return std::nullopt;
  const std::string description = "write the start token " + due.substr(0, due.size() - 1);
  return Change{.description = description,
                .effect = ReplaceFile{.path = path, .text = due, .mode = 0600}};
}

/// Records the epoch before the first join in it, which dates the views that are saved later.
std::optional<Change> record_epoch(const Facts& facts, const Desired& desired) {
  const LastView& view = facts.view;
  const bool joins =
      view.published && view.published->epoch == view.epoch && facts.started_epoch < view.epoch;
  // With a token, the start program records the epoch itself.
  if (!joins || !token(facts, desired).empty()) return std::nullopt;
  return Change{
      .description = "record the epoch that this member is joining",
      .effect = ReplaceFile{.path = database::control_file(desired.spec, database::kEpochName),
                            .text = std::to_string(view.epoch) + "\n"}};
}

/// Removes the recovery container and the cached position, which a start would make stale.
std::optional<Decision> clean_up_recovery(const Facts& facts) {
  if (facts.recovery && facts.recovery->running()) {
    return Wait{.reason = Reason::PositionRecoveryRunning,
                .message = "waiting for position recovery to finish",
                .recheck_after = Duration(500)};
  }
  if (facts.recovery) {
    return Change{.description = "remove the position recovery container",
                  .effect = docker::remove_container(std::string(database::kRecoverContainer))};
  }
  if (facts.has_saved_position) {
    return Change{.description = "discard the cached position before starting MariaDB",
                  .effect = RemoveFile{.path = std::string(database::kPositionPath)}};
  }
  return std::nullopt;
}

/// After a power cut during a container start, Docker can hold on to the port of a container that
/// no longer exists. Only restarting Docker releases it.
Result<std::optional<Change>> handle_port_conflict(const Facts& facts, const Desired& desired) {
  if (!facts.has_port_conflict()) return std::nullopt;
  if (facts.port_open) {
    const auto& spec = desired.spec;
    return refusal(
        Reason::PortInUse,
        "port " + std::to_string(spec.galera.client_port) + " on " + spec.self().private_address +
            " is in use by another container or process",
        {.fix = {"Find it with `docker ps` or `ss -ltnp` on " + spec.node.value +
                 " and stop it, or change galera.client.port in skep.yaml. Then run `skep up`."}});
  }
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                             "restart Docker: binding MariaDB's port failed");
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.member, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.start_attempts, *facts.member, kStartAttemptsPath,
                             "restart Docker: attaching MariaDB to the overlay failed", *limit);
}

std::optional<Decision> remove_unusable_container(const Facts& facts, const Desired& desired) {
  const docker::Container& member = *facts.member;
  if (docker::has_network_error(member)) {
    return remove_member(desired,
                         "remove the MariaDB container after a network error: " + member.error);
  }
  if (member.status != "created" && member.status != "exited") {
    return remove_member(desired, "remove the MariaDB container: its status is " + member.status);
  }
  if (const std::string other = unexpected_address(facts, desired); !other.empty()) {
    return remove_member(desired,
                         "remove the stopped MariaDB container: it has the wrong address " + other);
  }
  if (member.config() != database::config_fingerprint(desired.spec, desired.host)) {
    return remove_member(desired, "remove the MariaDB container to apply its new configuration");
  }
  return std::nullopt;
}

Change create_member(const Facts& facts, const Desired& desired) {
  const std::string name = database::container_name(desired.spec);
  // On a global network, an endpoint of this name may be another machine's.
  if (facts.network && !facts.network->global) {
    const auto& attached = facts.network->endpoints;
    if (std::find(attached.begin(), attached.end(), name) != attached.end()) {
      return {.description = "remove the stale network endpoint of " + name,
              .effect = docker::disconnect_endpoint(desired.spec.network.name, name)};
    }
  }
  return {.description = "create the container " + name,
          .effect = docker::create_container(
              name, database::member_container(desired.spec, desired.host))};
}

}  // namespace

bool is_bootstrap_node(const Desired& desired) {
  const auto& galera = desired.spec.galera;
  return galera.bootstrap_node == desired.spec.node &&
         galera.bootstrap_mode != BootstrapMode::None && galera.epoch > 0;
}

bool is_bootstrap_due(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch < desired.spec.galera.epoch;
}

bool bootstrap_was_refused(const Facts& facts, const Desired& desired) {
  return is_bootstrap_node(desired) && facts.started_epoch == desired.spec.galera.epoch &&
         start_was_refused(facts);
}

bool may_bootstrap(const Facts& facts, const Desired& desired) {
  return is_bootstrap_due(facts, desired) && desired.assigned &&
         desired.promised_epoch == desired.spec.galera.epoch;
}

Result<Decision> start(const Facts& facts, const Desired& desired) {
  if (facts.registered.value_or(false)) return deregister(desired);
  if (auto wait = await_bootstrap_order(facts, desired)) {
    // A manual start during the wait must not find a token.
    if (facts.token) {
      return Change{
          .description = "remove a stale start token",
          .effect = RemoveFile{database::control_file(desired.spec, database::kTokenName)}};
    }
    return *wait;
  }
  // Another member serves, so it was a manual start that was refused. Its exit code would still
  // look like a refused bootstrap after the data is set aside.
  if (facts.data.must_be_kept() && facts.donor_available && bootstrap_was_refused(facts, desired)) {
    return remove_member(desired, "remove the MariaDB container: it refused to overwrite its data");
  }
  RETURN_IF_ERROR(check_data_allows_start(facts, desired));
  if (auto wait = await_swarm(facts.info)) return *std::move(wait);
  if (!is_bootstrap_due(facts, desired)) {
    if (auto step = set_aside_inconsistent(facts, desired)) return *std::move(step);
  }
  if (must_force_sst(facts, desired)) {
    // The start program sets the data aside.
    if (auto wait = await_space(facts.space, desired.spec)) return *std::move(wait);
  } else if (!is_bootstrap_due(facts, desired)) {
    if (auto change = protect_unique_rows(facts, desired)) return *std::move(change);
    if (auto step = set_aside_interrupted(facts, desired)) return *std::move(step);
  }
  if (facts.member) {
    if (auto backoff = back_off_after_crash(facts, desired)) return *backoff;
    ASSIGN_OR_RETURN(auto port_step, handle_port_conflict(facts, desired));
    if (port_step) return *port_step;
    if (auto retry = handle_attach_failure(facts)) return *std::move(retry);
    if (auto removal = remove_unusable_container(facts, desired)) return *removal;
  }
  // No other member will restore an outdated view, so this one would wait forever.
  if (facts.view.is_evicted()) return discard_saved_view(desired);
  if (auto change = record_epoch(facts, desired)) return *std::move(change);
  // Peers are probed only once the container exists.
  if (facts.member) {
    if (auto wait = await_restorable_view(facts, desired)) return *std::move(wait);
  }
  if (facts.certificates.differ()) return record_certificates(facts.certificates);
  if (auto step = ensure_token(facts, desired)) return *step;
  if (auto step = clean_up_recovery(facts)) return *step;
  if (!facts.member) return create_member(facts, desired);
  const std::string name = database::container_name(desired.spec);
  Change start{.description = "start " + name, .effect = docker::start_container(name)};
  if (auto wait = await_view_peers(facts, desired)) return *std::move(wait);
  if (auto wait = await_evicted_peers(facts, desired, start)) return *std::move(wait);
  if (auto wait = await_primary(facts, desired, start)) return *std::move(wait);
  return start;
}

}  // namespace skep::agent::galera
