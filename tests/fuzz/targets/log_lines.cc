// The target for container logs, in which any client can place text.

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/health/log_tail.h"
#include "agent/runtime/watchers/log_follower.h"
#include "common/check.h"
#include "coordinator/model/nodes/donor.h"
#include "tests/fuzz/targets/targets.h"

namespace skep::fuzz {
namespace {

/// Wraps a line of less than 255 bytes in Docker's header for stderr.
std::string log_frame(const std::string& line) {
  return std::string{2, 0, 0, 0, 0, 0, 0, static_cast<char>(line.size() + 1)} + line + "\n";
}

std::vector<std::string> follow_log(std::string_view stream, std::size_t packet_size) {
  std::vector<std::string> lines;
  agent::LogFrameParser parser;
  for (std::size_t at = 0; at < stream.size(); at += packet_size)
    parser.add(stream.substr(at, packet_size), [&](auto line) { lines.emplace_back(line); });
  return lines;
}

bool read_container_log(std::string_view stream) {
  const std::vector<std::string> lines = follow_log(stream, stream.size());
  CHECK(lines == follow_log(stream, 7), "the lines depend on packet boundaries");
  for (const std::string& line : lines) agent::database::is_synced_line(line);
  agent::database::recovered_position(lines);

  const agent::EffectResult response = agent::HttpResult{200, std::string(stream)};
  coordinator::donor_evidence(NodeId("sw1"), agent::read_log_lines(response));
  return agent::docker::read_log(response, "2026-11-25T10:00:00Z") && !lines.empty();
}

}  // namespace

Target log_lines() {
  return {{log_frame("2026-11-25 10:00:01 2 [Note] WSREP: Synchronized with group, ready for "
                     "connections") +
               log_frame("WSREP_SST: [ERROR] Cleanup after exit with status: 32"),
           log_frame("2026-11-25T10:00:01.5Z [ERROR] WSREP: Process completed with error"),
           log_frame("recovered 6f1c2a3e-0b1d-11f0-9c4e-7a1b2c3d4e5f:42")},
          read_container_log};
}

}  // namespace skep::fuzz
