#include <algorithm>
#include <utility>

#include "agent/core/core_state.h"
#include "agent/core/fencing.h"
#include "agent/health/limits.h"
#include "common/log.h"
#include "protocol/codec.h"
#include "protocol/state_file.h"

namespace skep::agent {

using protocol::Assign;

void Core::State::take(const Heard& heard, const Assign& assign, Now now) {
  if (broken) return refuse(heard.sequence, Reason::AgentStateUnreadable, broken->message);
  auto next = obey(kept, settings.node, assign);
  if (!next) return refuse(heard.sequence, next.error().reason, next.error().message);
  // Another ledger's word does not say that ours has heard this node.
  hellos = kHellosMost;
  // Leave ends at once, whether the goal can be stored or not.
  if (!assign.permit) permit.heard(std::nullopt, now.tick);
  const bool known = spec && *spec == assign.spec && *next == kept;
  taking = Taking{.assign = assign, .sequence = heard.sequence, .kept = *std::move(next)};
  if (known) return taken(now);
  // Kept first: after a crash between the two the promise stands, and the old goal seeds nothing.
  carry_out(
      ReplaceFile{
          .path = settings.kept_path, .text = protocol::encode_state(taking->kept), .mode = 0600},
      ForStore{Store::Kept});
}

void Core::State::stored(Store what, const Answer& answer, Now now) {
  if (what == Store::Made) {
    // Left there, the next life would go back to it.
    if (!answer && !made) forget_due = now.tick + kHeartbeat;
    return;
  }
  if (what == Store::Position) {
    position_under_way = false;
    return;
  }
  if (!answer) {
    refuse(taking->sequence, Reason::SpecNotStored,
           "the goal could not be stored: " + answer.error().message);
    taking.reset();
  } else if (what == Store::Kept) {
    // The promise lies on the disk from here on, whatever becomes of the goal.
    // A position that was seen meanwhile counts, unless the goal begins another history, or this
    // one anew from further back.
    if (taking->kept.state_uuid == kept.state_uuid && taking->kept.lowered_in == kept.lowered_in) {
      taking->kept.highest_seqno = std::max(taking->kept.highest_seqno, kept.highest_seqno);
    }
    kept = taking->kept;
    climb.keep(kept);
    carry_out(ReplaceFile{.path = settings.goal_path,
                          .text = protocol::encode(taking->assign.spec),
                          .mode = 0600},
              ForStore{Store::Goal});
    return;
  } else {
    taken(now);
  }
  if (!next_taken) return;
  const Heard heard = *std::exchange(next_taken, std::nullopt);
  take(heard, std::get<Assign>(heard.message), now);
}

void Core::State::taken(Now now) {
  Assign assign = std::move(taking->assign);
  taking.reset();
  const bool first = !std::exchange(assigned, true);
  goal = assign.goal;
  climb.name(goal);
  permit.heard(assign.permit, now.tick);
  std::optional<std::set<std::string>> rooms;
  if (spec) rooms = touched(*spec, assign.spec);
  // A first word from the coordinator is what a seed waits for.
  if (first && rooms)
    rooms->insert({protocol::reconciler::kPosition, protocol::reconciler::kGalera});
  const bool anew = first || !spec || !rooms || !rooms->empty() || *spec != assign.spec;
  spec = std::move(assign.spec);
  // What waits for its turn looks whether that is so still.
  const bool waits = made && as_made(*spec, *made) != *spec;
  if (rooms && waits) rooms->insert(protocol::reconciler::kSettings);
  if (anew) aim(rooms, now);
  // What comes to nothing as it was made has no turn to wait for: a person may have mended it by
  // what is wanted now, and the last room is never come to.
  if (assign.look_now && waits && climb.comes_to_nothing()) {
    forget_made();
    renew(now);
  }
  if (assign.look_now) climb.look_at_all(now.tick);
  if (anew) {
    log::info("goal_taken", {{"goal", kept.goal}, {"until", protocol::to_string(spec->until)}});
  }
  if (!connected) return;
  settle_reports(now.tick);
  say_all_rooms(now.tick);
}

void Core::State::aim(const std::optional<std::set<std::string>>& touched, Now now) {
  Context aimed = context();
  climb.aim(aimed, touched, now.tick);
  monitor.set_context(std::move(aimed));
}

/// What runs here is the present goal's from now on: there is leave, or nothing left to keep.
void Core::State::renew(Now now) {
  auto rooms = touched(context().standing(), *spec);
  if (rooms) rooms->insert({protocol::reconciler::kImages, protocol::reconciler::kSettings});
  made.reset();
  aim(rooms, now);
}

}  // namespace skep::agent
