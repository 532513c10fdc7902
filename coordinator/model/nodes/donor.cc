#include "coordinator/model/nodes/donor.h"

#include <algorithm>
#include <array>

#include "common/explanation.h"
#include "common/machine_name.h"

namespace skep::coordinator {
namespace {

bool is_transfer_log_line(const std::string& line) {
  // These lines quote a client's statement, which is unrelated and may contain a password.
  if (line.find("Slave SQL: ") != std::string::npos) return false;
  constexpr std::array<std::string_view, 4> kMarks{"[ERROR]", "WSREP_SST", "State transfer to",
                                                   "Access denied"};
  return std::ranges::any_of(
      kMarks, [&](std::string_view mark) { return line.find(mark) != std::string::npos; });
}

}  // namespace

bool has_new_transfer_failure(const ReconcilerStatus* before, const protocol::Report& report) {
  const auto& failed = report.findings.galera.failed_transfer;
  return failed && before != nullptr && before->report.findings.galera.failed_transfer != failed;
}

NodeState* find_recent_donor(Fleet& fleet, const NodeId& joiner, Tick now) {
  NodeState* last = nullptr;
  for (NodeState& node : fleet.nodes) {
    if (node.name == joiner || node.phase != Phase::Online || !node.history.last_donor_at) continue;
    if (now - *node.history.last_donor_at > kMaxDonorAge) continue;
    if (last == nullptr || *node.history.last_donor_at > *last->history.last_donor_at) last = &node;
  }
  return last;
}

protocol::LogRequest donor_log_request(const NodeId& donor) {
  return {.container = "db-" + configured_name(donor).value, .lines = kDonorLogLines};
}

std::vector<std::string> donor_evidence(const NodeId& donor, const std::vector<std::string>& log) {
  std::vector<std::string> lines;
  for (const std::string& line : log) {
    if (!is_transfer_log_line(line)) continue;
    lines.push_back("donor " + donor.value + ": " + one_line(line).substr(0, kMaxDonorLineLength));
  }
  if (lines.size() > kMaxDonorEvidenceLines) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kMaxDonorEvidenceLines));
  }
  return lines;
}

}  // namespace skep::coordinator
