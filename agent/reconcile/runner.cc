#include "agent/reconcile/runner.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>

#include "agent/effects/answers.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

/// Of the limit of a wait (InVain): two minutes become an hour.
constexpr std::uint32_t kDoublingsMost = 5;

using Source = Runner::Source;

constexpr std::size_t kFurtherUsually = 4;

Source source_of(const Effect& effect) {
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    return call->method == "GET" ? Source::Engine : Source::Other;
  }
  if (const auto* call = std::get_if<CallConsul>(&effect)) {
    return call->method == "GET" ? Source::Consul : Source::Other;
  }
  const bool here = std::holds_alternative<ReadFile>(effect) ||
                    std::holds_alternative<ListFolder>(effect) ||
                    std::holds_alternative<LookAtUnit>(effect);
  return here ? Source::Here : Source::Other;
}

std::string last_line_of(const std::string& text) {
  constexpr std::size_t kMost = 400;
  return last_bytes(trim_right(text), kMost);
}

/// What an answer to a change says: an exit code that is not 0, a status that is
/// no success, or a body that holds what the room knows for a failure.
Result<void> refusal_of(const Answer& answer, const std::string& failed_if) {
  if (!answer) return answer.error();
  if (const auto* tool = std::get_if<ToolEnded>(&*answer); tool != nullptr && tool->status != 0) {
    return Error{Code::Unavailable, "exit status " + std::to_string(tool->status) + ": " +
                                        last_line_of(tool->err.empty() ? tool->out : tool->err)};
  }
  // 304: it is so already.
  if (const auto* http = std::get_if<HttpEnded>(&*answer);
      http != nullptr && (http->status < 200 || http->status >= 300) && http->status != 304) {
    return Error{Code::Unavailable,
                 "status " + std::to_string(http->status) + ": " + said_by_engine(http->body)};
  }
  if (const auto* http = std::get_if<HttpEnded>(&*answer);
      http != nullptr && !failed_if.empty() && http->body.find(failed_if) != std::string::npos) {
    return Error{Code::Unavailable, last_line_of(http->body)};
  }
  return {};
}

bool is_in_vain(const Wait& wait, const Waited& waited) {
  const bool same_wait = wait.reason == waited.reason && wait.progress == waited.progress;
  if (!wait.in_vain || !same_wait) return false;
  const auto doublings = wait.in_vain->doubles ? std::min(waited.given_up, kDoublingsMost) : 0;
  return waited.time >= wait.in_vain->limit * (1 << doublings);
}

}  // namespace

Runner::Runner(const Room& room, Waited waited) : room_(room), waited_(std::move(waited)) {
  look();
}

std::optional<Effect> Runner::next() const {
  if (ended_) return std::nullopt;
  if (phase_ == Phase::Changing) return change_->effect;
  return asked_[order_[answered_].place];
}

std::vector<Effect> Runner::next_few() {
  std::vector<Effect> few;
  if (ended_) return few;
  if (phase_ == Phase::Changing) {
    few.push_back(std::move(change_->effect));
    return few;
  }
  few.reserve(order_.size() - answered_);
  const Source source = order_[answered_].source;
  for (const Turn& turn : std::span(order_).subspan(answered_)) {
    if (!few.empty() && (source == Source::Other || turn.source != source)) break;
    few.push_back(std::move(asked_[turn.place]));
  }
  return few;
}

void Runner::answered(Answer answer) {
  if (ended_) return;
  if (phase_ == Phase::Changing) return changed(answer);
  seen_[order_[answered_++].place] = std::move(answer);
  if (answered_ < asked_.size()) return;
  if (phase_ == Phase::Looking) return looked();
  auto proved = room_.proved(seen_);
  if (!proved) return fail(std::move(proved).error(), Reason::VerificationFailed);
  end(End(Proved{}));
}

bool Runner::about_to_disrupt() const {
  return changing() && change_->disruptive;
}

bool Runner::about_to_touch() const {
  return changing() && !change_->tells;
}

bool Runner::about_to_revive() const {
  return changing() && change_->revives;
}

void Runner::withhold(Reason reason, const std::string& words, Duration again) {
  end(End(Wait{.reason = reason, .words = words, .again = again}));
}

std::string Runner::words() const {
  switch (phase_) {
    case Phase::Looking:
      return "look";
    case Phase::Changing:
      return change_->words;
    case Phase::Proving:
      return "prove";
  }
  return {};
}

Findings Runner::found() const {
  if (!looked_whole_) return {};
  return found_ ? *found_ : room_.found(looked_);
}

protocol::JoinTokens Runner::secrets() const {
  return looked_whole_ ? room_.secrets(looked_) : protocol::JoinTokens{};
}

void Runner::look() {
  phase_ = Phase::Looking;
  further_ = false;
  ask(room_.looks());
  if (asked_.empty()) looked();
}

void Runner::looked() {
  if (!further_) {
    further_ = true;
    ask_further(room_.further_looks(seen_));
  }
  if (answered_ == asked_.size()) decide();
}

void Runner::ask(std::vector<Effect> effects) {
  asked_.clear();
  order_.clear();
  seen_.clear();
  answered_ = 0;
  ask_further(std::move(effects));
}

void Runner::ask_further(std::vector<Effect> effects) {
  const std::size_t first = asked_.size();
  if (first == 0) {
    asked_ = std::move(effects);
  } else {
    std::ranges::move(effects, std::back_inserter(asked_));
  }
  order_.reserve(asked_.size());
  for (std::size_t i = first; i < asked_.size(); ++i) order_.push_back({source_of(asked_[i]), i});
  std::ranges::sort(std::span(order_).subspan(first));
  seen_.reserve(first == 0 ? asked_.size() + kFurtherUsually : asked_.size());
  while (seen_.size() < asked_.size()) seen_.emplace_back(Done{});
}

void Runner::decide() {
  ++looks_made_;
  looked_.swap(seen_);
  looked_whole_ = true;
  auto [decision, found] = room_.judge(looked_);
  found_ = std::move(found);
  if (!decision) return fail(std::move(decision).error(), Reason::ObservationFailed);
  if (std::holds_alternative<Satisfied>(*decision)) return prove();
  if (auto* wait = std::get_if<Wait>(&*decision)) {
    if (!changes_.empty() || !is_in_vain(*wait, waited_)) return end(End(std::move(*wait)));
    in_vain_ = true;
    decision = Change(std::move(wait->in_vain->change));
  }
  auto& change = std::get<Change>(*decision);
  if (changes_.size() == kChangesMax) {
    return end(Error{
        Code::Internal,
        "still wants to " + change.words + " after " + std::to_string(kChangesMax) + " changes",
        Reason::TooManyChanges});
  }
  change_ = std::move(change);
  phase_ = Phase::Changing;
}

void Runner::prove() {
  phase_ = Phase::Proving;
  ask(room_.proof());
  if (asked_.empty()) end(End(Proved{}));
}

void Runner::changed(const Answer& answer) {
  auto done = refusal_of(answer, change_->failed_if);
  // Looked at again and still wanted, it was a failure: its words tell why.
  const bool again = change_->look_again_on_failure && failed_key_ != change_->retry_key;
  if (!done && !again) {
    Error error = std::move(done).error().within(change_->words);
    error.explanation = change_->failure_explanation;
    return fail(std::move(error), change_->failure_reason);
  }
  failed_key_ = done ? std::nullopt : std::optional(change_->retry_key);
  // A change that was tried counts, whatever came of it: the limit holds for these, too.
  changes_.push_back(done ? change_->words : change_->words + " (" + done.error().message + ")");
  look();
}

void Runner::fail(Error error, Reason default_reason) {
  if (error.reason == Reason::None) error.reason = default_reason;
  end(std::move(error));
}

void Runner::end(Result<End> result) {
  ended_ = std::move(result);
}

}  // namespace skep::agent
