// What a member of a paired cluster remembers about its gate (agent/site/README.md). Pure.
//
// The mark is the server's init_slave. So any session can read it, it outlasts a restart of the
// agent, and a restart of the server resets it to the one in the option file.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace skep::agent {

enum class GateState : std::uint8_t {
  Unmarked,  // The server has been running, and open, since before the cluster was paired.
  Open,
  Closing,  // Applications may still have sessions that can write.
  Closed,
};

struct SiteMark {
  GateState gate = GateState::Closed;
  std::uint64_t confirmed_epoch = 0;  // In this epoch, the site was confirmed as the primary.
  std::uint64_t closed_for = 0;       // The ID of the switch or forced promotion in progress.
  bool operator==(const SiteMark&) const = default;
};

/// Returns the value of init_slave.
std::string to_init_slave(const SiteMark& mark);
SiteMark parse_site_mark(std::string_view init_slave);

/// An SQL condition. If it is true, read_only is the gate's, and not an operator's.
inline constexpr std::string_view kIsGateShut = "@@global.init_slave LIKE '%@skep_gate = ''clos%'";

/// A closed member's gtid_cleanup_batch_size. The cleanup would fail there, after walking a list
/// that it never shortens. agent/live_import does it instead.
inline constexpr const char* kNoGtidCleanup = "2147483647";

/// Returns the lines of the option file with which a server starts closed.
std::vector<std::string> closed_gate_options();

}  // namespace skep::agent
