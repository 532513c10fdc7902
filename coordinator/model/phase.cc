#include "coordinator/model/phase.h"

#include <fmt/format.h>

namespace skep::coordinator {

std::string_view to_string(Phase phase) {
  static constexpr std::array<std::string_view, 8> kNames{
      "unknown", "absent", "booting", "reachable", "enrolled", "online", "lost", "refused"};
  return kNames.at(static_cast<std::size_t>(phase));
}

std::string_view to_string(PhaseEvent event) {
  static constexpr std::array<std::string_view, 10> kNames{
      "machine off", "machine on", "enrolled machine on", "ssh connected", "installed",
      "hello",       "silence",    "agent outdated",      "keys replaced", "refusal"};
  return kNames.at(static_cast<std::size_t>(event));
}

std::string format_phase_table() {
  std::string text;
  for (const PhaseTransition& row : kPhaseTransitions) {
    text += fmt::format("{:<10} {:<20} {:<10} {}\n", to_string(row.from), to_string(row.event),
                        to_string(row.to), row.message);
  }
  return text;
}

}  // namespace skep::coordinator
