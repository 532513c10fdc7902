#include "tests/sim/unattended_period.h"

#include <algorithm>

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

bool all_serve(const View& view) {
  return std::ranges::all_of(view.nodes, [](const NodeView& node) {
    return node.stage == protocol::Stage::Serving && node.beside == Beside::None;
  });
}

/// Skep ends no member that serves where the others cannot spare it; `why` says how a person does.
bool is_to_be_ended(const NodeView& node) {
  return node.why.reason == Reason::MemberBlocksDockerRestart;
}

/// The service recovers nothing without a node that may hold the newest rows.
bool asks_for_a_name(const Remark& remark) {
  return remark.reason == Reason::OutageNodeNotInConfig;
}

/// These, a node that is refused, or what skep.yaml wants to be asked about.
bool needs_a_person(const View& view, const Config& config) {
  // He believes what it promises.
  const bool passes = std::ranges::any_of(view.nodes, [](const NodeView& node) {
    return node.why.reason == Reason::EvictedPeerRunning;
  });
  const bool is_out = !view.serves && view.running > 10s && !passes;
  if (is_out && config.recover != RecoverBy::Itself) return true;
  if (std::ranges::any_of(view.verdict.remarks, asks_for_a_name)) return true;
  return std::ranges::any_of(view.nodes, [&](const NodeView& node) {
    const bool drifts = node.health && !node.health->drift.empty();
    return node.beside == Beside::Refused || is_to_be_ended(node) ||
           (config.report_drift && drifts);
  });
}

}  // namespace

void Night::begin() {
  const auto& ended = coordinator_.ended();
  const bool stands = coordinator_.aim() == Aim::Up && ended && !ended->failed && all_serve(*ended);
  mends_ = stands && setting_.chance.percent(80);
  until_ =
      std::min(setting_.weather.heals, setting_.queue.now() + setting_.chance.between(5s, 90s));
  if (mends_) until_ = setting_.weather.heals;
  coordinator_.run({.aim = Aim::Watch});
}

bool Night::lasts(bool burdened) {
  // Another operator has come.
  if (coordinator_.aim() != Aim::Watch) until_.reset();
  if (!until_) return false;
  mends_ = mends_ && !burdened && coordinator_.ledger_is_right();
  coordinator_.run({.aim = Aim::Watch});
  if (!is_over()) return true;
  until_.reset();
  coordinator_.interrupt();
  return false;
}

bool Night::is_over() {
  if (setting_.queue.now() < *until_) return false;
  if (!mends_) return true;
  if (!coordinator_.runs()) return false;
  const View view = coordinator_.view();
  const bool well = all_serve(view) && view.verdict.severity < Severity::Warning;
  if (!well && !needs_a_person(view, coordinator_.as_read())) return false;
  ++setting_.tally.gates[well ? "night_ended_well" : "night_needed_a_person"];
  return true;
}

}  // namespace skep::sim
