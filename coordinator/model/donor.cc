#include "coordinator/model/donor.h"

#include <algorithm>
#include <array>

#include "common/explanation.h"

namespace skep::coordinator {
namespace {

bool tells_of_a_transfer(const std::string& line) {
  // A client's statement that failed there is no part of it, and may hold a password.
  if (line.find("Slave SQL: ") != std::string::npos) return false;
  constexpr std::array<std::string_view, 4> kMarks{"[ERROR]", "WSREP_SST", "State transfer to",
                                                   "Access denied"};
  return std::ranges::any_of(
      kMarks, [&](std::string_view mark) { return line.find(mark) != std::string::npos; });
}

}  // namespace

bool tells_of_failed_transfer(const RoomSeen* before, const protocol::Report& report) {
  const auto& failed = report.found.galera.failed_transfer;
  return failed && before != nullptr && before->report.found.galera.failed_transfer != failed;
}

NodeState* last_donor(Fleet& fleet, const NodeId& joiner, Tick now) {
  NodeState* last = nullptr;
  for (NodeState& node : fleet.nodes) {
    if (node.name == joiner || node.phase != Phase::Speaking || !node.gave) continue;
    if (now - *node.gave > kDonorRemembered) continue;
    if (last == nullptr || *node.gave > *last->gave) last = &node;
  }
  return last;
}

protocol::LogWanted donor_log(const NodeId& donor) {
  return {.container = "db-" + donor.value, .lines = kDonorLog};
}

std::vector<std::string> what_it_says(const NodeId& donor, const std::vector<std::string>& log) {
  std::vector<std::string> lines;
  for (const std::string& line : log) {
    if (!tells_of_a_transfer(line)) continue;
    lines.push_back("its donor " + donor.value + ": " + one_line(line).substr(0, kDonorLine));
  }
  if (lines.size() > kDonorLines) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kDonorLines));
  }
  return lines;
}

}  // namespace skep::coordinator
