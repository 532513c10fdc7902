#include "agent/reconcilers/shared/quorum_recovery.h"

#include <sstream>

namespace skep::agent {

QuorumRecovery parse_recovery_marker(const std::optional<std::string>& text) {
  if (!text) return {};
  std::istringstream in(*text);
  std::uint64_t number = 0;
  std::string state_name;
  if (!(in >> number >> state_name)) return {};
  const auto state = protocol::parse_enum<QuorumRecoveryState>(state_name);
  return state ? QuorumRecovery{number, *state} : QuorumRecovery{};
}

Change write_recovery_marker(const std::string& path, const protocol::QuorumRecoverySpec& request,
                             QuorumRecoveryState state) {
  const std::string text =
      std::to_string(request.number) + " " + std::string(protocol::to_string(state));
  return {.description = "record quorum recovery " + text + " in " + path,
          .effect = ReplaceFile{.path = path, .text = text + "\n"}};
}

}  // namespace skep::agent
