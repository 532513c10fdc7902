#include "agent/reconcile/runner.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>

#include "agent/effects/results.h"
#include "common/reasons/agent.h"
#include "common/strings.h"

namespace skep::agent {
namespace {

/// Caps TimeoutAction::exponential. A timeout of two minutes grows to about an hour.
constexpr std::uint32_t kMaxTimeoutDoublings = 5;

using Source = Runner::Source;

constexpr std::size_t kTypicalFollowUpProbes = 4;

Source probe_source(const Effect& effect) {
  if (const auto* call = std::get_if<CallDocker>(&effect)) {
    return call->method == "GET" ? Source::Docker : Source::Other;
  }
  if (const auto* call = std::get_if<CallConsul>(&effect)) {
    return call->method == "GET" ? Source::Consul : Source::Other;
  }
  const bool local =
      std::holds_alternative<ReadFile>(effect) || std::holds_alternative<ListDirectory>(effect) ||
      std::holds_alternative<ReadKey>(effect) || std::holds_alternative<ValidateIdentity>(effect) ||
      std::holds_alternative<InspectIdentity>(effect) ||
      std::holds_alternative<InspectUnit>(effect);
  return local ? Source::Local : Source::Other;
}

std::string error_tail(const std::string& text) {
  constexpr std::size_t kMaxBytes = 400;
  return last_bytes(trim_right(text), kMaxBytes);
}

/// Fails on a nonzero exit status, an HTTP error status, or a body that contains `failure_marker`.
Result<void> check_change_result(const EffectResult& result, const std::string& failure_marker) {
  if (!result) return result.error();
  if (const auto* tool = std::get_if<ToolResult>(&*result); tool != nullptr && tool->status != 0) {
    return Error{Code::Unavailable, "exit status " + std::to_string(tool->status) + ": " +
                                        error_tail(tool->err.empty() ? tool->out : tool->err)};
  }
  // Docker returns 304 if the container is already in the requested state.
  if (const auto* http = std::get_if<HttpResult>(&*result);
      http != nullptr && (http->status < 200 || http->status >= 300) && http->status != 304) {
    return Error{Code::Unavailable, "status " + std::to_string(http->status) + ": " +
                                        docker_error_message(http->body)};
  }
  if (const auto* http = std::get_if<HttpResult>(&*result);
      http != nullptr && !failure_marker.empty() &&
      http->body.find(failure_marker) != std::string::npos) {
    return Error{Code::Unavailable, error_tail(http->body)};
  }
  return {};
}

bool has_timed_out(const Wait& wait, const WaitHistory& history) {
  const bool same_wait = wait.reason == history.reason && wait.progress == history.progress;
  if (!wait.on_timeout || !same_wait) return false;
  const auto doublings =
      wait.on_timeout->exponential ? std::min(history.timeouts, kMaxTimeoutDoublings) : 0;
  return history.elapsed >= wait.on_timeout->timeout * (1 << doublings);
}

}  // namespace

Runner::Runner(const Reconciler& reconciler, WaitHistory history)
    : reconciler_(reconciler), wait_history_(std::move(history)) {
  observe();
}

std::optional<Effect> Runner::next() const {
  if (outcome_) return std::nullopt;
  if (phase_ == Phase::Changing) return change_->effect;
  return probes_[order_[completed_].index];
}

std::vector<Effect> Runner::next_batch() {
  std::vector<Effect> batch;
  if (outcome_) return batch;
  if (phase_ == Phase::Changing) {
    batch.push_back(std::move(change_->effect));
    return batch;
  }
  batch.reserve(order_.size() - completed_);
  const Source source = order_[completed_].source;
  for (const ProbeOrder& probe : std::span(order_).subspan(completed_)) {
    if (!batch.empty() && (source == Source::Other || probe.source != source)) break;
    batch.push_back(std::move(probes_[probe.index]));
  }
  return batch;
}

void Runner::on_result(EffectResult result) {
  if (outcome_) return;
  if (phase_ == Phase::Changing) return on_change_result(result);
  results_[order_[completed_++].index] = std::move(result);
  if (completed_ < probes_.size()) return;
  if (phase_ == Phase::Observing) return on_probes_done();
  auto verified = reconciler_.verify(results_);
  if (!verified) return fail(std::move(verified).error(), Reason::VerificationFailed);
  finish(Outcome(Ready{}));
}

bool Runner::is_disruptive() const {
  return is_changing() && change_->disruptive;
}

bool Runner::modifies_node() const {
  return is_changing() && !change_->publish_only;
}

bool Runner::restores_service() const {
  return is_changing() && change_->restores_service;
}

void Runner::withhold(ReasonCode reason, const std::string& message, Duration recheck_after) {
  finish(Outcome(Wait{.reason = reason, .message = message, .recheck_after = recheck_after}));
}

std::string Runner::describe() const {
  switch (phase_) {
    case Phase::Observing:
      return "checking";
    case Phase::Changing:
      return change_->description;
    case Phase::Verifying:
      return "verifying";
  }
  return {};
}

Findings Runner::findings() const {
  if (!has_observation_) return {};
  return findings_ ? *findings_ : reconciler_.findings(observation_);
}

protocol::JoinTokens Runner::secrets() const {
  return has_observation_ ? reconciler_.secrets(observation_) : protocol::JoinTokens{};
}

void Runner::observe() {
  phase_ = Phase::Observing;
  follow_ups_added_ = false;
  set_probes(reconciler_.probes());
  if (probes_.empty()) on_probes_done();
}

void Runner::on_probes_done() {
  if (!follow_ups_added_) {
    follow_ups_added_ = true;
    add_probes(reconciler_.follow_up_probes(results_));
  }
  if (completed_ == probes_.size()) decide();
}

void Runner::set_probes(std::vector<Effect> effects) {
  probes_.clear();
  order_.clear();
  results_.clear();
  completed_ = 0;
  add_probes(std::move(effects));
}

void Runner::add_probes(std::vector<Effect> effects) {
  const std::size_t first = probes_.size();
  if (first == 0) {
    probes_ = std::move(effects);
  } else {
    std::ranges::move(effects, std::back_inserter(probes_));
  }
  order_.reserve(probes_.size());
  for (std::size_t i = first; i < probes_.size(); ++i)
    order_.push_back({probe_source(probes_[i]), i});
  std::ranges::sort(std::span(order_).subspan(first));
  results_.reserve(first == 0 ? probes_.size() + kTypicalFollowUpProbes : probes_.size());
  while (results_.size() < probes_.size()) results_.emplace_back(Done{});
}

void Runner::decide() {
  ++observations_;
  observation_.swap(results_);
  has_observation_ = true;
  auto [decision, found] = reconciler_.evaluate(observation_);
  findings_ = std::move(found);
  if (!decision) return fail(std::move(decision).error(), Reason::ObservationFailed);
  if (std::holds_alternative<Satisfied>(*decision)) return verify();
  if (auto* wait = std::get_if<Wait>(&*decision)) {
    if (!changes_.empty() || !has_timed_out(*wait, wait_history_))
      return finish(Outcome(std::move(*wait)));
    timed_out_ = true;
    decision = Change(std::move(wait->on_timeout->change));
  }
  auto& change = std::get<Change>(*decision);
  if (changes_.size() == kMaxChanges) {
    return finish(Error{Code::Internal,
                        "not converging: still needs to " + change.description + " after " +
                            std::to_string(kMaxChanges) + " changes",
                        Reason::TooManyChanges});
  }
  change_ = std::move(change);
  phase_ = Phase::Changing;
}

void Runner::verify() {
  phase_ = Phase::Verifying;
  set_probes(reconciler_.verification_probes());
  if (probes_.empty()) finish(Outcome(Ready{}));
}

void Runner::on_change_result(const EffectResult& result) {
  auto done = check_change_result(result, change_->failure_marker);
  if (done && !change_->followed_by.empty()) {
    change_->effect = std::move(change_->followed_by.front());
    change_->followed_by.erase(change_->followed_by.begin());
    return;
  }
  // If the same change fails again after a new observation, the failure is real.
  const bool reprobe = change_->reprobe_on_failure && failed_key_ != change_->retry_key;
  if (!done && !reprobe) {
    if (const auto tool = as<ToolResult>(result); tool && change_->diagnose) {
      Diagnosis diagnosis = change_->diagnose(*tool);
      if (diagnosis.recheck_after) return finish(Outcome(to_wait(diagnosis)));
      return fail(std::move(diagnosis.error), change_->failure_reason);
    }
    Error error = std::move(done).error().within(change_->description);
    error.explanation = change_->failure_explanation;
    return fail(std::move(error), change_->failure_reason);
  }
  failed_key_ = done ? std::nullopt : std::optional(change_->retry_key);
  // Failed attempts also count toward kMaxChanges.
  changes_.push_back(done ? change_->description
                          : change_->description + " (" + done.error().message + ")");
  observe();
}

void Runner::fail(Error error, ReasonCode default_reason) {
  if (error.reason == Reason::None) error.reason = default_reason;
  finish(std::move(error));
}

void Runner::finish(Result<Outcome> result) {
  outcome_ = std::move(result);
}

}  // namespace skep::agent
