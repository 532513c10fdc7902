#include "agent/runtime/inspect/probe_capture.h"

#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "common/ipv4.h"
#include "common/time.h"

namespace skep::agent::inspect {
namespace {

/// Enough for the longest IP header and the port numbers after it.
constexpr std::uint32_t kCapturedBytes = 64;
/// The buffer holds all probes of a large cluster, and a busy node's SYNs between two reads.
constexpr int kCaptureBufferSize = 8 << 20;
constexpr Duration kCaptureReadInterval{20};
constexpr int kMaxPacketsPerRead = 20'000;

/// Makes the kernel pass only UDP probes and TCP connection requests, so that the traffic of a busy
/// node is not copied.
bool attach_probe_filter(int socket) {
  sock_filter code[] = {
      BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),  // X = the length of the IP header
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(iphdr, protocol)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, IPPROTO_UDP, 0, 2),
      BPF_STMT(BPF_LD | BPF_W | BPF_IND, 8),  // The start of the UDP payload
      BPF_JUMP(BPF_JMP | BPF_JEQ, kProbeMagic, 3, 4),
      BPF_JUMP(BPF_JMP | BPF_JEQ, IPPROTO_TCP, 0, 3),
      BPF_STMT(BPF_LD | BPF_B | BPF_IND, offsetof(tcphdr, th_flags)),
      BPF_JUMP(BPF_JMP | BPF_JSET, TH_SYN, 0, 1),
      BPF_STMT(BPF_RET, kCapturedBytes),
      BPF_STMT(BPF_RET, 0),
  };
  const sock_fprog program{std::size(code), code};
  return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0;
}

}  // namespace

Result<void> ProbeCapture::start() {
  const std::array<std::array<int, 3>, 3> kinds{{{AF_PACKET, SOCK_DGRAM, htons(ETH_P_IP)},
                                                 {AF_INET, SOCK_RAW, IPPROTO_TCP},
                                                 {AF_INET, SOCK_RAW, IPPROTO_UDP}}};
  for (const auto& [family, type, number] : kinds) {
    Descriptor socket(::socket(family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, number));
    if (!socket.is_open() || !attach_probe_filter(socket.get()))
      return Error{Code::Unavailable, std::string("raw socket: ") + std::strerror(errno)};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUFFORCE, &kCaptureBufferSize, sizeof(int));
    taps_.push_back({std::move(socket), family == AF_INET});
  }
  // Discard what arrived before the filters were attached.
  drain();
  arrivals_.clear();
  reader_ = std::jthread([this](const std::stop_token& stop) {
    for (; !stop.stop_requested(); drain()) std::this_thread::sleep_for(kCaptureReadInterval);
  });
  return {};
}

std::vector<protocol::Arrival> ProbeCapture::finish() {
  reader_ = {};
  drain();
  return arrivals_;
}

void ProbeCapture::drain() {
  std::array<char, kCapturedBytes> buffer{};
  for (const Tap& tap : taps_) {
    for (int i = 0; i < kMaxPacketsPerRead; ++i) {
      const ssize_t size = ::recv(tap.socket.get(), buffer.data(), buffer.size(), 0);
      if (size < 0) break;
      record({buffer.data(), static_cast<std::size_t>(size)}, tap.behind_firewall);
    }
  }
}

void ProbeCapture::record(std::string_view packet, bool behind_firewall) {
  using protocol::IpProtocol;
  iphdr header{};
  if (packet.size() < sizeof header) return;
  std::memcpy(&header, packet.data(), sizeof header);
  // In both TCP and UDP, the destination port is the second 16-bit field.
  const std::size_t port_offset = std::size_t{header.ihl} * 4 + 2;
  std::uint16_t port = 0;
  if (packet.size() < port_offset + sizeof port) return;
  std::memcpy(&port, packet.data() + port_offset, sizeof port);
  port = ntohs(port);

  const auto kind = header.protocol == IPPROTO_TCP ? IpProtocol::Tcp : IpProtocol::Udp;
  const auto sender = std::ranges::find(spec_.peers, format_ipv4(ntohl(header.saddr)),
                                        &protocol::Peer::private_address);
  if (sender == spec_.peers.end() ||
      parse_ipv4(spec_.self().private_address) != ntohl(header.daddr))
    return;
  if (std::ranges::count(probed_ports(kind, spec_.self(), spec_.swarm.kind), port) == 0) return;

  auto arrival = std::ranges::find_if(arrivals_, [&](const protocol::Arrival& known) {
    return known.from == sender->node && known.protocol == kind && known.port == port;
  });
  if (arrival == arrivals_.end())
    arrival = arrivals_.insert(arrival, {.from = sender->node, .protocol = kind, .port = port});
  std::uint32_t& largest = behind_firewall ? arrival->largest_accepted : arrival->largest_seen;
  largest = std::max<std::uint32_t>(largest, ntohs(header.tot_len));
  if ((ntohs(header.frag_off) & IP_MF) != 0) arrival->fragmented = true;
}

}  // namespace skep::agent::inspect
