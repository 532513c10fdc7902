#include "coordinator/cli/render/why.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/render/health.h"
#include "coordinator/cli/render/node_document.h"
#include "coordinator/model/json_output.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kIndent = 9;  // "  seen   "

void block(std::string& text, const std::string& label, const std::vector<std::string>& lines,
           const Style& style) {
  std::string head = pad("  " + label, kIndent);
  for (const std::string& line : lines) {
    for (const std::string& piece : wrap(line, std::max<std::size_t>(style.width, 40) - kIndent)) {
      text += head + piece + "\n";
      head = std::string(kIndent, ' ');
    }
  }
}

void next_block(std::string& text, const std::vector<std::string>& next) {
  std::string head = pad("  next", kIndent);
  for (const std::string& line : next) {
    text += head + line + "\n";
    head = std::string(kIndent, ' ');
  }
}

bool refused_at_a_room(const NodeView& node) {
  return std::ranges::any_of(node.rooms, [&](const RoomView& room) {
    return room.state == protocol::RoomState::Refused && room.reason == node.why.reason;
  });
}

}  // namespace

std::string state_words(const NodeView& node) {
  const std::string stage(protocol::to_string(node.stage));
  switch (node.beside) {
    case Beside::Lost:
      // Of one that this command never heard, the ledger knows only when another one last did.
      return (node.health
                  ? "lost for " + long_age(node.seen.value_or(node.since))
                  : "lost; last heard " + long_age(node.seen.value_or(node.since)) + " ago") +
             "; before that " + stage;
    case Beside::Refused:
      return (refused_at_a_room(node) ? "refused at " : "refused: ") + node.beside_words;
    case Beside::Paused:
      return "paused " + node.beside_words;
    case Beside::Stopped:
      return std::string(stage_word(node)) +
             (node.beside_words.empty() ? "" : ": " + node.beside_words);
    case Beside::None:
      break;
  }
  return stage + (node.doing.empty() ? "" : " for " + long_age(node.since) + ": " + node.doing);
}

std::string last_refusal(const std::vector<LedgerEvent>& events) {
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    if (event->kind == EventKind::StageReached) continue;
    if (event->kind != EventKind::NodeRefused && event->kind != EventKind::SshFailed) return "";
    return (event->kind == EventKind::NodeRefused ? "refused at " : "at ") + clock_time(event->at) +
           " UTC: " + event->words;
  }
  return "";
}

std::string why_text(const NodeView& node, const Style& style) {
  std::string text = node.name.value + "  " + paint(style, stage_colour(node), state_words(node));
  text += "\n\n";
  std::vector<std::string> seen = node.why.explanation.evidence;
  for (const Remark& remark : node.verdict.remarks) seen.push_back(remark_words(remark));
  block(text, "seen", seen, style);
  block(text, "means", {node.why.explanation.cause}, style);
  block(text, "holds", {node.why.impact}, style);
  next_block(text, node.why.explanation.fix);
  return text;
}

Json why_document(const View& view, const NodeView& node) {
  Json document = json_envelope("why", view.cluster, view.at);
  document["node"] = node_document(node);
  document["reason"] = to_string(node.why.reason);
  document["summary"] = node.why.summary;
  document["duration_s"] = to_seconds(node.why.duration);
  document["evidence"] = node.why.explanation.evidence;
  document["cause"] = node.why.explanation.cause;
  document["impact"] = node.why.impact;
  document["fix"] = node.why.explanation.fix;
  return document;
}

}  // namespace skep::coordinator
