#include "tests/sim/agent_process.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "agent/core/report_queue.h"
#include "agent/effects/limits.h"
#include "agent/reconcile/reconcile_loop.h"
#include "agent/reconcile/registry.h"
#include "agent/reconcile/runner.h"
#include "protocol/codec.h"
#include "tests/sim/describe_effect.h"

namespace skep::sim {
namespace {

constexpr const char* kGoalFile = "/var/lib/skep/spec";

using namespace std::chrono_literals;
using namespace agent;

/// Docker and systemd go on with what they were asked, whoever asked it; tools die with the agent.
bool outlives_the_agent(const Effect& effect) {
  return std::holds_alternative<CallDocker>(effect) || std::holds_alternative<ChangeUnit>(effect);
}

/// A tool that only tells what is there.
bool looks(const RunTool& tool) {
  static constexpr std::string_view kLooks[]{
      "busctl",   "chronyc", "df",        "docker",      "du",         "dpkg-query", "find",
      "findmnt",  "getent",  "lsblk",     "lvs",         "mountpoint", "pidof",      "pvs",
      "readlink", "ss",      "systemctl", "timedatectl", "uname",      "vgs"};
  const std::string& first = tool.argv.size() > 1 ? tool.argv[1] : tool.argv[0];
  static constexpr std::string_view kLookingWords[]{"--dump", "--query", "--simulate", "--test",
                                                    "list"};
  return std::ranges::count(kLooks, tool.argv[0]) + std::ranges::count(kLookingWords, first) > 0;
}

bool changes_something(const Effect& effect) {
  if (const auto* tool = std::get_if<RunTool>(&effect)) return !looks(*tool);
  if (const auto* call = std::get_if<CallDocker>(&effect)) return call->method != "GET";
  return std::holds_alternative<ReplaceFile>(effect) ||
         std::holds_alternative<RemoveFile>(effect) || std::holds_alternative<MakeFolder>(effect) ||
         std::holds_alternative<ChangeUnit>(effect) || std::holds_alternative<MakeKey>(effect);
}

/// What a node that is paused has to be spared.
bool touches(const Effect& effect) {
  const auto* written = std::get_if<ReplaceFile>(&effect);
  const auto* removed = std::get_if<RemoveFile>(&effect);
  const std::string path = written ? written->path : removed ? removed->path : "";
  const bool own = path.starts_with("/var/lib/skep/");
  // The managers' list of nodes is the swarm's.
  const auto* call = std::get_if<CallDocker>(&effect);
  const bool of_swarm = call != nullptr && call->path.starts_with("/nodes/");
  return !own && !of_swarm && changes_something(effect);
}

/// As what it asks says it, where it says anything.
Answer failure_of(const Effect& effect) {
  if (std::holds_alternative<RunTool>(effect)) {
    return ToolEnded{.status = 1, .err = "input/output error\n"};
  }
  const auto* call = std::get_if<CallDocker>(&effect);
  if (call == nullptr) return Error{Code::Unavailable, "input/output error"};
  // A stream has begun well by then.
  if (call->silence > 0s) {
    return HttpEnded{200, R"({"errorDetail":{"message":"unexpected EOF"}})"};
  }
  return HttpEnded{500, R"({"message":"input/output error"})"};
}

/// Where an effect shows itself to others on its host.
void look_for_secrets(Witness& seen, const NodeId& node, const Effect& effect) {
  constexpr std::uint32_t kOfOthers = 07;
  if (const auto* tool = std::get_if<RunTool>(&effect)) {
    for (const std::string& word : tool->argv) seen.looked_for_secrets(node, "an argument", word);
    for (const auto& [name, value] : tool->environment) {
      seen.looked_for_secrets(node, "the environment", value);
    }
  } else if (const auto* call = std::get_if<CallDocker>(&effect)) {
    seen.looked_for_secrets(node, "a call's path", call->path);
    const bool is_made = call->path.starts_with("/containers/create");
    if (is_made) seen.looked_for_secrets(node, "a container's specification", call->body);
  } else if (const auto* file = std::get_if<ReplaceFile>(&effect);
             file != nullptr && (file->mode & kOfOthers) != 0) {
    seen.looked_for_secrets(node, file->path, file->text);
  }
}

}  // namespace

AgentLife::AgentLife(Setting& setting, Network& network, Machine& machine,
                     std::function<void()> power_fails)
    : setting_(setting),
      network_(network),
      machine_(machine),
      power_fails_(std::move(power_fails)) {}

void AgentLife::start() {
  if (alive() || !machine_.on() || !machine_.installed()) return;
  ++life_;
  lane_free_ = {};
  alarm_.reset();
  assigned_.reset();
  rests_ = counted_as_running_ = false;
  build_ = machine_.agent_version();
  const NodeId& node = machine_.node();
  core_ = std::make_unique<Core>(Settings{.node = node, .version = build_, .catalogue = catalogue},
                                 setting_.chance);
  if (setting_.trace.on()) setting_.trace.say(node.value, "agent starts");
  feed(Started{.boot_id = machine_.boot_id(),
               .facts = machine_.facts(),
               .kept = machine_.file("/var/lib/skep/state.json"),
               .goal = machine_.file(kGoalFile),
               .made = machine_.file(std::string(kMadePath)),
               .certificate_request = machine_.certificate_request()});
  if (!alive()) return;
  const auto life = life_;
  network_.dial(
      node, machine_.agent_key(),
      {.build = build_,
       .connected =
           [this, life] {
             if (life == life_) feed(Connected{});
           },
       .disconnected =
           [this, life] {
             if (life == life_) feed(Disconnected{});
           },
       .heard =
           [this, life](const NodeId&, std::uint64_t sequence, protocol::Message&& message) {
             if (life != life_) return;
             if (const auto* assign = std::get_if<protocol::Assign>(&message)) heard(*assign);
             feed(Heard{sequence, std::move(message)});
           }});
}

void AgentLife::installed() {
  if (alive() && build_ != machine_.agent_version()) end();
  start();
}

void AgentLife::end() {
  ++life_;
  core_.reset();
  machine_.follow_no_log();
  network_.hang_up(machine_.node());
}

void AgentLife::kill() {
  if (!alive()) return;
  if (setting_.trace.on()) setting_.trace.say(machine_.node().value, "agent killed");
  end();
  setting_.queue.after(setting_.chance.between(100ms, 3s), [this] { start(); });
}

void AgentLife::power_off() {
  if (alive()) end();
}

void AgentLife::heard(const protocol::Assign& assign) {
  const bool newer = !assigned_ || assign.goal >= assigned_->goal;
  if (!newer) return;
  assigned_ = assign;
  if (assign.permit) permit_until_ = setting_.queue.now() + assign.permit->lifetime;
}

void AgentLife::hear_stranger(const protocol::Assign& assign) {
  // Who keeps nothing yet, say on a full disk, knows nobody: to him the first is the right one.
  if (!alive() || kept() == nullptr || kept()->cluster.empty()) return;
  ++strangers_heard_;
  feed(Heard{0, assign});
}

void AgentLife::witness(const protocol::Message& message) {
  if (const auto* health = std::get_if<protocol::Health>(&message)) return witness(*health);
  const auto* report = std::get_if<protocol::Report>(&message);
  if (report == nullptr) return;
  if (report->room.value == protocol::reconciler::kPosition) {
    counted_as_running_ = report->found.position.running;
    census_agreed_ = setting_.queue.now();
  }
  using enum protocol::RoomState;
  const NodeId& node = machine_.node();
  Witness& seen = setting_.witness;
  seen.looked_for_secrets(node, "a report's words", report->words);
  const auto check_explanation = [&](const std::string& line) {
    seen.looked_for_secrets(node, "a report's explanation", line);
    seen.looked_at_size(node, "bytes in a line of an explanation", line.size(), kWordsMax);
  };
  check_explanation(report->explanation.cause);
  std::ranges::for_each(report->explanation.evidence, check_explanation);
  std::ranges::for_each(report->explanation.fix, check_explanation);
  for (const auto& change : report->changes) {
    seen.looked_for_secrets(node, "a report's changes", change);
  }
  if (report->found != protocol::Findings{}) {
    const std::string encoded = protocol::encode(0, protocol::Report{.found = report->found});
    seen.looked_for_secrets(node, "a report's findings", encoded);
  }
  seen.looked_at_size(node, "letters in a report", report->words.size(), kWordsMax);
  seen.looked_at_size(node, "changes in a report", report->changes.size(), Runner::kChangesMax);
  const bool held = report->state == Waiting || report->state == Failed || report->state == Refused;
  if (held)
    seen.waits.push_back({node, report->room.value + " waits", report->words, report->reason});
  const bool fresh = report->state == Proved && report->age == 0ms;
  const bool obeyed = assigned_ && report->goal == assigned_->goal;
  // Two ledgers may count alike: whose goal it was is on the disk.
  rests_ = rests_ || (obeyed && assigned_->spec.paused &&
                      machine_.file(kGoalFile) == protocol::encode(assigned_->spec));
  const bool up = obeyed && !assigned_->spec.down && !assigned_->spec.galera.stopped;
  if (fresh && up) seen.claims.push_back({node, report->room.value, setting_.queue.now()});
  if (held || (fresh && up)) ++seen.seen;
}

/// Of a node that is to tell where its data stand, and has nothing else to do first.
void AgentLife::witness(const protocol::Health& health) {
  const bool asked = assigned_ && health.goal == assigned_->goal &&
                     (assigned_->spec.galera.stopped || !assigned_->spec.galera.run);
  const bool owes = asked && health.stage >= protocol::Stage::Networked && counted_as_running_ &&
                    !health.galera.container_running && health.engine_answers;
  if (!owes) census_agreed_ = setting_.queue.now();
  if (setting_.queue.now() - census_agreed_ < kSlowLook / 2) return;
  setting_.witness.outdated.push_back(machine_.node());
  ++setting_.witness.seen;
}

void AgentLife::witness(const Effect& effect) {
  look_for_secrets(setting_.witness, machine_.node(), effect);
  setting_.witness.looked_for_end(machine_.node(), effect);
  if (!assigned_ || !disrupts(effect, machine_.node())) return;
  const auto& spec = assigned_->spec;
  const bool permitted = assigned_->permit && setting_.queue.now() < permit_until_;
  setting_.witness.disruptions.push_back(
      {.node = machine_.node(),
       .words = in_words(effect),
       .ordered = spec.down || spec.galera.stopped,
       .permitted = permitted ? std::optional(assigned_->permit->number) : std::nullopt,
       .at = setting_.queue.now()});
  ++setting_.witness.seen;
}

void AgentLife::witness_rest(std::span<const Effect> effects) {
  if (!rests_) return;
  // Until it has stored another: one that it heard and could not store changes nothing.
  const auto spec = protocol::decode_node_spec(machine_.file(kGoalFile).value_or(""));
  if (spec && (!spec->paused || spec->down)) {
    rests_ = spec->paused;
    return;
  }
  setting_.witness.rests += effects.size();
  ++setting_.witness.seen;
  for (const Effect& effect : effects) {
    if (touches(effect)) setting_.witness.touches.push_back({machine_.node(), in_words(effect)});
  }
}

void AgentLife::tell(const Event& event) {
  // Sources hand on what happened at the loop's next turn.
  setting_.queue.after(0ms, [this, event = Event(event), life = life_]() mutable {
    if (life == life_ && alive()) feed(std::move(event));
  });
}

void AgentLife::feed(Event&& event) {
  const auto life = life_;
  Now now = setting_.queue.both();
  now.utc += machine_.clock_offset();
  auto acts = core_->on(std::move(event), now);
  // All reports that waited for a connection, all rooms again, and what is begun.
  setting_.witness.looked_at_size(machine_.node(), "acts at once", acts.size(), 2 * kReportsMax);
  for (Act& one : acts) {
    act(one);
    if (life != life_) return;
  }
  set_alarm();
}

void AgentLife::act(Act& act) {
  if (auto* order = std::get_if<CarryOut>(&act)) {
    carry_out(std::move(*order));
  } else if (const auto* message = std::get_if<Send>(&act)) {
    witness(message->message);
    network_.to_coordinator(machine_.node(), message->message);
  } else if (const auto* follow = std::get_if<FollowLog>(&act)) {
    machine_.follow_log(follow->container);
  } else if (const auto* ready = std::get_if<Ready>(&act)) {
    setting_.witness.looked_for_secrets(machine_.node(), "the service's status", ready->words);
    if (setting_.trace.on()) setting_.trace.say(machine_.node().value, ready->words);
  }
}

void AgentLife::set_alarm() {
  const auto due = core_->due();
  if (!due || (alarm_ && *alarm_ <= *due)) return;
  // The loop's own clock has milliseconds: a core that is always due turns that often.
  alarm_ = std::max(*due, setting_.queue.now() + 1ms);
  setting_.queue.at(*alarm_, [this, when = *alarm_, life = life_] {
    if (life != life_ || alarm_ != when) return;
    alarm_.reset();
    feed(Ticked{});
  });
}

Duration AgentLife::pace(const Effect& effect) {
  Chance& chance = setting_.chance;
  if (const auto* tool = std::get_if<RunTool>(&effect)) {
    return tool->deadline > 60s ? chance.between(500ms, 8s) : chance.between(2ms, 40ms);
  }
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    if (call->method == "GET") return chance.between(1ms, 10ms);
    const Duration works =
        call->deadline > 60s ? chance.between(500ms, 6s) : chance.between(20ms, 600ms);
    return works + machine_.grace_used(effect);
  }
  if (std::holds_alternative<ChangeUnit>(effect)) return chance.between(50ms, 2s);
  if (std::holds_alternative<ProbeDisk>(effect)) return chance.between(50ms, 500ms);
  if (changes_something(effect)) {
    return machine_.slow() ? chance.between(200ms, 5s) : chance.between(1ms, 15ms);
  }
  return chance.between(0ms, 4ms);
}

/// Each sees what is there when it is answered; now and then the world changes between two.
void AgentLife::look(CarryOut order, std::vector<Answer> seen) {
  Chance& chance = setting_.chance;
  const std::size_t all = order.effects.size();
  const std::size_t left = all - seen.size();
  const std::size_t until = left > 1 && chance.one_in(8) ? all - chance.below(left) : all;
  Tick& free = lane_free_[static_cast<std::size_t>(order.lane)];
  free = std::max(free, setting_.queue.now()) + pace(order.effects.front());
  setting_.queue.at(free, [this, order = std::move(order), seen = std::move(seen), until,
                           life = life_]() mutable {
    if (life != life_) return;
    seen.reserve(order.effects.size());
    while (seen.size() < until) {
      const Effect& effect = order.effects[seen.size()];
      const auto* call = std::get_if<CallDocker>(&effect);
      if (call != nullptr && machine_.engine_hangs(*call)) {
        return hang(order, call->deadline, life, std::move(seen));
      }
      seen.push_back(setting_.strikes(Fault::EffectFails)
                         ? Answer(Error{Code::TimedOut, "no answer in time"})
                         : machine_.carry_out(effect));
    }
    if (until < order.effects.size()) return look(std::move(order), std::move(seen));
    feed(Answered{order.id, std::move(seen)});
  });
}

void AgentLife::carry_out(CarryOut order) {
  setting_.tally.effects += order.effects.size();
  for (const Effect& effect : order.effects) witness(effect);
  witness_rest(order.effects);
  if (order.effects.size() > 1) return look(std::move(order), {});
  const Effect& asked = order.effects.front();
  Tick& free = lane_free_[static_cast<std::size_t>(order.lane)];
  const Tick begins = std::max(free, setting_.queue.now());
  const Duration takes = pace(asked);
  free = begins + takes;
  const bool orphan = outlives_the_agent(asked) && setting_.chance.percent(50);
  // A look sees what is there when it is answered.
  const bool changes = changes_something(asked);
  const Tick strikes = changes ? begins + setting_.chance.between(0ms, takes) : free;
  setting_.queue.at(strikes, [this, order = std::move(order), changes, orphan, ends = free,
                              life = life_, boot = machine_.boots()] {
    if (boot != machine_.boots()) return;
    if (life != life_ && !orphan) return;
    const Effect& effect = order.effects.front();
    if (changes) {
      const bool after = setting_.chance.percent(50);
      const bool dies = life == life_ && setting_.strikes(Fault::AgentDiesAtEffect);
      const bool fails = setting_.strikes(Fault::PowerFailsAtEffect);
      if ((dies || fails) && after) (void)machine_.carry_out(effect);
      if (fails && !after) machine_.carry_out_half(effect);
      if (fails) return power_fails_();
      if (dies) return kill();
    }
    const auto* tool = std::get_if<RunTool>(&effect);
    if (tool != nullptr && !looks(*tool) && setting_.strikes(Fault::ToolHangs)) {
      if (setting_.chance.percent(50)) (void)machine_.carry_out(effect);
      return hang(order, std::min(tool->silence, tool->deadline), life);
    }
    const auto* call = std::get_if<CallDocker>(&effect);
    const bool prints = tool != nullptr || (call != nullptr && call->silence > 0s);
    if (prints && changes && life == life_) feed(Progressed{order.id, "half of it is done"});
    if (call != nullptr && machine_.engine_hangs(*call)) {
      const Duration silence = call->silence > 0s ? call->silence : call->deadline;
      return hang(order, std::min(silence, call->deadline), life);
    }
    const bool breaks = setting_.strikes(Fault::EffectFails);
    const bool half = breaks && setting_.chance.percent(50);
    const bool says_so = breaks && changes && setting_.chance.percent(50);
    agent::Answer answer = breaks && !half
                               ? agent::Answer(Error{Code::TimedOut, "killed at its deadline"})
                               : machine_.carry_out(effect);
    if (half) answer = Error{Code::TimedOut, "no answer in time"};
    if (says_so) answer = failure_of(effect);
    if (setting_.trace.on() && changes) {
      setting_.trace.say(machine_.node().value,
                         in_words(effect) + (answer ? "" : ": " + answer.error().message));
    }
    if (life != life_) return;
    std::vector<agent::Answer> answers;
    answers.push_back(std::move(answer));
    if (!changes) return feed(Answered{order.id, std::move(answers)});
    setting_.queue.at(ends, [this, id = order.id, life, done = std::move(answers)]() mutable {
      if (life == life_) feed(Answered{id, std::move(done)});
    });
  });
}

/// Nothing more is heard of it until its silence or its deadline ends it.
void AgentLife::hang(const CarryOut& order, Duration limit, std::uint64_t life,
                     std::vector<Answer> seen) {
  const Tick ends = setting_.queue.now() + limit;
  Tick& free = lane_free_[static_cast<std::size_t>(order.lane)];
  free = std::max(free, ends);
  // Nor is it asked for the rest.
  seen.resize(order.effects.size(), Error{Code::TimedOut, "nothing was heard of it"});
  setting_.queue.at(ends, [this, id = order.id, life, answers = std::move(seen)]() mutable {
    if (life == life_) feed(Answered{id, std::move(answers)});
  });
}

}  // namespace skep::sim
