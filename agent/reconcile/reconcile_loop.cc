#include "agent/reconcile/reconcile_loop.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/limits.h"
#include "common/check.h"
#include "common/log.h"
#include "common/strings.h"
#include "common/time.h"

namespace skep::agent {
namespace {

/// A room that waits is not looked at more often than this, whatever it asks for.
constexpr Duration kWaitFloor{100};
/// Passes that changed something without an end in proof, before a room waits
/// longer from one to the next: a container that dies right after its start
/// would otherwise be started without a pause.
constexpr std::uint32_t kRestlessPasses = 3;
/// A state and words that stay the same are said again so often, with their new age.
constexpr Duration kSaidAgain{10'000};

using protocol::RoomState;
using protocol::Stage;

/// How soon a room whose change was withheld asks again; a permit that comes wakes it at once.
constexpr Duration kLeaveAgain{5'000};
/// The member's first look is at most one SQL deadline away.
constexpr Duration kFirstSampleAgain{500};
/// Whose containers are made from images and settings (as_made).
constexpr std::array<std::string_view, 3> kMakeContainers{
    protocol::reconciler::kConsul, protocol::reconciler::kNetwork, protocol::reconciler::kGalera};
/// Lines of evidence or of a fix in one report. A host with many disks has a line for each.
constexpr std::size_t kExplanationLinesMax = 16;

std::vector<std::string> truncated_lines(std::vector<std::string> lines) {
  if (lines.size() > kExplanationLinesMax) lines.resize(kExplanationLinesMax);
  for (std::string& line : lines) line = truncated(line, kWordsMax);
  return lines;
}

std::string seconds(Duration duration) {
  const auto tenths = (duration.count() + 50) / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

}  // namespace

void Climb::Standing::describe(Reason new_reason, std::string_view message, Explanation details) {
  reason = new_reason;
  words = truncated(message, kWordsMax);
  explanation = {.cause = truncated(details.cause, kWordsMax),
                 .evidence = truncated_lines(std::move(details.evidence)),
                 .fix = truncated_lines(std::move(details.fix))};
}

Climb::Climb(Catalogue catalogue, Random& random)
    : catalogue_(std::move(catalogue)), random_(random) {}

void Climb::aim(const Context& context, const std::optional<std::set<std::string>>& touched,
                Tick now) {
  const bool turned = aimed_ && context.spec.down != context_.spec.down;
  context_ = context;
  stale_ = true;
  aimed_ = true;
  if (runner_ && !abandon_ && (turned || !touched || touched->contains(standings_[at_].name))) {
    abandon_ = true;
    if (!in_flight_) runner_.reset();
  }
  if (turned) standings_.clear();
  if (!runner_) make_rooms(now);
  for (Standing& standing : standings_) {
    const bool again = !touched || touched->contains(standing.name) || !standing.due;
    if (!again) continue;
    standing.due = now;
    standing.stood = false;
    standing.said.reset();  // what comes of it is told also where it is as it was
  }
}

void Climb::keep(const protocol::Kept& kept) {
  context_.kept = kept;
  stale_ = true;
}

void Climb::engine_hangs(bool hangs, Tick now) {
  if (context_.engine_hangs == hangs) return;
  context_.engine_hangs = hangs;
  stale_ = true;
  // It may have stood for long, and be looked at in minutes only.
  if (hangs) look_at(protocol::reconciler::kEngine, now);
}

void Climb::leave(Tick permit_until, Serving serving, Tick now) {
  const bool better = (permit_until > now && permit_until_ <= now) ||
                      (serving == Serving::No && serving_ != Serving::No);
  permit_until_ = permit_until;
  serving_ = serving;
  if (context_.permitted != (permit_until > now)) {
    context_.permitted = permit_until > now;
    stale_ = true;
  }
  if (!better) return;
  for (Standing& standing : standings_) {
    if (standing.reason == Reason::PermitRequired) standing.due = now;
  }
}

void Climb::look_at(std::string_view room, Tick now) {
  Standing* standing = find(room);
  if (standing == nullptr || !standing->due) return;
  if (standing->backoff.attempts() > kRestlessPasses || standing->restless > kRestlessPasses) {
    return;
  }
  standing->once_more = true;
  if (at_work() != standing) standing->due = now;
}

void Climb::look_at_all(Tick now) {
  for (Standing& standing : standings_) {
    standing.due = now;
    standing.backoff.reset();
    standing.restless = 0;
    standing.said.reset();
  }
  if (Standing* working = at_work()) working->once_more = true;
}

std::vector<Effect> Climb::next(Tick now) {
  if (!aimed_ || in_flight_) return {};
  while (true) {
    if (!runner_) {
      // Rooms are made for a pass alone: what the agent keeps changes far more often.
      if (pick(now) == nullptr) return {};
      if (stale_) make_rooms(now);
      Standing* standing = pick(now);
      if (standing == nullptr) return {};
      begin(*standing, now);
    }
    if (must_rest() || must_leave_drift() || must_wait_for_leave(now)) withheld_ = true;
    if (auto effects = runner_->next_few(); !effects.empty()) {
      begin_change(now);
      in_flight_ = true;
      return effects;
    }
    finish(now);
  }
}

void Climb::answered(std::vector<Answer> answers, Tick now) {
  CHECK(in_flight_, "an answer without an effect");
  in_flight_ = false;
  told_ = false;
  if (abandon_) {
    abandon_ = false;
    runner_.reset();
    if (stale_) make_rooms(now);
    return;
  }
  for (Answer& answer : answers) runner_->answered(std::move(answer));
  if (runner_->ended()) finish(now);
}

void Climb::progressed(const std::string& line, Tick now) {
  if (!runner_ || abandon_ || !runner_->changing()) return;
  Standing& standing = standings_[at_];
  if (standing.said && now - *standing.said < kProgressEvery) return;
  standing.words = truncated(runner_->words() + ": " + line, kWordsMax);
  standing.took = now - begun_;
  say(standing, now);
}

bool Climb::drops_pull(Tick now) {
  // The last room pulls for later; what runs here was made from other images, and comes first: a
  // member that died, one that is parted from its group and has to end soon, or one that has a new
  // view to tell, without which that would not form again.
  const bool later =
      at_ < standings_.size() && standings_[at_].name == protocol::reconciler::kSettings;
  const bool serves = serving_ == Serving::Yes && !context_.spec.galera.stopped;
  // Else that pull would be next again, and be dropped again.
  const Standing* member = find(protocol::reconciler::kGalera);
  const bool is_next = member != nullptr && member->due && *member->due <= now;
  const bool waits = is_next && (!serves || member->once_more);
  if (!context_.spec.down && !(later && waits)) return false;
  abandon_ = true;
  return true;
}

std::optional<Tick> Climb::due() const {
  if (!aimed_ || in_flight_) return std::nullopt;
  if (runner_) return Tick{};
  std::optional<Tick> soonest;
  const Standing* first = nullptr;
  for (const Standing& standing : standings_) {
    if (behind_gate(standing)) break;
    if (held_up(standing, first)) continue;
    if (standing.due && (!soonest || *standing.due < *soonest)) soonest = standing.due;
    if (first == nullptr && !standing.proved) first = &standing;
  }
  return soonest;
}

std::vector<protocol::Report> Climb::take_reports() {
  return std::exchange(reports_, {});
}

std::vector<protocol::Report> Climb::all_reports(Tick now) const {
  std::vector<protocol::Report> all;
  all.reserve(standings_.size());
  for (const Standing& standing : standings_) {
    if (!behind_gate(standing)) all.push_back(report(standing, now));
  }
  return all;
}

Stage Climb::stage() const {
  if (!aimed_ || context_.spec.down) return Stage::Enrolled;
  Stage whole = Stage::Enrolled;
  Stage current = Stage::Enrolled;
  bool broken = false;
  for (const Standing& standing : standings_) {
    if (standing.stage != current) {
      whole = current;
      current = standing.stage;
    }
    broken = !standing.proved;
    if (broken) break;
  }
  if (!broken) whole = current;
  const auto& galera = context_.spec.galera;
  if (!galera.run || galera.stopped) whole = std::min(whole, Stage::Networked);
  return std::min(whole, std::max(context_.spec.until, Stage::Enrolled));
}

bool Climb::is_whole(Tick now) const {
  const auto is_proved = [](const Standing& each) { return each.state == RoomState::Proved; };
  return context_.spec.until >= Stage::Serving && due() > now && stage() == Stage::Serving &&
         std::ranges::all_of(standings_, is_proved);
}

bool Climb::comes_to_nothing() const {
  return std::ranges::any_of(standings_, [](const Standing& each) {
    return each.in_vain && std::ranges::find(kMakeContainers, each.name) != kMakeContainers.end();
  });
}

std::string Climb::words() const {
  if (!aimed_) return "waits for a goal";
  constexpr std::size_t kUsually = 128;
  std::string all;
  all.reserve(kUsually);
  all += protocol::to_string(stage());
  for (const Standing& standing : standings_) {
    if (behind_gate(standing)) break;
    if (standing.proved) continue;
    all.append("; ").append(standing.name).append(": ").append(standing.words);
    return all;
  }
  if (!context_.spec.waits_for.empty()) all.append("; ").append(context_.spec.waits_for);
  return all;
}

std::vector<std::string> Climb::drift() const {
  std::vector<std::string> all;
  for (const Standing& standing : standings_) {
    if (!standing.drift.empty()) all.push_back(standing.name + ": " + standing.drift);
  }
  return all;
}

Duration Climb::clock_offset() const {
  for (const Standing& standing : standings_) {
    if (standing.found.time.offset) return *standing.found.time.offset;
  }
  return Duration(0);
}

bool Climb::behind_gate(const Standing& standing) const {
  return !context_.spec.down && standing.stage > context_.spec.until;
}

bool Climb::held_up(const Standing& standing, const Standing* first) const {
  if (first == nullptr) return false;
  // What parts a member from its group parts Consul and the swarm, too: it has to end by itself
  // while these wait (rooms/galera/last_view.h).
  const bool on_its_way = serving_ == Serving::OnItsWay || serving_ == Serving::Frozen;
  const bool runs_alone = on_its_way && standing.name == protocol::reconciler::kGalera;
  return !runs_alone || first->stage < Stage::Quorate || context_.spec.down;
}

Climb::Standing* Climb::find(std::string_view name) {
  const auto found = std::find_if(standings_.begin(), standings_.end(),
                                  [&](const Standing& each) { return each.name == name; });
  return found == standings_.end() ? nullptr : &*found;
}

Climb::Standing* Climb::at_work() {
  return runner_ && !abandon_ ? &standings_[at_] : nullptr;
}

Climb::Standing* Climb::pick(Tick now) {
  const Standing* first = nullptr;
  for (Standing& standing : standings_) {
    if (behind_gate(standing)) return nullptr;
    if (held_up(standing, first)) continue;
    if (standing.due && *standing.due <= now) return &standing;
    if (first == nullptr && !standing.proved) first = &standing;
  }
  return nullptr;
}

void Climb::make_rooms(Tick now) {
  CHECK(!runner_, "rooms are made between two passes");
  stale_ = false;
  rooms_ = catalogue_(context_);
  const auto is_of = [](const Standing& one, const auto& room) { return one.name == room->name(); };
  if (std::ranges::equal(standings_, rooms_, is_of)) return;
  std::vector<Standing> fresh;
  fresh.reserve(rooms_.size());
  for (const auto& room : rooms_) {
    Standing* known = find(room->name());
    Standing standing = known == nullptr ? Standing{.due = now} : std::move(*known);
    standing.name = room->name();
    standing.stage = room->stage();
    fresh.push_back(std::move(standing));
  }
  standings_ = std::move(fresh);
}

void Climb::begin(Standing& standing, Tick now) {
  at_ = static_cast<std::size_t>(&standing - standings_.data());
  begun_ = now;
  told_ = false;
  withheld_ = false;
  drift_.clear();
  standing.once_more = false;
  runner_.emplace(*rooms_[at_], Waited{.reason = standing.wait_reason,
                                       .progress = standing.wait_progress,
                                       .time = now - standing.waits_since,
                                       .given_up = standing.given_up});
  if (standing.state != RoomState::Pending && standing.state != RoomState::Failed) return;
  standing.state = RoomState::Working;
  standing.describe(Reason::None, "look");
  standing.changes.clear();
  standing.looks = 0;
  standing.took = Duration(0);
  say(standing, now);
}

/// True when the pass has just been ended because its next change wants a permit.
bool Climb::must_wait_for_leave(Tick now) {
  if (!runner_->about_to_disrupt()) return false;
  // `down` stops one node after another: its order is the leave.
  if (context_.spec.down || context_.spec.galera.stopped) return false;
  if (serving_ == Serving::No || now < permit_until_) return false;
  if (serving_ == Serving::Unknown) {
    runner_->withhold(Reason::AwaitingFirstProbe,
                      "waits for the first look at the member, before: " + runner_->words(),
                      kFirstSampleAgain);
  } else if (serving_ == Serving::OnItsWay) {
    runner_->withhold(Reason::HeldForStartingMember,
                      "waits for the member, which is on its way, before: " + runner_->words(),
                      kLeaveAgain);
  } else if (serving_ == Serving::Frozen) {
    // Its own room, which would say so, waits for this one.
    runner_->withhold(Reason::HeldForFrozenMember,
                      "waits for the member, which is frozen (`docker unpause " +
                          database::container_name(context_.spec) +
                          "` there), before: " + runner_->words(),
                      kLeaveAgain);
  } else {
    // What died or hangs nobody changed by hand.
    if (standings_[at_].stood && !runner_->about_to_revive()) drift_ = runner_->words();
    runner_->withhold(Reason::PermitRequired, "needs a permit: " + runner_->words(), kLeaveAgain);
  }
  return true;
}

/// True when the pass has just been ended because a person works on this node.
bool Climb::must_rest() {
  if (!context_.spec.paused || context_.spec.down || !runner_->about_to_touch()) return false;
  runner_->withhold(Reason::HeldForPausedNode, "paused; would: " + runner_->words(), kSlowLook);
  return true;
}

/// True when the pass has just been ended because what it would change was changed by hand, and
/// that is only to be reported.  What died is started again all the same: nobody asked for that.
bool Climb::must_leave_drift() {
  const Standing& standing = standings_[at_];
  if (!context_.spec.report_drift || context_.spec.down || !standing.stood) return false;
  if (!runner_->changing() || runner_->about_to_revive()) return false;
  if (standing.stage > Stage::Prepared && !runner_->about_to_disrupt()) return false;
  drift_ = runner_->words();
  runner_->withhold(Reason::DriftNotRepaired, "changed by hand, and left so: " + drift_, kSlowLook);
  return true;
}

void Climb::begin_change(Tick now) {
  if (!runner_->changing() || told_) return;
  told_ = true;
  Standing& standing = standings_[at_];
  standing.state = RoomState::Working;
  standing.describe(Reason::None, runner_->words());
  standing.changes = runner_->changes();
  standing.looks = runner_->looks();
  standing.took = now - begun_;
  say(standing, now);
  log::info("change_begun", {{"room", standing.name}, {"change", standing.words}});
}

void Climb::finish(Tick now) {
  Standing& standing = standings_[at_];
  const auto result = *runner_->ended();
  const auto before = std::tuple(standing.state, standing.reason, std::move(standing.words),
                                 std::move(standing.explanation), std::move(standing.found));
  standing.changes = runner_->changes();
  standing.looks = runner_->looks();
  standing.found = runner_->found();
  standing.secrets = runner_->secrets();
  standing.took = now - begun_;
  standing.looked = now;
  standing.drift = truncated(drift_, kWordsMax);
  if (runner_->gave_up()) ++standing.given_up;
  runner_.reset();
  if (!result || !std::holds_alternative<Wait>(*result)) standing.wait_reason = Reason::None;

  if (!result) {
    fail(standing, result.error(), now);
  } else if (const auto* waits = std::get_if<Wait>(&*result)) {
    wait(standing, *waits, now);
  } else {
    if (!standing.proved || !standing.changes.empty()) {
      log::info("room_proved", {{"room", standing.name}, {"ms", standing.took.count()}});
    }
    standing.state = RoomState::Proved;
    standing.describe(Reason::None,
                      standing.changes.empty() ? "as wanted" : standing.changes.back());
    standing.proved = true;
    standing.stood = true;
    standing.backoff.reset();
    standing.restless = 0;
    standing.given_up = 0;
    standing.due = now + (standing.once_more ? Duration(0) : kSlowLook);
  }
  // A member that is to be stopped proves nothing of how it starts.
  const bool stands = standing.state == RoomState::Proved && !context_.spec.galera.stopped;
  const bool tried = standing.restless > kRestlessPasses ||
                     standing.backoff.attempts() > kRestlessPasses ||
                     standing.state == RoomState::Refused;
  standing.in_vain = !stands && (standing.in_vain || tried);
  const bool same = before == std::tie(standing.state, standing.reason, standing.words,
                                       standing.explanation, standing.found);
  if (same && standing.changes.empty() && standing.said && now - *standing.said < kSaidAgain)
    return;
  say(standing, now);
}

void Climb::fail(Standing& standing, const Error& error, Tick now) {
  standing.proved = false;
  std::string message = error.message;
  if (error.code == Code::Refused) {
    standing.state = RoomState::Refused;
    standing.due.reset();
    log::error(
        "room_refused",
        {{"room", standing.name}, {"reason", to_string(error.reason)}, {"words", one_line(error)}});
  } else {
    standing.state = RoomState::Failed;
    const Duration pause = standing.backoff.next(random_);
    standing.due = now + pause;
    message += " (try " + std::to_string(standing.backoff.attempts()) + ", again in " +
               seconds(pause) + ")";
    log::warn("room_failed", {{"room", standing.name},
                              {"reason", to_string(error.reason)},
                              {"words", one_line(message, error.explanation)}});
  }
  standing.describe(error.reason, message, error.explanation);
}

void Climb::wait(Standing& standing, const Wait& wait, Tick now) {
  standing.state = RoomState::Waiting;
  standing.describe(wait.reason, wait.words, wait.explanation);
  if (withheld_ && !standing.drift.empty() && context_.spec.report_drift) {
    // It stands as it was proved, but for what a person changed and knows of.
    standing.state = RoomState::Proved;
    standing.proved = true;  // a look between the two may have failed
    standing.due = now + (standing.once_more ? Duration(0) : kSlowLook);
    return;
  }
  // A change that waits for leave is drift in what was proved; the node stands as it stood.
  if (withheld_) {
    // What a member serves on stands, also where this agent has not seen it so yet.  On an engine
    // that hangs nothing else can be looked at, and its room is the one to name.
    const bool hangs = context_.engine_hangs && standing.name == protocol::reconciler::kEngine;
    standing.proved = !hangs && (standing.proved || serving_ == Serving::Yes);
  } else {
    standing.proved = false;
    if (standing.wait_reason != wait.reason || standing.wait_progress != wait.progress ||
        !standing.changes.empty()) {
      standing.wait_reason = wait.reason;
      standing.wait_progress = wait.progress;
      standing.waits_since = now;
    }
  }
  if (!standing.changes.empty()) ++standing.restless;
  Duration pause = standing.once_more ? Duration(0) : std::max(wait.again, kWaitFloor);
  if (!standing.changes.empty() && standing.restless > kRestlessPasses) {
    pause = std::max(pause, standing.backoff.next(random_));
    standing.state = RoomState::Failed;
    standing.words += " (changed " + std::to_string(standing.restless) +
                      " times without coming to stand, again in " + seconds(pause) + ")";
  }
  standing.due = now + pause;
}

void Climb::say(Standing& standing, Tick now) {
  standing.said = now;
  reports_.push_back(report(standing, now));
}

protocol::Report Climb::report(const Standing& standing, Tick now) const {
  // The last room ends a `down`: what it proved for a former one says nothing of data or packages
  // that are to go now.
  const protocol::NodeSpec& spec = context_.spec;
  const bool takes_more =
      spec.down && (spec.wipe_data || spec.purge) && standing.name == protocol::reconciler::kEngine;
  const bool of_former = takes_more && standing.state == RoomState::Proved && !standing.stood;
  return {.goal = of_former ? 0 : goal_,
          .room = RoomName(standing.name),
          .stage = standing.stage,
          .state = standing.state,
          .words = standing.words,
          .reason = standing.reason,
          .explanation = standing.explanation,
          .changes = standing.changes,
          .looks = standing.looks,
          .took = standing.took,
          .age = standing.looked == Tick{} ? Duration(0) : now - standing.looked,
          .found = standing.found,
          .secrets = standing.secrets};
}

}  // namespace skep::agent
