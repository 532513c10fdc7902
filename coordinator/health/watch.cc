#include "coordinator/health/watch.h"

#include <algorithm>

#include "coordinator/health/host.h"
#include "coordinator/health/member.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// It joined in this round, or a recovery is to bring it back, and nobody takes it off.
bool is_member(const Record& record, const NodeState& node) {
  const std::uint64_t round = round_of(record);
  return record.get(fact::kMember.of(node.name)) == round ||
         record.get(fact::kMemberBeforeRecovery.of(node.name)) == round;
}

/// Or it is off, or was never on: nothing is expected of it.
bool taken_off(const Situation& situation) {
  return down_begun(situation.record) || down_done(situation.record) || takes_down(situation);
}

Expected expected_of(const Situation& situation) {
  Expected expected{.state_uuid = situation.record.get(fact::kStateUuid)};
  const bool seeded =
      opened(situation.record, fact::kBootstrapGate) || recovery(situation.record) != nullptr;
  if (taken_off(situation) || !seeded) return expected;
  for (const NodeState& node : situation.fleet.nodes) {
    if (is_member(situation.record, node)) ++expected.members;
    if (paused(situation.record, node.name)) expected.paused.insert(node.name);
  }
  return expected;
}

/// Of whom nothing was heard since its agent spoke last nothing is known, least of all that it is
/// well: what it told before may be of a former boot.
void look_at_hearing(const NodeState& node, Conditions& found) {
  if (node.phase == Phase::Lost || node.phase == Phase::Refused) return;
  if (node.phase != Phase::Speaking) {
    found.note(Reason::NoHealthSample, "its agent has not spoken yet: " + node.phase_words);
  } else if (node.samples == 0) {
    found.note(Reason::NoHealthSample, "its member was not looked at since its agent spoke");
  }
}

/// A command ends with these words; the service goes on, and has to say why it recovers nothing.
void look_at_outage(const Situation& situation, Conditions& found) {
  if (situation.request.aim != Aim::Watch) return;
  if (auto why = outage(situation)) found.alarm(why->reason, std::move(why->message));
}

Severity severity_of(const Condition& condition, Duration lasts) {
  if (condition.critical && lasts >= *condition.critical) return Severity::Critical;
  if (condition.warns && lasts >= *condition.warns) return Severity::Warning;
  return Severity::Info;
}

}  // namespace

void Watch::take(const NodeState& node, const Record& record, Now now) {
  if (!node.health) return;
  const Tick at = now.tick - node.health->age;
  trends_[node.name].take(*node.health, at);
  agreement_.take(node, at, record.get(fact::kHighestSeqno), record.get(fact::kStateUuid));
  quorum_.take(node, at);
}

void Watch::recall(const Record& record, Tick now) {
  for (const Reason reason : kLatchedReasons) {
    const std::string& words = record.get(fact::kLatchedCondition.of(to_string(reason)));
    if (words.empty()) continue;
    held_.try_emplace({NodeId{}, reason, ""},
                      Held{.condition = {.reason = reason, .words = words, .stays = true},
                           .since = now,
                           .critical = true});
  }
}

std::vector<Condition> Watch::look(const Situation& situation) {
  const Expected expected = expected_of(situation);
  const Membership members = membership(situation.fleet, expected.state_uuid);
  const Tick now = situation.now.tick;
  Conditions found;
  const bool off = taken_off(situation);
  for (const NodeState& node : situation.fleet.nodes) {
    found.about(node.name);
    const Trend& trend = trends_[node.name];
    if (off) continue;
    check_set_aside_data(node, found);
    if (paused(situation.record, node.name)) {
      found.note(Reason::NodePaused, "paused " + paused_words(situation.record, node.name));
      continue;
    }
    look_at_ground(node, trend, situation.record, situation.now, found);
    if (expected.members == 0 || !is_member(situation.record, node)) continue;
    look_at_hearing(node, found);
    if (node.phase == Phase::Speaking) look_at_member(node, trend, members, expected, found);
  }
  found.about({});
  if (!off) {
    if (expected.members > 0) agreement_.look(situation.fleet, expected, found);
    quorum_.look(situation.fleet, situation.record, expected, now, found);
    look_at_outage(situation, found);
  }

  recall(situation.record, now);
  std::vector<Condition> grave;
  std::map<Key, Held> held;
  for (Condition& one : found.take()) {
    // A node that was taken out of skep.yaml is not heard, and may lead.
    const bool no_leader =
        one.reason == Reason::ConsulNoLeader || one.reason == Reason::SwarmNoLeader;
    if (no_leader && !not_in_the_yaml(situation).empty()) continue;
    const Key key{one.node, one.reason, one.subject};
    const auto before = held_.find(key);
    const bool was = before != held_.end() && before->second.critical;
    if (was && before->second.condition.stays) continue;
    Held now_held{.condition = std::move(one),
                  .since = before == held_.end() ? now : before->second.since};
    const Severity severity = severity_of(now_held.condition, now - now_held.since);
    now_held.critical = severity == Severity::Critical;
    if (now_held.critical && (!was || now_held.condition.stays)) {
      grave.push_back(now_held.condition);
    }
    held.insert_or_assign(key, std::move(now_held));
  }
  for (auto& [key, before] : held_) {
    if (before.condition.stays && before.critical) held.try_emplace(key, std::move(before));
  }
  held_ = std::move(held);
  return grave;
}

std::vector<Remark> Watch::remarks(const NodeId& about, Tick now) const {
  std::vector<Remark> all;
  for (auto at = held_.lower_bound({about, Reason::None, ""});
       at != held_.end() && at->second.condition.node == about; ++at) {
    const Duration lasts = now - at->second.since;
    const Condition& condition = at->second.condition;
    const bool stays = condition.stays && at->second.critical;
    all.push_back({.node = condition.node,
                   .severity = stays ? Severity::Critical : severity_of(condition, lasts),
                   .reason = condition.reason,
                   .subject = condition.subject,
                   .words = condition.words,
                   .lasts = lasts});
  }
  // Among conditions of equal severity and age, damage to the data becomes the headline.
  std::ranges::stable_partition(all, [](const Remark& remark) {
    return std::ranges::find(kLatchedReasons, remark.reason) != kLatchedReasons.end();
  });
  return all;
}

Verdict Watch::of(const NodeState& node, Tick now) const {
  Duration age{0};
  if (node.health && node.heard) age = node.health->age + (now - *node.heard);
  return verdict_of(remarks(node.name, now), "well", age);
}

Verdict Watch::of_cluster(const Fleet& fleet, Tick now) const {
  Duration age{0};
  std::vector<Remark> all = remarks({}, now);
  for (const NodeState& node : fleet.nodes) {
    const Verdict one = of(node, now);
    // A silent node's figures are not called current; that it is silent is.
    if (node.phase == Phase::Speaking) age = std::max(age, one.age);
    for (const Remark& remark : one.remarks) {
      if (remark.severity >= Severity::Warning) all.push_back(remark);
    }
  }
  return verdict_of(std::move(all), "well", age);
}

}  // namespace skep::coordinator
