#include "tests/sim/models/galera_model.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/strings.h"
#include "tests/fakes/wsrep_status.h"

namespace skep::sim {

using namespace std::chrono_literals;
using protocol::kZeroUuid;

namespace {

// See galera.md 1.3 and 0.10. The gcache size is the model's own choice.
constexpr Duration kPrimaryTimeout{34'000};
constexpr Duration kLogFloodDelay{300'000};
constexpr std::int64_t kCacheWriteSets = 60;
constexpr Duration kSstStreamTimeout{293'000};  // What remains of the script's 300 s.
constexpr int kAbortExitCode = 134;             // SIGABRT, after a graceful leave.

std::string format_members(const std::set<NodeId>& nodes) {
  std::string text;
  for (const NodeId& node : nodes) text += (text.empty() ? "" : " ") + node.value;
  return text;
}

std::set<NodeId> parse_members(const std::string& text) {
  std::set<NodeId> nodes;
  for (const std::string& name : split_fields(text)) nodes.insert(NodeId(name));
  return nodes;
}

}  // namespace

void GaleraModel::add(const NodeId& node, Host host) {
  members_[node].host = std::move(host);
  if (std::exchange(writing_, true)) return;
  env_.queue.after(1s, [this] { write_rows(); });
}

DataDirectory GaleraModel::data(const NodeId& node) const {
  return {*members_.at(node).host.files, "/opt/mysql"};
}

void GaleraModel::schedule(const NodeId& node, Duration min, Duration max,
                           std::function<void()> callback) {
  env_.queue.after(env_.rng.between(min, max),
                   [this, node, callback = std::move(callback), run_id = member(node).run_id] {
                     if (member(node).run_id != run_id) return;
                     if (links_.is_frozen(node)) return schedule(node, 500ms, 500ms, callback);
                     if (!env_.inject(Fault::DatabaseFault)) return callback();
                     const Host& host = member(node).host;
                     env_.rng.percent(50) ? host.kill() : host.cut_power();
                   });
}

void GaleraModel::log(const NodeId& node, const std::string& line) {
  if (env_.trace.enabled()) env_.trace.log("db-" + node.value, line);
  member(node).host.on_log(line);
}

void GaleraModel::set_phase(const NodeId& node, Phase phase) {
  if (member(node).phase == Phase::Synced || member(node).phase == Phase::Arbitrating)
    member(node).synced_until = env_.queue.now();
  member(node).appliers_running = true;
  member(node).disconnected = false;
  member(node).socket_open =
      phase == Phase::Synced || (phase == Phase::NotPrimary && !member(node).arbitrator);
  member(node).phase = phase;
  if (phase == Phase::Down) {
    ++member(node).exits;
    member(node).changed_timeouts.clear();
    member(node).shortened_at.reset();
  }
  if (phase == Phase::Script) data(node).record_state(ServerState::Unknown);
  if (phase == Phase::Connecting) data(node).record_state(ServerState::Connecting);
  if (phase == Phase::Joining) data(node).record_state(ServerState::Joining);
  if (phase == Phase::Synced) data(node).record_state(ServerState::Synced);
  if (phase == Phase::NotPrimary) data(node).record_state(ServerState::NonPrimary);
  member(node).phase_since = env_.queue.now();
  ++changes_;
}

void GaleraModel::exit(const NodeId& node, int code, const std::string& message) {
  if (!message.empty()) log(node, message);
  leave(node, true);
  ++member(node).run_id;
  set_phase(node, Phase::Down);
  member(node).host.on_exit(code);
}

void GaleraModel::stop(const NodeId& node) {
  Member& db = member(node);
  if (db.phase == Phase::Down) return;
  if (ignores_sigterm(node)) return kill(node, /*after_sigterm=*/true);
  // Only the sole member of a Primary view is safe to bootstrap. A non-Primary survivor is not.
  const Component* own = db.component;
  const bool last = own != nullptr && own->primary && own->view.size() == 1;
  const bool voted_out = can_lose_vote(node) && env_.inject(Fault::LostVote);
  if (voted_out) lose_vote(node);
  leave(node, true);
  ++db.run_id;
  if (db.arbitrator) return set_phase(node, Phase::Down);
  DataDirectory directory = data(node);
  if (!voted_out) directory.save_state(db.position, last);
  if (!db.disconnected)
    directory.record_state(last ? ServerState::Disconnected : ServerState::Stopping);
  directory.forget_view();
  set_phase(node, Phase::Down);
}

void GaleraModel::kill(const NodeId& node, bool after_sigterm) {
  if (member(node).phase == Phase::Down) return;
  if (after_sigterm && !is_starting(node) && env_.rng.percent(50)) data(node).forget_view();
  member(node).has_crashed = true;
  // A lagging member would not have reached the schema change yet.
  const Member& db = member(node);
  const bool caught_up = db.phase == Phase::Synced && db.position.seqno == db.component->committed;
  if (can_lose_vote(node) && env_.inject(Fault::LostVote)) {
    data(node).leave_open();
    lose_vote(node);
  } else if (caught_up && env_.inject(Fault::SchemaChanges)) {
    change_schema(node);
  }
  leave(node, false);
  ++member(node).run_id;
  set_phase(node, Phase::Down);
}

void GaleraModel::change_schema(const NodeId& node) {
  if (env_.trace.enabled()) env_.trace.log("db-" + node.value, "is in a schema change");
  data(node).interrupt_schema_change();
  // Assume the worst: only this member applied it, so its history is unrelated to all others.
  branches_.emplace_back();
  data(node).commit(member(node).position, branches_.size() - 1);
}

bool GaleraModel::can_lose_vote(const NodeId& node) const {
  const Component* own = members_.at(node).component;
  if (!is_synced(node) || members_.at(node).position.seqno != own->committed) return false;
  const auto voters = std::ranges::count_if(own->view, [&](const NodeId& name) {
    return members_.at(name).component == own && is_synced(name) && !members_.at(name).lags;
  });
  return voters >= 3 && is_view_intact(*own);
}

void GaleraModel::lose_vote(const NodeId& node) {
  if (env_.trace.enabled()) env_.trace.log("db-" + node.value, "loses a consistency vote");
  const Component& component = *member(node).component;
  for (const NodeId& voter : component.view) {
    if (is_synced(voter)) apply(voter, component.committed);
  }
  DataDirectory directory = data(node);
  directory.lose_vote(env_.rng.percent(50) ? fakes::kLostVoteMessage : "WSREP: a later error");
  branches_.emplace_back();
  directory.commit(member(node).position, branches_.size() - 1);
  if (env_.rng.percent(50)) return;
  directory.forget_view();
  if (env_.rng.percent(50)) directory.mark_inconsistent();
}

std::vector<const Component*> GaleraModel::primaries() const {
  std::vector<const Component*> found;
  for (const auto& component : components_) {
    const bool alive = std::ranges::any_of(
        members_, [&](const auto& entry) { return entry.second.component == component.get(); });
    if (component->primary && alive && !is_replaced(component->uuid))
      found.push_back(component.get());
  }
  return found;
}

bool GaleraModel::is_synced(const NodeId& node) const {
  const Member& db = members_.at(node);
  return db.phase == Phase::Synced && db.component->primary && !links_.is_frozen(node);
}

bool GaleraModel::needs_bootstrap() const {
  if (acknowledged_.empty() || !primaries().empty()) return false;
  // After a clean shutdown of all members, the next `up` bootstraps without help.
  const bool shut_down = std::ranges::all_of(members_, [this](const auto& db) {
    return db.second.phase == Phase::Down && !data(db.first).view();
  });
  if (shut_down) return false;
  // Agents restore no view in a cluster with an arbitrator.
  if (std::ranges::any_of(members_, [](const auto& db) { return db.second.arbitrator; }))
    return true;
  for (const auto& [node, db] : members_) {
    const auto view = data(node).view();
    if (!view) continue;
    const std::set<NodeId> all = parse_members(view->members);
    std::size_t holders = 0;
    for (const NodeId& name : all) {
      const Member& other = members_.at(name);
      const bool survived = other.phase == Phase::NotPrimary && other.component->saved == *view;
      const bool stuck = other.phase == Phase::Joining && !other.component->primary;
      const bool has_view = data(name).view() == view &&
                            data(name).contents().kind != agent::datadir::Kind::InterruptedDdl;
      if (!stuck && (survived || has_view)) ++holders;
    }
    if (holders == all.size()) return false;
  }
  return true;
}

Tick GaleraModel::last_synced(const NodeId& node) const {
  return is_synced(node) || is_arbitrating(node) ? env_.queue.now()
                                                 : members_.at(node).synced_until;
}

bool GaleraModel::is_starting(const NodeId& node) const {
  const Member& db = members_.at(node);
  return db.phase != Phase::Down && !db.socket_open;
}

bool GaleraModel::ignores_sigterm(const NodeId& node) const {
  if (members_.at(node).arbitrator) return members_.at(node).phase == Phase::Connecting;
  return is_starting(node) || (is_listening(node) && !members_.at(node).appliers_running);
}

bool GaleraModel::is_listening(const NodeId& node) const {
  return members_.at(node).phase != Phase::Down && !is_starting(node);
}

bool GaleraModel::reaches_all(const NodeId& node, const Component& component) const {
  return std::ranges::all_of(
      component.view, [&](const NodeId& name) { return links_.members_connected(node, name); });
}

bool GaleraModel::is_view_intact(const Component& component) const {
  return std::ranges::all_of(component.view, [&](const NodeId& name) {
    return members_.at(name).component == &component && reaches_all(name, component);
  });
}

void GaleraModel::find_primary(const NodeId& node) {
  Member& db = member(node);
  for (const auto& component : components_) {
    if (!component->primary || component->view.contains(node)) continue;
    if (component->cluster_name != db.cluster_name) continue;
    // A component must agree on a lost member before it accepts a new one.
    const bool accepts = is_view_intact(*component) && can_connect_to_all(node, *component);
    if (accepts && !component->view.empty()) return enter(node, *component);
  }
  if (restore_primary(node)) return;
  const bool waits = data(node).view().has_value();
  if (!waits && env_.queue.now() - db.phase_since > kPrimaryTimeout) {
    return exit(node, 1, "WSREP: failed to open gcomm backend connection: 110");
  }
  if (waits && env_.queue.now() - db.phase_since > kLogFloodDelay) flood_log(node);
  schedule(node, 200ms, 400ms, [this, node] { find_primary(node); });
}

/// Pushes the startup messages out of the log's tail. Galera logs two lines for each attempt to
/// reach a missing peer, about 400 in five minutes.
void GaleraModel::flood_log(const NodeId& node) {
  Member& db = member(node);
  if (std::exchange(db.flooded_run, db.run_id) == db.run_id) return;
  for (int line = 0; line < 400; ++line) {
    db.host.on_log("WSREP: timeout");
  }
}

Position GaleraModel::lost_history(std::size_t members) {
  if (members > 1) return {.uuid = std::string(kZeroUuid), .seqno = 0};
  return {.uuid = new_uuid(), .seqno = 0};
}

std::size_t GaleraModel::branch_off(const NodeId& node, const Position& position) {
  branches_.push_back({.parent = data(node).branch(), .fork_seqno = position.seqno});
  return branches_.size() - 1;
}

void GaleraModel::check_branch(const NodeId& node) {
  const Member& db = member(node);
  const std::int64_t last = db.position.seqno;
  if (db.position.uuid != db.component->uuid || last < 0) return;
  std::size_t own = data(node).branch();
  while (own != 0 && last <= branches_[own].fork_seqno) own = branches_[own].parent;
  std::int64_t common = db.component->committed;
  std::size_t ancestor = db.component->branch;
  for (; ancestor != own && ancestor != 0; ancestor = branches_[ancestor].parent) {
    common = std::min(common, branches_[ancestor].fork_seqno);
  }
  if (ancestor == own && last <= common) return;
  violations_.push_back(node.value + " joined with rows up to " + std::to_string(last) +
                        " that differ from the cluster's");
  ++changes_;
}

/// Tries to restore the node's last Primary view (pc.recovery). Returns whether a Primary formed.
bool GaleraModel::restore_primary(const NodeId& node) {
  const auto view = data(node).view();
  if (!view) return false;
  // Every member of that view must be present, either restarted or as a non-Primary survivor
  // (scenario kill-two).
  const std::set<NodeId> all = parse_members(view->members);
  std::set<NodeId> present;
  std::set<NodeId> cut_off;  // Joiners that lost their donor. They block the restore.
  for (auto& [name, other] : members_) {
    if (!all.contains(name) || !can_connect(node, name)) continue;
    if (other.cluster_name != member(node).cluster_name || other.stuck_run == other.run_id)
      continue;
    const bool joining =
        other.phase == Phase::Joining && other.socket_open && !other.component->primary;
    if (joining && other.component->saved == *view) cut_off.insert(name);
    const bool waits = other.phase == Phase::Connecting && data(name).view() == view;
    const bool survived = other.phase == Phase::NotPrimary && other.component->saved == *view;
    if (waits || survived) present.insert(name);
  }
  if (!cut_off.empty() && present.size() + cut_off.size() == all.size()) {
    for (const NodeId& name : present) member(name).stuck_run = member(name).run_id;
  }
  if (present != all) return false;
  if (const NodeId* other = reachable_outsider(node, present)) {
    return member(*other).phase == Phase::NotPrimary && revert_to(*other, present);
  }
  const NodeId* source = representative(present);
  const Position best = source != nullptr ? member(*source).position : lost_history(present.size());
  // If no member knows its position, the state UUID is lost (galera.md 2.4).
  if (source == nullptr) {
    for (const NodeId& name : present) member(name).position = best;
  }
  auto& component = *components_.emplace_back(std::make_unique<Component>());
  component.primary = true;
  component.uuid = best.uuid;
  component.committed = best.seqno;
  component.branch = branch_off(source != nullptr ? *source : node, best);
  component.cluster_name = member(node).cluster_name;
  component.view = present;
  component.saved = *view;
  for (const NodeId& name : present) {
    Member& db = member(name);
    ++db.run_id;
    db.component = &component;
    db.is_donor = false;
    if (db.phase == Phase::Connecting) log(name, "WSREP: restore pc from disk successfully");
    set_phase(name, Phase::Joining);
  }
  install_view(component);
  for (const NodeId& name : present) {
    if (member(name).arbitrator) {
      set_phase(name, Phase::Arbitrating);
    } else if (member(name).position.seqno == best.seqno) {
      check_branch(name);
      schedule(name, 50ms, 800ms, [this, name] { become_synced(name); });
    } else if (member(name).position.seqno > best.seqno) {
      reverse_history(name, component);
    } else {
      request_state(name);
    }
  }
  return true;
}

/// Returns the member whose position a restored view continues from, or null if none has one.
/// Galera prefers the highest survivor, even if a restarted member is further ahead (it logs
/// "Partial re-merge of primary found: 1 of 3").
const NodeId* GaleraModel::representative(const std::set<NodeId>& present) const {
  const auto rank = [this](const NodeId& name) {
    const Member& db = members_.at(name);
    return std::tuple(db.position.usable(), db.phase == Phase::NotPrimary, db.position.seqno);
  };
  const NodeId& best = *std::ranges::max_element(present, {}, rank);
  return members_.at(best).position.usable() ? &best : nullptr;
}

/// If all of `present` were restarted, returns a reachable member outside their view, preferring a
/// non-Primary one. It prevents the restore, which needs exactly the view's members.
const NodeId* GaleraModel::reachable_outsider(const NodeId& node,
                                              const std::set<NodeId>& present) const {
  const bool restarted = std::ranges::all_of(
      present, [&](const NodeId& name) { return members_.at(name).phase == Phase::Connecting; });
  if (!restarted) return nullptr;
  const NodeId* outsider = nullptr;
  for (const auto& [name, other] : members_) {
    if (present.contains(name) || other.cluster_name != members_.at(node).cluster_name) continue;
    if (!can_connect(node, name)) continue;
    if (other.phase == Phase::NotPrimary) return &name;
    if (other.phase == Phase::Connecting) outsider = &name;
  }
  return outsider;
}

/// Makes the evicted member `old` Primary at its outdated position. Members that are ahead of it
/// abort (tests/e2e/scenarios/history-reversal).
bool GaleraModel::revert_to(const NodeId& old, const std::set<NodeId>& present) {
  Component& component = *member(old).component;
  component.primary = true;
  component.view = {old};
  component.committed = member(old).position.seqno;
  component.branch = branch_off(old, member(old).position);
  set_phase(old, Phase::Synced);
  install_view(component);
  for (const NodeId& name : present) {
    if (member(name).position.seqno <= component.committed) continue;
    reverse_history(name, component);
  }
  return true;
}

/// Aborts a member that is ahead of its component, and invalidates its grastate.dat.
void GaleraModel::reverse_history(const NodeId& node, const Component& component) {
  data(node).save_state({.uuid = std::string(kZeroUuid)}, false);
  data(node).record_reversal(member(node).position.seqno, component.committed, /*notifies=*/true);
  exit(node, kAbortExitCode, "WSREP: Reversing history");
}

void GaleraModel::enter(const NodeId& node, Component& component) {
  Member& db = member(node);
  db.component = &component;
  component.view.insert(node);
  set_phase(node, db.arbitrator ? Phase::Arbitrating : Phase::Joining);
  install_view(component);
  if (db.arbitrator) return;
  const Position& own = db.position;
  if (own.uuid == component.uuid && own.seqno > component.committed) {
    return reverse_history(node, component);
  }
  request_state(node);
}

void GaleraModel::request_state(const NodeId& node) {
  Member& db = member(node);
  if (!supports_protocol(node, *db.component))
    return exit(node, kAbortExitCode, "WSREP: Group requested appl_proto_ver: 5");
  db.transfer_seqno = db.component->committed;
  if (db.position == Position{.uuid = db.component->uuid, .seqno = db.transfer_seqno}) {
    check_branch(node);
    return schedule(node, 50ms, 500ms, [this, node] { on_joined(node); });
  }
  log(node, "WSREP: State transfer required:");
  if (!data(node).is_transfer_in_progress()) data(node).request_transfer();
  find_donor(node);
}

/// Retries until a donor is free. The transfer includes whatever is committed in the meantime.
void GaleraModel::find_donor(const NodeId& node) {
  Member& db = member(node);
  const Position& own = db.position;
  const bool same_uuid = own.uuid == db.component->uuid && own.seqno >= 0;
  db.transfer_seqno = db.component->committed;
  const NodeId* donor = choose_donor(node);
  if (donor == nullptr) return schedule(node, 1s, 1s, [this, node] { find_donor(node); });
  // A real gcache covers hours, so a joiner with a damaged one must not get an SST just by waiting.
  const bool all_cached = has_large_cache_ || data(node).is_cache_damaged();
  const std::int64_t oldest_cached = all_cached ? 0 : db.component->committed - kCacheWriteSets;
  const bool needs_sst =
      !same_uuid || own.seqno < std::max(member(*donor).cache_start, oldest_cached);
  if (passes_handshake(node, *donor, needs_sst)) return transfer(node, *donor, needs_sst);
  schedule(node, 500ms, 1s, [this, node] {
    exit(node, kAbortExitCode, "WSREP: State transfer failed: Will never receive state");
  });
}

void GaleraModel::transfer(const NodeId& node, const NodeId& donor, bool needs_sst) {
  if (!needs_sst) {
    check_branch(node);
    const std::int64_t first = member(node).position.seqno + 1;
    const std::int64_t last = member(node).transfer_seqno;
    log(node, "WSREP: Receiving IST: " + std::to_string(last - first + 1) + " writesets, seqnos " +
                  std::to_string(first) + "-" + std::to_string(last));
    // An IST builds on the existing data, so grastate.dat gets its UUID back.
    data(node).save_state({.uuid = member(node).position.uuid}, false);
    data(node).mark_transfer(false);
    member(node).socket_open = true;
    if (env_.inject(Fault::DonorInterrupted)) {
      for (const auto& [name, other] : members_) {
        if (name != node) other.host.cut_power();
      }
    }
    const bool slow = env_.rng.percent(20);
    return schedule(
        node, 100ms, slow ? 60s : 2s,
        [this, node, donor, run_id = member(donor).run_id] { receive_ist(node, donor, run_id); });
  }
  log(node, "WSREP: Running: 'wsrep_sst_mariabackup --role 'joiner'");
  member(donor).is_donor = true;
  const auto donor_reachable = [this, node, donor, run_id = member(donor).run_id] {
    return member(donor).run_id == run_id && links_.members_connected(node, donor);
  };
  const Duration duration = env_.rng.between(1s, 8s) + start_slow_work(node);
  env_.queue.after(duration, [this, donor, run_id = member(donor).run_id] {
    if (member(donor).run_id == run_id) member(donor).is_donor = false;
  });
  // The stream starts shortly after the request. Once it has started, the joiner notices a break.
  schedule(node, 500ms, 1s, [=, this] {
    if (!donor_reachable()) return wait_for_stream(node);
    snapshots_.push_back({donor, node, data(node).has_unique_rows()});
    ++changes_;
    data(node).clear_for_sst();
    data(node).mark_transfer(true);
    member(node).position = {.uuid = std::string(kZeroUuid)};
    schedule(node, duration - 500ms, duration - 500ms, [=, this] {
      if (!donor_reachable())
        return exit(node, kAbortExitCode, "WSREP: Will never receive state. Need to abort.");
      data(node).set_surplus(data(donor).surplus());
      member(node).cache_start = member(donor).cache_start;
      on_ist_received(node);
    });
  });
}

/// Handles a donor that died before sending anything. In a Primary Component, the next view aborts
/// the joiner. Otherwise it hangs until sst-initial-timeout, and blocks the restore with "No
/// re-merged primary component found" (scenario donor-cut).
void GaleraModel::wait_for_stream(const NodeId& node) {
  schedule(node, 6s, 7s, [this, node] {
    const Duration remaining = member(node).component->primary ? Duration{0} : kSstStreamTimeout;
    schedule(node, remaining, remaining, [this, node, remaining] {
      // The SST script removes its marker when it times out.
      if (remaining > 0s) data(node).mark_transfer(false);
      exit(node, kAbortExitCode, "WSREP: Will never receive state. Need to abort.");
    });
  });
}

/// Completes an IST unless the donor has died. In that case, the next Primary view aborts the
/// joiner. Without a Primary Component it waits forever, as the real one does.
void GaleraModel::receive_ist(const NodeId& node, const NodeId& donor, std::uint64_t run_id) {
  if (member(donor).run_id != run_id) {
    return schedule(node, 6s, 7s, [this, node] {
      // Each failed connection attempt logs a warning.
      if (!member(node).component->primary) {
        return schedule(node, 1s, 90s, [this, node] { flood_log(node); });
      }
      exit(node, kAbortExitCode, "WSREP: Donor is no longer in the group. Need to abort.");
    });
  }
  if (!links_.members_connected(node, donor)) {
    return schedule(node, 200ms, 400ms, [=, this] { receive_ist(node, donor, run_id); });
  }
  const bool may_drop = is_synced(donor) && member(donor).component == member(node).component;
  if (may_drop && env_.inject(Fault::JoinerAhead)) return abort_joiner_ahead(node);
  on_ist_received(node);
}

/// Aborts a joiner that received a write set which the cluster dropped during a brief partition
/// (galera.md 2.9). It dies either during or just after its IST.
void GaleraModel::abort_joiner_ahead(const NodeId& node) {
  const Member& db = member(node);
  const Position last{.uuid = db.component->uuid, .seqno = db.transfer_seqno};
  log(node, "WSREP: Reversing history");
  DataDirectory directory = data(node);
  directory.record_reversal(db.component->committed + 1, db.component->committed,
                            /*notifies=*/false);
  directory.leave_open();
  directory.forget_view();
  if (env_.rng.percent(50)) return exit(node, kAbortExitCode, "");
  directory.adopt(last, db.component->branch);
  directory.interrupt_schema_change();
  exit(node, kAbortExitCode, "WSREP: IST received: " + to_string(last));
}

/// An SST also ends with an IST. The shift to JOINED needs a Primary Component.
void GaleraModel::on_ist_received(const NodeId& node) {
  const Member& db = member(node);
  const std::string last = std::to_string(db.transfer_seqno);
  log(node, "WSREP: IST received: " + db.component->uuid + ":" + last);
  if (db.component->primary) log(node, "WSREP: Shifting JOINER -> JOINED (TO: " + last + ")");
  on_joined(node);
}

/// Applies the write sets that were queued during the transfer.
void GaleraModel::on_joined(const NodeId& node) {
  Member& db = member(node);
  if (!db.socket_open && env_.inject(Fault::UuidComesLate)) {
    db.reports_uuid_at = env_.queue.now() + 1s;
  }
  db.socket_open = true;
  DataDirectory directory = data(node);
  if (directory.is_cache_damaged()) return disconnect(node);
  db.position = {.uuid = db.component->uuid, .seqno = db.transfer_seqno};
  directory.adopt(db.position, db.component->branch);
  directory.save_state({.uuid = db.position.uuid}, false);
  directory.mark_transfer(false);
  if (env_.inject(Fault::ApplierFails)) {
    directory.damage_cache();
    if (env_.rng.percent(50)) return disconnect(node);
    db.appliers_running = false;
    return log(node, "WSREP: Applier thread exiting ret: 6 thd: 1");
  }
  const bool slow = env_.rng.percent(10);
  schedule(node, 20ms, slow ? 30s : 300ms, [this, node] { become_synced(node); });
}

/// After an unreadable write set, the member leaves gracefully and never reconnects (galera.md
/// 2.8).
void GaleraModel::disconnect(const NodeId& node) {
  Member& db = member(node);
  const Component alone{.uuid = db.component->uuid, .view = {node}};
  leave(node, true);
  db.component = components_.emplace_back(std::make_unique<Component>(alone)).get();
  db.disconnected = true;
  data(node).record_state(ServerState::Disconnected);
  data(node).forget_view();
  log(node, "WSREP: Writeset deserialization failed: Writeset checksum failed");
  log(node, "WSREP: Received NON-PRIMARY.");
}

void GaleraModel::become_synced(const NodeId& node) {
  Member& db = member(node);
  if (!db.component->primary) {
    apply(node, db.component->committed);
    return become_non_primary(node);
  }
  set_phase(node, Phase::Synced);
  DataDirectory directory = data(node);
  directory.save_state({.uuid = db.component->uuid}, db.component->view.size() == 1);
  // InnoDB records the view's position even if no rows were written.
  db.position = {.uuid = db.component->uuid, .seqno = db.component->committed};
  directory.adopt(db.position, db.component->branch);
  log(node, "WSREP: Synchronized with group, ready for connections");
}

void GaleraModel::leave(const NodeId& node, bool graceful) {
  Member& db = member(node);
  Component* component = std::exchange(db.component, nullptr);
  db.is_donor = false;
  if (component == nullptr) return;
  ++changes_;
  last_exit_ = env_.queue.now();
  if (graceful) {
    component->view.erase(node);
    // If another member is dead, the new view has to wait until that is detected.
    if (component->primary && !component->view.empty() && is_view_intact(*component)) {
      install_view(*component);
    }
    return;
  }
  // evs.suspect_timeout. Simultaneous crashes are detected together.
  env_.queue.after(6s, [this, component] { detect_failures(*component); });
}

void GaleraModel::set_wiping(bool wiping) {
  // Every `down` ends with set_wiping(false), including one that did not wipe.
  if (wiping || wiping_) acknowledged_.clear();
  wiping_ = wiping;
  ++changes_;
}

void GaleraModel::accept_loss_after(std::int64_t seqno) {
  for (auto& [uuid, highest] : acknowledged_) highest = std::min(highest, seqno);
  ++changes_;
}

void GaleraModel::links_changed() {
  env_.queue.after(6s, [this] {
    // Iterate by index, because a partition appends components.
    for (std::size_t i = 0; i < components_.size(); ++i) detect_failures(*components_[i]);
  });
}

void GaleraModel::detect_failures(Component& component) {
  if (!component.primary || component.view.empty()) return;
  if (is_view_intact(component)) {
    // A member may have left gracefully while a failure was suspected.
    if (component.saved.members != format_members(component.view)) install_view(component);
    return;
  }
  std::set<NodeId> connected;
  std::set<NodeId> isolated;  // Unreachable from the first member.
  for (const auto& [name, db] : members_) {
    if (db.component != &component) continue;
    (connected.empty() || links_.members_connected(*connected.begin(), name) ? connected : isolated)
        .insert(name);
  }
  const std::size_t before = component.view.size();
  if (isolated.size() > connected.size()) std::swap(connected, isolated);
  if (!isolated.empty()) split_off(component, isolated);
  component.view = connected;
  if (connected.size() * 2 > before) {
    install_view(component);
  } else {
    lose_quorum(component);
  }
}

/// Moves a minority into a non-Primary component that remembers the same saved view.
void GaleraModel::split_off(Component& component, const std::set<NodeId>& minority) {
  auto& own = *components_.emplace_back(std::make_unique<Component>(component));
  own.view = minority;
  for (const NodeId& name : minority) member(name).component = &own;
  lose_quorum(own);
}

/// Retries until a non-Primary member can join a Primary Component or restore its last view.
void GaleraModel::reconnect(const NodeId& node) {
  if (member(node).phase != Phase::NotPrimary) return;
  for (const auto& component : components_) {
    if (!component->primary || component->view.empty() || !is_view_intact(*component)) continue;
    if (component->cluster_name != member(node).cluster_name) continue;
    if (can_connect_to_all(node, *component)) return enter(node, *component);
  }
  if (restore_primary(node)) return;
  schedule(node, 200ms, 400ms, [this, node] { reconnect(node); });
}

void GaleraModel::install_view(Component& component) {
  std::uint64_t& number = component.saved.number;
  for (const NodeId& name : component.view) {
    if (const auto last = data(name).view()) number = std::max(number, last->number);
  }
  ++number;
  component.saved.members = format_members(component.view);
  component.view_seqno = component.received = component.committed;
  std::vector<std::string> processes;
  for (const NodeId& name : component.view) processes.push_back(process_id(name));
  for (const NodeId& name : component.view) {
    const Member& db = member(name);
    if (db.component != &component) continue;
    log(name, "component  = PRIMARY,");
    if (db.arbitrator) {
      save_arbitrator_view(name, component);
      continue;
    }
    data(name).save_view(component.saved, process_id(name), processes);
    if (db.phase != Phase::Synced || has_applied_view(db)) {
      db.host.on_view_change();
    } else if (!db.lags) {
      schedule(name, 1ms, 900ms, [this, name, before = component.view_seqno] {
        const Member& late = member(name);
        if (late.phase != Phase::Synced) return;
        if (late.position.seqno < before) apply(name, before);
        late.host.on_view_change();
      });
    }
  }
  ++changes_;
}

void GaleraModel::become_non_primary(const NodeId& node) {
  set_phase(node, Phase::NotPrimary);
  if (!member(node).arbitrator) member(node).host.on_view_change();
  schedule(node, 200ms, 400ms, [this, node] { reconnect(node); });
}

void GaleraModel::lose_quorum(Component& component) {
  component.primary = false;
  ++changes_;
  for (const auto& [name, db] : members_) {
    if (db.component != &component) continue;
    const std::int64_t seqno = db.phase == Phase::Joining ? db.transfer_seqno : db.position.seqno;
    component.received = std::max(component.received, seqno);
  }
  component.committed = std::min(component.committed, component.received);
  for (auto& [name, db] : members_) {
    if (db.component != &component) continue;
    log(name, "WSREP: Received NON-PRIMARY.");
    if (db.phase == Phase::Synced) {
      apply(name, component.committed);
      become_non_primary(name);
    } else if (db.arbitrator) {
      become_non_primary(name);
    } else if (!db.socket_open && !data(name).is_transfer_in_progress()) {
      exit(name, kAbortExitCode, "WSREP: the Primary was lost during a state transfer");
    }
  }
}

void GaleraModel::apply(const NodeId& node, std::int64_t seqno) {
  Member& db = member(node);
  if (db.position.seqno == seqno) return;
  db.position.seqno = seqno;
  data(node).commit(db.position, db.component->branch);
}

void GaleraModel::commit(const NodeId& through, std::int64_t rows) {
  Component& component = *member(through).component;
  component.committed += rows;
  component.received = component.committed;
  for (const auto& [name, db] : members_) {
    if (db.component != &component || db.phase != Phase::Synced || db.lags) continue;
    apply(name, component.committed);
  }
  acknowledged_[component.uuid] = std::max(acknowledged_[component.uuid], component.committed);
  ++changes_;
}

/// Commits a few client transactions every second.
void GaleraModel::write_rows() {
  if (clients_stopped_) return;
  for (const auto& component : components_) {
    // Commits block while a member of the view is dead but not yet evicted.
    if (!component->primary || !is_view_intact(*component)) continue;
    std::vector<NodeId> writers;
    for (const auto& [name, db] : members_) {
      if (db.component == component.get() && db.phase == Phase::Synced) writers.push_back(name);
    }
    if (writers.empty()) continue;
    component->received = component->committed;
    component->committed += 1 + static_cast<std::int64_t>(env_.rng.below(4));
    const std::size_t first = env_.rng.below(writers.size());
    for (std::size_t i = 0; i < writers.size(); ++i) {
      // The originating member has applied the rows. The others may lag.
      if (i == first || env_.rng.percent(70)) apply(writers[i], component->committed);
    }
    if (!wiping_ && !is_replaced(component->uuid))
      acknowledged_[component->uuid] =
          std::max(acknowledged_[component->uuid], component->committed);
    ++changes_;
  }
  env_.queue.after(1s, [this] { write_rows(); });
}

}  // namespace skep::sim
