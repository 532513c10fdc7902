// Watches for the probes of other nodes, without binding a port.
//
// A packet socket sees a packet before the host's firewall does, and a raw socket sees it only if
// the firewall accepts it. Both get copies, so they also work on ports that are in use.
// Source: packet(7), raw(7).

#pragma once

#include <string_view>
#include <thread>
#include <vector>

#include "common/descriptor.h"
#include "common/result.h"
#include "protocol/report/inspection.h"

namespace skep::agent::inspect {

/// The first four bytes of a UDP probe, "skep". VXLAN and both gossip protocols discard it.
inline constexpr std::uint32_t kProbeMagic = 0x736b6570;

class ProbeCapture {
 public:
  /// `spec` must outlive this object.
  explicit ProbeCapture(const protocol::NodeSpec& spec) : spec_(spec) {}

  /// Starts watching on a thread. Fails with Code::Unavailable without CAP_NET_RAW.
  Result<void> start();
  /// Stops watching, and returns what has arrived from the peers of the spec.
  std::vector<protocol::Arrival> finish();

 private:
  struct Tap {
    Descriptor socket;
    bool behind_firewall = false;
  };

  void drain();
  void record(std::string_view packet, bool behind_firewall);

  const protocol::NodeSpec& spec_;
  std::vector<Tap> taps_;
  std::vector<protocol::Arrival> arrivals_;
  std::jthread reader_;  // Last, so that it is joined first.
};

}  // namespace skep::agent::inspect
