#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "agent/core/core_state.h"
#include "agent/health/limits.h"
#include "common/log.h"
#include "common/time.h"
#include "protocol/codec.h"
#include "protocol/state_file.h"

namespace skep::agent {
namespace {

/// A second sample right after Hello: the router may have dropped the first.
constexpr Duration kHeartbeatAgain{500};
/// Samples while a member is on its way: each tells the gate for the next joiner.
constexpr Duration kHealthWhileJoining{200};
/// The highest position is written so often at most: one fsync.
constexpr Duration kPositionStored{10'000};

}  // namespace

bool Glance::is_like(const Glance& other) const {
  const auto turn = [](const Glance& one) {
    const protocol::GaleraSample& its = one.member;
    return std::tie(its.container_running, its.answered, its.ready, its.size, its.state,
                    its.cluster_status, its.state_uuid, its.fault, its.phase, one.engine_fault,
                    one.drifts, one.good_twice);
  };
  return turn(*this) == turn(other);
}

void Core::State::settle(Now now) {
  if (spec) {
    const bool engine_hangs = silence.hangs(now.tick);
    climb.leave(permit.until(), monitor.serving(now.tick, engine_hangs), now.tick);
    climb.engine_hangs(engine_hangs, now.tick);
    settle_pull(now.tick);
    if (!taking) settle_climb(now);
    settle_made(now.tick);
    turned = turned || climb.has_news();
    if (turned) monitor.set_stage(climb.stage());
    for (auto& [id, effect] : monitor.start_probes(now.tick))
      carry_out(std::move(effect), ForProbe{id});
    if (monitor.take_started()) {
      acts.emplace_back(FollowLog{monitor.container()});
      climb.look_at(protocol::reconciler::kGalera, now.tick);
    }
    settle_position(now);
  }
  settle_reports(now.tick);
  if (connected) settle_health(now);
  if (!turned) return;
  std::string words = broken ? broken->message : climb.words();
  if (words == ready_words) return;
  ready_words = std::move(words);
  acts.emplace_back(Ready{ready_words});
}

/// A room begins nothing for the old goal once a new one is on its way to the
/// disk: a seed of an old epoch could begin after the promise of a new one.
void Core::State::settle_climb(Now now) {
  auto effects = climb.next(now.tick);
  if (effects.empty()) return;
  const auto* call = std::get_if<CallDocker>(&effects.front());
  const bool starts = call != nullptr && call->method == "POST" && call->path.ends_with("/start");
  const auto* removed = std::get_if<RemoveFile>(&effects.front());
  const bool renews = removed != nullptr && removed->path == kMadePath;
  const bool pulls = call != nullptr && call->silence > Duration(0);
  carry_out(std::move(effects), ForRoom{.starts = starts, .renews = renews, .pulls = pulls});
}

void Core::State::settle_pull(Tick now) {
  for (auto& [id, one] : under_way) {
    auto* room = std::get_if<ForRoom>(&one.purpose);
    if (room == nullptr || !room->pulls || !climb.drops_pull(now)) continue;
    room->pulls = false;
    acts.emplace_back(EndEarly{id});
  }
}

void Core::State::forget_made() {
  carry_out(RemoveFile{.path = std::string(kMadePath)}, ForStore{Store::Made});
}

/// Once all stands it was made from this goal, which is kept for when there is another.  Where that
/// cannot be written the next life does it.
void Core::State::settle_made(Tick now) {
  if (forget_due && now >= *forget_due) {
    forget_due.reset();
    if (!made) forget_made();
  }
  const bool known = made && made->swarm.cluster == spec->swarm.cluster;
  if (known || taking || !climb.is_whole(now)) return;
  made = spec;
  carry_out(
      ReplaceFile{.path = std::string(kMadePath), .text = protocol::encode(*spec), .mode = 0600},
      ForStore{Store::Made});
}

void Core::State::settle_position(Now now) {
  if (monitor.position() <= kept.highest_seqno) return;
  if (taking || position_under_way || now.tick < position_due) return;
  kept.highest_seqno = monitor.position();
  climb.keep(kept);
  position_due = now.tick + kPositionStored;
  position_under_way = true;
  carry_out(
      ReplaceFile{.path = settings.kept_path, .text = protocol::encode_state(kept), .mode = 0600},
      ForStore{Store::Position});
}

void Core::State::settle_health(Now now) {
  const bool again = again_wanted && now.tick >= health_again;
  if (!turned && now.tick < health_due && !again) return;
  Glance glance{.member = monitor.member(now.tick),
                .engine_fault = monitor.engine_fault(),
                .drifts = climb.drift().size(),
                .good_twice = monitor.good_samples() > 1};
  if (now.tick < health_due && !again && told && glance.is_like(*told)) return;
  told = std::move(glance);
  protocol::Health health = monitor.sample(now.tick);
  health.drift = climb.drift();
  if (again) {
    again_wanted = false;
    if (hellos < kHellosMost) say_hello(now.tick);
  }
  health_due = now.tick + (monitor.joining() ? kHealthWhileJoining : kHeartbeat);
  health.boot_id = hello.boot_id;
  // An agent that starts again in the same boot goes on above what the former one said.
  const auto since_boot = static_cast<std::uint64_t>(now.tick.time_since_epoch().count());
  health.sequence = health_sequence = std::max(health_sequence + 1, since_boot);
  health.goal = goal;
  health.stage = climb.stage();
  health.clock_offset = climb.clock_offset();
  send(std::move(health));
}

void Core::State::settle_reports(Tick now) {
  for (auto& report : climb.take_reports()) {
    if (connected) {
      send(std::move(report));
    } else {
      queue.put(std::move(report), now);
    }
  }
}

void Core::State::say_all_rooms(Tick now) {
  auto reports = climb.all_reports(now);
  acts.reserve(acts.size() + reports.size() + 2);  // a sample and an effect mostly follow
  for (auto& report : reports) send(std::move(report));
}

void Core::State::say_hello(Tick now) {
  hello.kept = kept;
  send(hello);
  health_again = now + (++hellos == 1 ? kHeartbeatAgain : kHeartbeat);
  again_wanted = true;
}

Context Core::State::context() const {
  return {.spec = *spec, .host = hello.facts, .kept = kept, .made = made, .assigned = assigned};
}

void Core::State::carry_out(Effect effect, Purpose purpose) {
  std::vector<Effect> alone;
  alone.push_back(std::move(effect));
  carry_out(std::move(alone), std::move(purpose));
}

void Core::State::carry_out(std::vector<Effect> effects, Purpose purpose) {
  const EffectId id = ++last_effect;
  const Effect& effect = effects.front();
  const auto* unit = std::get_if<ChangeUnit>(&effect);
  if (unit != nullptr && unit->unit == "docker.service") silence.begins();
  std::vector<bool> asks_for_all;
  for (const Effect& each : effects) {
    const auto* call = std::get_if<CallDocker>(&each);
    if (call != nullptr) asks_for_all.push_back(call->path == "/info");
  }
  under_way.emplace(id, UnderWay{std::move(purpose), std::move(asks_for_all)});
  const bool slow =
      std::ranges::any_of(effects, [](const Effect& each) { return lane_of(each) == Lane::Long; });
  const Lane lane = slow ? Lane::Long : lane_of(effects.front());
  acts.emplace_back(CarryOut{.id = id, .effects = std::move(effects), .lane = lane});
}

void Core::State::refuse(std::uint64_t sequence, Reason reason, const std::string& words) {
  log::warn("message_refused",
            {{"sequence", sequence}, {"reason", to_string(reason)}, {"words", words}});
  if (connected) send(protocol::Refusal{.sequence = sequence, .words = words, .reason = reason});
}

}  // namespace skep::agent
