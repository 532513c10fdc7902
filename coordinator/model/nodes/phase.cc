#include "coordinator/model/nodes/phase.h"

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

}  // namespace skep::coordinator
