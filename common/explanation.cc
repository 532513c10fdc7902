#include "common/explanation.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "common/reasons/docker.h"
#include "common/reasons/galera.h"

namespace skep {
namespace {

struct ExplanationPart {
  std::string_view label;
  std::span<const std::string> lines;
};

std::array<ExplanationPart, 3> labelled_parts(const Explanation& explanation) {
  const std::span cause(&explanation.cause, explanation.cause.empty() ? 0U : 1U);
  return {{{"Cause", cause}, {"Evidence", explanation.evidence}, {"Fix", explanation.fix}}};
}

/// Replaces each line break, together with the indentation after it, by one space.
std::string unwrap_lines(std::string_view text) {
  std::string result;
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(" \n"), text.size()));
    if (text.empty()) return result;
    const std::string_view line = text.substr(0, text.find('\n'));
    result.append(result.empty() ? "" : " ").append(line);
    text.remove_prefix(line.size());
  }
}

}  // namespace

Error refusal(ReasonCode reason, std::string message, Explanation explanation) {
  return {Code::Refused, std::move(message), reason, std::move(explanation)};
}

bool requires_operator(ReasonCode reason) {
  return reason == Reason::AgentLockedOut || reason == Reason::MemberFrozen ||
         reason == Reason::SwarmCertificateExpired || reason == Reason::NoSpaceToSetAside;
}

std::string full_text(std::string_view message, const Explanation& explanation) {
  constexpr std::size_t kLabelWidth = 10;
  std::string text(message);
  for (const ExplanationPart& part : labelled_parts(explanation)) {
    std::string label(part.label);
    for (const std::string& line : part.lines) {
      label.resize(kLabelWidth, ' ');
      text.append("\n  ").append(label).append(line);
      label.clear();
    }
  }
  return text;
}

std::string full_text(const Error& error) {
  return full_text(error.message, error.explanation);
}

std::string one_line(std::string_view message, const Explanation& explanation) {
  std::string text = unwrap_lines(message);
  for (const ExplanationPart& part : labelled_parts(explanation)) {
    std::string separator = text.empty() ? "" : text.ends_with('.') ? " " : ". ";
    separator.append(part.label).append(": ");
    for (const std::string& line : part.lines) {
      text.append(separator).append(unwrap_lines(line));
      separator = text.ends_with('.') || text.ends_with(':') ? " " : ", ";
    }
  }
  return text;
}

std::string one_line(const Error& error) {
  return one_line(error.message, error.explanation);
}

}  // namespace skep
