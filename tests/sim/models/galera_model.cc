#include "tests/sim/models/galera_model.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/strings.h"

namespace skep::sim {

using namespace std::chrono_literals;
using protocol::kZeroUuid;

namespace {

// galera.md 1.3 and 0.10; how far back a cache reaches is ours.
constexpr Duration kNoPrimary{34'000};
constexpr Duration kBuriesItsStart{300'000};
constexpr std::int64_t kCacheReaches = 60;
constexpr Duration kNoStream{293'000};  // 300 s of the script, and some are over
constexpr int kAborts = 134;            // SIGABRT, after it has left in order

std::string in_words(const std::set<NodeId>& nodes) {
  std::string words;
  for (const NodeId& node : nodes) words += (words.empty() ? "" : " ") + node.value;
  return words;
}

std::set<NodeId> from_words(const std::string& words) {
  std::set<NodeId> nodes;
  for (const std::string& name : split_fields(words)) nodes.insert(NodeId(name));
  return nodes;
}

}  // namespace

void GaleraModel::add(const NodeId& node, Place place) {
  members_[node].place = std::move(place);
  if (std::exchange(writing_, true)) return;
  setting_.queue.after(1s, [this] { write_rows(); });
}

DataFolder GaleraModel::data(const NodeId& node) const {
  return {*members_.at(node).place.files, "/opt/mysql"};
}

void GaleraModel::later(const NodeId& node, Duration least, Duration most,
                        std::function<void()> deed) {
  setting_.queue.after(setting_.chance.between(least, most),
                       [this, node, deed = std::move(deed), life = member(node).life] {
                         if (member(node).life != life) return;
                         if (links_.is_frozen(node)) return later(node, 500ms, 500ms, deed);
                         if (!setting_.strikes(Fault::DatabaseStruck)) return deed();
                         const Place& place = member(node).place;
                         setting_.chance.percent(50) ? place.killed() : place.power_fails();
                       });
}

void GaleraModel::say(const NodeId& node, const std::string& line) {
  if (setting_.trace.on()) setting_.trace.say("db-" + node.value, line);
  member(node).place.printed(line);
}

void GaleraModel::move(const NodeId& node, Phase phase) {
  if (member(node).phase == Phase::Synced) member(node).synced = setting_.queue.now();
  member(node).applies = true;
  member(node).disconnected = false;
  member(node).opened = phase == Phase::Synced || phase == Phase::NotPrimary;
  member(node).phase = phase;
  if (phase == Phase::Script) data(node).record_state(ServerState::Unknown);
  if (phase == Phase::Connecting) data(node).record_state(ServerState::Connecting);
  if (phase == Phase::Joining) data(node).record_state(ServerState::Joining);
  if (phase == Phase::Synced) data(node).record_state(ServerState::Synced);
  if (phase == Phase::NotPrimary) data(node).record_state(ServerState::NonPrimary);
  member(node).since = setting_.queue.now();
  ++changes_;
}

void GaleraModel::exit(const NodeId& node, int code, const std::string& words) {
  if (!words.empty()) say(node, words);
  leave(node, true);
  ++member(node).life;
  move(node, Phase::Down);
  member(node).place.exited(code);
}

void GaleraModel::stop(const NodeId& node) {
  Member& one = member(node);
  if (one.phase == Phase::Down) return;
  if (outlasts_a_stop(node)) return kill(node, /*told=*/true);
  // By the last Primary view: who was only left alone is not the last.
  const Component* own = one.component;
  const bool last = own != nullptr && own->primary && own->view.size() == 1;
  leave(node, true);
  ++one.life;
  DataFolder folder = data(node);
  folder.save_state(one.position, last);
  if (!one.disconnected) folder.record_state(ServerState::Stopping);
  folder.forget_view();
  move(node, Phase::Down);
}

void GaleraModel::kill(const NodeId& node, bool told) {
  if (member(node).phase == Phase::Down) return;
  if (told && !deaf(node) && setting_.chance.percent(50)) data(node).forget_view();
  // One that lags has yet to come to it.
  const Member& one = member(node);
  const bool level = one.phase == Phase::Synced && one.position.seqno == one.component->committed;
  if (level && setting_.strikes(Fault::SchemaChanges)) change_schema(node);
  leave(node, false);
  ++member(node).life;
  move(node, Phase::Down);
}

void GaleraModel::change_schema(const NodeId& node) {
  if (setting_.trace.on()) setting_.trace.say("db-" + node.value, "is in a schema change");
  data(node).cut_schema_change();
  // At worst it is made here and nowhere else: no write sets lead from here to another, or back.
  branches_.emplace_back();
  data(node).commit(member(node).position, branches_.size() - 1);
}

std::vector<const Component*> GaleraModel::primaries() const {
  std::vector<const Component*> found;
  for (const auto& one : components_) {
    const bool alive = std::ranges::any_of(
        members_, [&](const auto& entry) { return entry.second.component == one.get(); });
    if (one->primary && alive) found.push_back(one.get());
  }
  return found;
}

bool GaleraModel::synced(const NodeId& node) const {
  const Member& one = members_.at(node);
  return one.phase == Phase::Synced && one.component->primary && !links_.is_frozen(node);
}

bool GaleraModel::stranded() const {
  if (told_.empty() || !primaries().empty()) return false;
  // Stopped in order, all of it: the next `up` seeds from there.
  const bool rests = std::ranges::all_of(members_, [this](const auto& one) {
    return one.second.phase == Phase::Down && !data(one.first).view();
  });
  if (rests) return false;
  for (const auto& [node, one] : members_) {
    const auto view = data(node).view();
    if (!view) continue;
    const std::set<NodeId> all = from_words(view->members);
    std::size_t hold_it = 0;
    for (const NodeId& name : all) {
      const Member& other = members_.at(name);
      const bool survived = other.phase == Phase::NotPrimary && other.component->saved == *view;
      const bool stuck = other.phase == Phase::Joining && !other.component->primary;
      const bool has_it = data(name).view() == view && !data(name).is_unsure();
      if (!stuck && (survived || has_it)) ++hold_it;
    }
    if (hold_it == all.size()) return false;
  }
  return true;
}

Tick GaleraModel::last_synced(const NodeId& node) const {
  return synced(node) ? setting_.queue.now() : members_.at(node).synced;
}

bool GaleraModel::deaf(const NodeId& node) const {
  const Member& one = members_.at(node);
  return one.phase != Phase::Down && !one.opened;
}

bool GaleraModel::outlasts_a_stop(const NodeId& node) const {
  return deaf(node) || (listens(node) && !members_.at(node).applies);
}

bool GaleraModel::listens(const NodeId& node) const {
  return members_.at(node).phase != Phase::Down && !deaf(node);
}

std::optional<std::map<std::string, std::string>> GaleraModel::status(const NodeId& node) const {
  const Member& one = members_.at(node);
  if (!listens(node)) return std::nullopt;
  const bool primary = one.phase == Phase::Synced;
  const bool joins = one.phase == Phase::Joining;
  if (one.disconnected) {
    return std::map<std::string, std::string>{
        {"wsrep_local_state_comment", "Initialized"},
        {"wsrep_cluster_status", "Disconnected"},
        {"wsrep_cluster_state_uuid", one.component->uuid},
        {"wsrep_last_committed", std::to_string(one.position.seqno)},
        {"wsrep_ready", "OFF"}};
  }
  const std::string state = !one.applies  ? "Joined"
                            : joins       ? "Joining"
                            : !primary    ? "Initialized"
                            : one.donates ? "Donor/Desynced"
                                          : "Synced";
  // In an IST a joiner shows the last view that it has applied, which may be either (seen).
  const bool says_primary =
      primary || (joins && (one.position.seqno >= one.asked_at || one.asked_at % 2 == 0));
  const bool names_none = joins && setting_.queue.now() < one.names_uuid;
  std::string addresses;
  for (const NodeId& name : one.component->view) {
    addresses += (addresses.empty() ? "" : ",") + members_.at(name).place.address;
  }
  // It shows an older one; its own address alone could be taken for this.
  if (primary && !knows_view(one)) addresses.clear();
  return std::map<std::string, std::string>{
      {"wsrep_incoming_addresses", primary ? addresses : one.place.address},
      {"wsrep_local_state_comment", state},
      {"wsrep_cluster_status", says_primary ? "Primary" : "non-Primary"},
      {"wsrep_cluster_state_uuid", names_none ? "" : one.component->uuid},
      {"wsrep_cluster_size", std::to_string(primary ? one.component->view.size() : 1)},
      {"wsrep_last_committed", std::to_string(one.position.seqno)},
      {"wsrep_ready", primary ? "ON" : "OFF"},
      {"wsrep_cluster_weight",
       std::to_string(one.component->primary ? one.component->view.size() : 0)},
      {"wsrep_applier_thread_count", one.applies ? "2" : "0"},
      {"wsrep_sst_method", one.method}};
}

std::vector<std::string> GaleraModel::sentinel(const NodeId& node) const {
  const Component& component = *members_.at(node).component;
  // The newest row is the same wherever it was written by the same group.
  std::size_t branch = component.branch;
  while (branch != 0 && component.committed <= branches_[branch].from) {
    branch = branches_[branch].of;
  }
  const std::string committed = std::to_string(component.committed);
  return {committed, "1", component.uuid + "/" + std::to_string(branch), committed};
}

bool GaleraModel::spares(const NodeId& node) const {
  const auto found = members_.find(node);
  if (found == members_.end() || found->second.phase != Phase::Synced) return true;
  return std::ranges::any_of(members_, [&](const auto& other) {
    return other.first != node && other.second.phase == Phase::Synced &&
           other.second.component == found->second.component &&
           other.second.position.seqno >= found->second.position.seqno;
  });
}

bool GaleraModel::hears(const NodeId& node, const Component& component) const {
  return std::ranges::all_of(component.view,
                             [&](const NodeId& name) { return links_.hear(node, name); });
}

bool GaleraModel::agreed(const Component& component) const {
  return std::ranges::all_of(component.view, [&](const NodeId& name) {
    return members_.at(name).component == &component && hears(name, component);
  });
}

void GaleraModel::look_for_primary(const NodeId& node) {
  Member& one = member(node);
  for (const auto& component : components_) {
    if (!component->primary || component->view.contains(node)) continue;
    if (component->group != one.group) continue;
    // A group that misses a member agrees on that first; then it may take one in.
    const bool takes_in = agreed(*component) && hears(node, *component);
    if (takes_in && !component->view.empty()) return enter(node, *component);
  }
  if (reform(node)) return;
  const bool waits = data(node).view().has_value();
  if (!waits && setting_.queue.now() - one.since > kNoPrimary) {
    return exit(node, 1, "WSREP: failed to open gcomm backend connection: 110");
  }
  if (waits && setting_.queue.now() - one.since > kBuriesItsStart) bury_start(node);
  later(node, 200ms, 400ms, [this, node] { look_for_primary(node); });
}

/// Two lines for each try at each peer that is away (seen: 400 in 5 minutes).
void GaleraModel::bury_start(const NodeId& node) {
  Member& one = member(node);
  if (std::exchange(one.buried, one.life) == one.life) return;
  for (int line = 0; line < 400; ++line) {
    one.place.printed("WSREP: timeout");
  }
}

Position GaleraModel::lost_history(std::size_t members) {
  if (members > 1) return {.uuid = std::string(kZeroUuid), .seqno = 0};
  return {.uuid = new_uuid(), .seqno = 0};
}

std::size_t GaleraModel::branch_off(const NodeId& node, const Position& position) {
  branches_.push_back({.of = data(node).branch(), .from = position.seqno});
  return branches_.size() - 1;
}

void GaleraModel::hold_to_branch(const NodeId& node) {
  const Member& one = member(node);
  const std::int64_t last = one.position.seqno;
  if (one.position.uuid != one.component->uuid || last < 0) return;
  std::size_t own = data(node).branch();
  while (own != 0 && last <= branches_[own].from) own = branches_[own].of;
  std::int64_t common = one.component->committed;
  std::size_t its = one.component->branch;
  for (; its != own && its != 0; its = branches_[its].of) {
    common = std::min(common, branches_[its].from);
  }
  if (its == own && last <= common) return;
  misuses_.push_back(node.value + " joined with rows up to " + std::to_string(last) +
                     " that its group has otherwise");
  ++changes_;
}

bool GaleraModel::reform(const NodeId& node) {
  const auto view = data(node).view();
  if (!view) return false;
  // Who was in the last Primary view and is here, restored from disk or survivor of it: all of
  // them, or nobody begins again (scenarios/kill-two.txt).
  const std::set<NodeId> all = from_words(view->members);
  std::set<NodeId> here;
  std::set<NodeId> cut_off;  // from their donor: they wait for its rows, and agree to nothing
  for (auto& [name, other] : members_) {
    if (!all.contains(name) || !links_.hear(node, name)) continue;
    if (other.group != member(node).group || other.misled == other.life) continue;
    const bool joins = other.phase == Phase::Joining && other.opened && !other.component->primary;
    if (joins && other.component->saved == *view) cut_off.insert(name);
    const bool waits = other.phase == Phase::Connecting && data(name).view() == view;
    const bool survived = other.phase == Phase::NotPrimary && other.component->saved == *view;
    if (waits || survived) here.insert(name);
  }
  if (!cut_off.empty() && here.size() + cut_off.size() == all.size()) {
    for (const NodeId& name : here) member(name).misled = member(name).life;
  }
  if (here != all) return false;
  if (const NodeId* other = heard_beside(node, here)) {
    return member(*other).phase == Phase::NotPrimary && go_back_to(*other, here);
  }
  const NodeId* source = spokesman(here);
  const Position best = source != nullptr ? member(*source).position : lost_history(here.size());
  // Nobody knows where it stands: the history's identity is lost (galera.md 2.4).
  if (source == nullptr) {
    for (const NodeId& name : here) member(name).position = best;
  }
  auto& component = *components_.emplace_back(std::make_unique<Component>());
  component.primary = true;
  component.uuid = best.uuid;
  component.committed = best.seqno;
  component.branch = branch_off(source != nullptr ? *source : node, best);
  component.group = member(node).group;
  component.view = here;
  component.saved = *view;
  for (const NodeId& name : here) {
    Member& one = member(name);
    ++one.life;
    one.component = &component;
    one.donates = false;
    if (one.phase == Phase::Connecting) say(name, "WSREP: restore pc from disk successfully");
    move(name, Phase::Joining);
  }
  new_view(component);
  for (const NodeId& name : here) {
    if (member(name).position.seqno == best.seqno) {
      hold_to_branch(name);
      later(name, 50ms, 800ms, [this, name] { synced_now(name); });
    } else if (member(name).position.seqno > best.seqno) {
      reverse(name, component);
    } else {
      ask_for_state(name);
    }
  }
  return true;
}

/// Whose position a view that forms again goes on from: the highest of those who outlived it, and
/// only where none did the highest of all (seen: "Partial re-merge of primary found: 1 of 3").
const NodeId* GaleraModel::spokesman(const std::set<NodeId>& here) const {
  const auto rank = [this](const NodeId& name) {
    const Member& one = members_.at(name);
    return std::tuple(one.position.usable(), one.phase == Phase::NotPrimary, one.position.seqno);
  };
  const NodeId& best = *std::ranges::max_element(here, {}, rank);
  return members_.at(best).position.usable() ? &best : nullptr;
}

/// Who was not in their last view and is there, where none of them outlived it: one that outlived
/// an older view before one that begins.  Galera forms a view with exactly its members.
const NodeId* GaleraModel::heard_beside(const NodeId& node, const std::set<NodeId>& here) const {
  const bool restarted = std::ranges::all_of(
      here, [&](const NodeId& name) { return members_.at(name).phase == Phase::Connecting; });
  if (!restarted) return nullptr;
  const NodeId* heard = nullptr;
  for (const auto& [name, other] : members_) {
    if (here.contains(name) || other.group != members_.at(node).group) continue;
    if (!links_.hear(node, name)) continue;
    if (other.phase == Phase::NotPrimary) return &name;
    if (other.phase == Phase::Connecting) heard = &name;
  }
  return heard;
}

/// Its word counts for where the history stands.  Who stood further has its state disowned and
/// aborts (tests/e2e/walks/loss/43-reversal).
bool GaleraModel::go_back_to(const NodeId& old, const std::set<NodeId>& here) {
  Component& component = *member(old).component;
  component.primary = true;
  component.view = {old};
  component.committed = member(old).position.seqno;
  component.branch = branch_off(old, member(old).position);
  move(old, Phase::Synced);
  new_view(component);
  for (const NodeId& name : here) {
    if (member(name).position.seqno <= component.committed) continue;
    reverse(name, component);
  }
  return true;
}

/// It stands further than its group, and ends for it.
void GaleraModel::reverse(const NodeId& node, const Component& component) {
  data(node).save_state({.uuid = std::string(kZeroUuid)}, false);
  data(node).record_reversal(member(node).position.seqno, component.committed, /*notifies=*/true);
  exit(node, kAborts, "WSREP: Reversing history");
}

void GaleraModel::enter(const NodeId& node, Component& component) {
  Member& one = member(node);
  one.component = &component;
  component.view.insert(node);
  move(node, Phase::Joining);
  new_view(component);
  const Position& own = one.position;
  if (own.uuid == component.uuid && own.seqno > component.committed) {
    return reverse(node, component);
  }
  ask_for_state(node);
}

void GaleraModel::ask_for_state(const NodeId& node) {
  Member& one = member(node);
  one.asked_at = one.component->committed;
  if (one.position == Position{.uuid = one.component->uuid, .seqno = one.asked_at}) {
    hold_to_branch(node);
    return later(node, 50ms, 500ms, [this, node] { transferred(node); });
  }
  say(node, "WSREP: State transfer required:");
  if (!data(node).transfer_under_way()) data(node).ask_for_transfer();
  look_for_donor(node);
}

/// Again and again, until one is free; what is committed meanwhile it lacks, too.
void GaleraModel::look_for_donor(const NodeId& node) {
  Member& one = member(node);
  const Position& own = one.position;
  const bool of_this = own.uuid == one.component->uuid && own.seqno >= 0;
  one.asked_at = one.component->committed;
  for (auto& [name, donor] : members_) {
    const bool free =
        donor.phase == Phase::Synced && donor.component == one.component && !donor.donates;
    if (!free || name == node) continue;
    // Real ones reach back for hours: who stumbles over his own gets no whole copy by waiting.
    const std::int64_t kept =
        data(node).cache_is_damaged() ? 0 : one.component->committed - kCacheReaches;
    const std::int64_t cached = std::max(donor.cached, kept);
    return transfer(node, name, !of_this || own.seqno < cached);
  }
  later(node, 1s, 1s, [this, node] { look_for_donor(node); });
}

void GaleraModel::transfer(const NodeId& node, const NodeId& donor, bool whole) {
  if (!whole) {
    hold_to_branch(node);
    const std::int64_t first = member(node).position.seqno + 1;
    const std::int64_t last = member(node).asked_at;
    say(node, "WSREP: Receiving IST: " + std::to_string(last - first + 1) + " writesets, seqnos " +
                  std::to_string(first) + "-" + std::to_string(last));
    // Its own state is the beginning.
    data(node).save_state({.uuid = member(node).position.uuid}, false);
    data(node).mark_transfer(false);
    member(node).opened = true;
    if (setting_.strikes(Fault::DonorsCut)) {
      for (const auto& [name, other] : members_) {
        if (name != node) other.place.power_fails();
      }
    }
    const bool much = setting_.chance.percent(20);
    return later(node, 100ms, much ? 60s : 2s,
                 [this, node, donor, life = member(donor).life] { take_rows(node, donor, life); });
  }
  say(node, "WSREP: Running: 'wsrep_sst_mariabackup --role 'joiner'");
  member(donor).donates = true;
  const auto there = [this, node, donor, life = member(donor).life] {
    return member(donor).life == life && links_.hear(node, donor);
  };
  const Duration takes = setting_.chance.between(1s, 8s);
  setting_.queue.after(takes, [this, donor, life = member(donor).life] {
    if (member(donor).life == life) member(donor).donates = false;
  });
  // The stream begins a moment after the request.  One that begins and ends early is noticed at
  // once.
  later(node, 500ms, 1s, [=, this] {
    if (!there()) return wait_for_stream(node);
    data(node).empty_for_transfer();
    data(node).mark_transfer(true);
    member(node).position = {.uuid = std::string(kZeroUuid)};
    later(node, takes - 500ms, takes - 500ms, [=, this] {
      if (!there()) return exit(node, kAborts, "WSREP: Will never receive state. Need to abort.");
      data(node).set_surplus(data(donor).surplus());
      member(node).cached = member(donor).cached;
      received(node);
    });
  });
}

/// The donor is gone before it sent anything.  In a Primary the new view ends the joiner.  Else it
/// stays, also when its script has given up (sst-initial-timeout), and no group begins again with
/// it: "No re-merged primary component found" (scenarios/donor-cut.txt).  Somebody must end it.
void GaleraModel::wait_for_stream(const NodeId& node) {
  later(node, 6s, 7s, [this, node] {
    const Duration rest = member(node).component->primary ? Duration{0} : kNoStream;
    later(node, rest, rest, [this, node, rest] {
      // A script that ends in order takes its mark along.
      if (rest > 0s) data(node).mark_transfer(false);
      exit(node, kAborts, "WSREP: Will never receive state. Need to abort.");
    });
  });
}

/// Its donor may have ended meanwhile.  In a Primary the new view ends the joiner; else the rest
/// never comes, and it waits for that (seen).
void GaleraModel::take_rows(const NodeId& node, const NodeId& donor, std::uint64_t life) {
  if (member(donor).life != life) {
    return later(node, 6s, 7s, [this, node] {
      // Whoever waits for it dials it, a warning each.
      if (!member(node).component->primary) {
        return later(node, 1s, 90s, [this, node] { bury_start(node); });
      }
      exit(node, kAborts, "WSREP: Donor is no longer in the group. Need to abort.");
    });
  }
  if (!links_.hear(node, donor)) {
    return later(node, 200ms, 400ms, [=, this] { take_rows(node, donor, life); });
  }
  const bool may_drop = synced(donor) && member(donor).component == member(node).component;
  if (may_drop && setting_.strikes(Fault::SentMore)) return end_for_what_was_sent(node);
  received(node);
}

/// Those who serve were cut off for a moment (galera.md 2.9).  It is killed in its IST, or ends
/// after it.
void GaleraModel::end_for_what_was_sent(const NodeId& node) {
  const Member& one = member(node);
  const Position last{.uuid = one.component->uuid, .seqno = one.asked_at};
  say(node, "WSREP: Reversing history");
  DataFolder folder = data(node);
  folder.record_reversal(one.component->committed + 1, one.component->committed,
                         /*notifies=*/false);
  folder.leave_open();
  folder.forget_view();
  if (setting_.chance.percent(50)) return exit(node, kAborts, "");
  folder.adopt(last, one.component->branch);
  folder.cut_schema_change();
  exit(node, kAborts, "WSREP: IST received: " + to_string(last));
}

/// A whole copy ends with an IST of its own.  That it has joined it can only tell a Primary.
void GaleraModel::received(const NodeId& node) {
  const Member& one = member(node);
  const std::string last = std::to_string(one.asked_at);
  say(node, "WSREP: IST received: " + one.component->uuid + ":" + last);
  if (one.component->primary) say(node, "WSREP: Shifting JOINER -> JOINED (TO: " + last + ")");
  transferred(node);
}

/// Joined: it has received what was committed since it asked, and applies it now.
void GaleraModel::transferred(const NodeId& node) {
  Member& one = member(node);
  if (!one.opened && setting_.strikes(Fault::UuidComesLate)) {
    one.names_uuid = setting_.queue.now() + 1s;
  }
  one.opened = true;
  DataFolder folder = data(node);
  if (folder.cache_is_damaged()) return disconnect(node);
  one.position = {.uuid = one.component->uuid, .seqno = one.asked_at};
  folder.adopt(one.position, one.component->branch);
  folder.save_state({.uuid = one.position.uuid}, false);
  folder.mark_transfer(false);
  if (setting_.strikes(Fault::AppliersEnd)) {
    folder.damage_cache();
    if (setting_.chance.percent(50)) return disconnect(node);
    one.applies = false;
    return say(node, "WSREP: Applier thread exiting ret: 6 thd: 1");
  }
  const bool much = setting_.chance.percent(10);
  later(node, 20ms, much ? 30s : 300ms, [this, node] { synced_now(node); });
}

/// It cannot read a write set: it leaves in order, and looks for nobody any more (galera.md 2.8).
void GaleraModel::disconnect(const NodeId& node) {
  Member& one = member(node);
  const Component alone{.uuid = one.component->uuid, .view = {node}};
  leave(node, true);
  one.component = components_.emplace_back(std::make_unique<Component>(alone)).get();
  one.disconnected = true;
  data(node).record_state(ServerState::Disconnected);
  data(node).forget_view();
  say(node, "WSREP: Writeset deserialization failed: Writeset checksum failed");
  say(node, "WSREP: Received NON-PRIMARY.");
}

void GaleraModel::synced_now(const NodeId& node) {
  Member& one = member(node);
  if (!one.component->primary) {
    apply(node, one.component->committed);
    return find_itself_alone(node);
  }
  move(node, Phase::Synced);
  DataFolder folder = data(node);
  folder.save_state({.uuid = one.component->uuid}, one.component->view.size() == 1);
  // The view's own position is in the storage, rows or not.
  one.position = {.uuid = one.component->uuid, .seqno = one.component->committed};
  folder.adopt(one.position, one.component->branch);
  say(node, "WSREP: Synchronized with group, ready for connections");
}

void GaleraModel::leave(const NodeId& node, bool in_order) {
  Member& one = member(node);
  Component* component = std::exchange(one.component, nullptr);
  one.donates = false;
  if (component == nullptr) return;
  ++changes_;
  if (in_order) {
    component->view.erase(node);
    // Those who stay agree on a view together: where one of them is dead, once that is noticed.
    if (component->primary && !component->view.empty() && agreed(*component)) {
      new_view(*component);
    }
    return;
  }
  // evs.suspect_timeout; those who crash together are noticed together.
  setting_.queue.after(6s, [this, component] { notice_losses(*component); });
}

void GaleraModel::give_up_rows(bool begins) {
  // Each `down` ends so, also one that never gave them up.
  if (begins || given_up_) told_.clear();
  given_up_ = begins;
  ++changes_;
}

void GaleraModel::settle_for(std::int64_t seqno) {
  for (auto& [uuid, told] : told_) told = std::min(told, seqno);
  ++changes_;
}

void GaleraModel::links_changed() {
  setting_.queue.after(6s, [this] {
    // Parts are components of their own from then on.
    for (std::size_t i = 0; i < components_.size(); ++i) notice_losses(*components_[i]);
  });
}

void GaleraModel::notice_losses(Component& component) {
  if (!component.primary || component.view.empty()) return;
  if (agreed(component)) {
    // Somebody left in order while a loss was about to be noticed.
    if (component.saved.members != in_words(component.view)) new_view(component);
    return;
  }
  std::set<NodeId> there;
  std::set<NodeId> apart;  // from the first of them
  for (const auto& [name, one] : members_) {
    if (one.component != &component) continue;
    (there.empty() || links_.hear(*there.begin(), name) ? there : apart).insert(name);
  }
  const std::size_t before = component.view.size();
  if (apart.size() > there.size()) std::swap(there, apart);
  if (!apart.empty()) split_off(component, apart);
  component.view = there;
  if (there.size() * 2 > before) {
    new_view(component);
  } else {
    lose_quorum(component);
  }
}

/// A part without a majority: its last Primary view is the one it was in.
void GaleraModel::split_off(Component& component, const std::set<NodeId>& part) {
  auto& own = *components_.emplace_back(std::make_unique<Component>(component));
  own.view = part;
  for (const NodeId& name : part) member(name).component = &own;
  lose_quorum(own);
}

/// Not Primary: into the Primary once it is heard, or together with all who were left.
void GaleraModel::seek(const NodeId& node) {
  if (member(node).phase != Phase::NotPrimary) return;
  for (const auto& component : components_) {
    if (!component->primary || component->view.empty() || !agreed(*component)) continue;
    if (hears(node, *component)) return enter(node, *component);
  }
  if (reform(node)) return;
  later(node, 200ms, 400ms, [this, node] { seek(node); });
}

void GaleraModel::new_view(Component& component) {
  std::uint64_t& number = component.saved.number;
  for (const NodeId& name : component.view) {
    if (const auto last = data(name).view()) number = std::max(number, last->number);
  }
  ++number;
  component.saved.members = in_words(component.view);
  component.before_view = component.received = component.committed;
  for (const NodeId& name : component.view) {
    const Member& one = member(name);
    if (one.component != &component) continue;
    say(name, "component  = PRIMARY,");
    data(name).save_view(component.saved);
    if (one.phase != Phase::Synced || knows_view(one)) {
      one.place.notified();
    } else if (!one.lags) {
      later(name, 1ms, 900ms, [this, name, before = component.before_view] {
        const Member& late = member(name);
        if (late.phase != Phase::Synced) return;
        if (late.position.seqno < before) apply(name, before);
        late.place.notified();
      });
    }
  }
  ++changes_;
}

void GaleraModel::find_itself_alone(const NodeId& node) {
  move(node, Phase::NotPrimary);
  member(node).place.notified();
  later(node, 200ms, 400ms, [this, node] { seek(node); });
}

void GaleraModel::lose_quorum(Component& component) {
  component.primary = false;
  ++changes_;
  for (const auto& [name, one] : members_) {
    if (one.component != &component) continue;
    const std::int64_t has = one.phase == Phase::Joining ? one.asked_at : one.position.seqno;
    component.received = std::max(component.received, has);
  }
  component.committed = std::min(component.committed, component.received);
  for (auto& [name, one] : members_) {
    if (one.component != &component) continue;
    say(name, "WSREP: Received NON-PRIMARY.");
    if (one.phase == Phase::Synced) {
      apply(name, component.committed);
      find_itself_alone(name);
    } else if (!one.opened && !data(name).transfer_under_way()) {
      exit(name, kAborts, "WSREP: the Primary was lost during a state transfer");
    }
  }
}

void GaleraModel::apply(const NodeId& node, std::int64_t seqno) {
  Member& one = member(node);
  if (one.position.seqno == seqno) return;
  one.position.seqno = seqno;
  data(node).commit(one.position, one.component->branch);
}

void GaleraModel::commit(const NodeId& through, std::int64_t rows) {
  Component& component = *member(through).component;
  component.committed += rows;
  component.received = component.committed;
  for (const auto& [name, one] : members_) {
    if (one.component != &component || one.phase != Phase::Synced || one.lags) continue;
    apply(name, component.committed);
  }
  told_[component.uuid] = std::max(told_[component.uuid], component.committed);
  ++changes_;
}

void GaleraModel::write_rows() {
  if (clients_rest_) return;
  for (const auto& component : components_) {
    // Nobody is told of a commit while somebody of the view is dead and that is not noticed.
    if (!component->primary || !agreed(*component)) continue;
    std::vector<NodeId> writers;
    for (const auto& [name, one] : members_) {
      if (one.component == component.get() && one.phase == Phase::Synced) writers.push_back(name);
    }
    if (writers.empty()) continue;
    component->received = component->committed;
    component->committed += 1 + static_cast<std::int64_t>(setting_.chance.below(4));
    const std::size_t first = setting_.chance.below(writers.size());
    for (std::size_t i = 0; i < writers.size(); ++i) {
      // Who took the rows has them; the others have received, and apply them now or later.
      if (i == first || setting_.chance.percent(70)) apply(writers[i], component->committed);
    }
    if (!given_up_) told_[component->uuid] = std::max(told_[component->uuid], component->committed);
    ++changes_;
  }
  setting_.queue.after(1s, [this] { write_rows(); });
}

}  // namespace skep::sim
