#include "agent/runtime/inspect/probe_sender.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>

#include "agent/runtime/inspect/probe_capture.h"
#include "common/ipv4.h"
#include "common/time.h"

namespace skep::agent::inspect {
namespace {

using protocol::IpProtocol;

/// Allows for one retransmission, which the kernel sends after a second.
constexpr Duration kTcpProbeTimeout{1'500};
/// Datagrams are repeated, so that a lost one does not look like a blocked port.
constexpr int kUdpRounds = 3;
constexpr Duration kUdpRoundInterval{50};
constexpr std::uint32_t kIpAndUdpHeaders = 28;
constexpr std::uint32_t kSmallProbeSize = 64;

sockaddr_in socket_address(const std::string& address, std::uint16_t port) {
  return {.sin_family = AF_INET,
          .sin_port = htons(port),
          .sin_addr = {htonl(parse_ipv4(address).value_or(0))}};
}

/// On failure the result is closed, so that every probe through it fails.
Descriptor bound_socket(const std::string& source, int type) {
  Descriptor socket(::socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const sockaddr_in from = socket_address(source, 0);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from) != 0) return {};
  return socket;
}

/// Returns the errno of a connection attempt, or 0 if it has succeeded.
int await_connection(const Descriptor& socket, Tick deadline) {
  const Duration left = std::max(Duration{0}, deadline - SystemClock().now().tick);
  pollfd entry{socket.get(), POLLOUT, 0};
  int error = ETIMEDOUT;
  socklen_t size = sizeof error;
  if (::poll(&entry, 1, static_cast<int>(left.count())) > 0)
    ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

void send_datagrams(const protocol::NodeSpec& spec, const protocol::Peer& peer,
                    std::span<const std::uint32_t> sizes) {
  const Descriptor socket = bound_socket(spec.self().private_address, SOCK_DGRAM);
  // Like VXLAN, let routers fragment the packets.
  const int mode = IP_PMTUDISC_DONT;
  ::setsockopt(socket.get(), IPPROTO_IP, IP_MTU_DISCOVER, &mode, sizeof mode);
  const auto send = [&](std::uint16_t port, std::uint32_t size) {
    std::string payload(size - kIpAndUdpHeaders, '\0');
    const std::uint32_t magic = htonl(kProbeMagic);
    std::memcpy(payload.data(), &magic, sizeof magic);
    const sockaddr_in to = socket_address(peer.private_address, port);
    ::sendto(socket.get(), payload.data(), payload.size(), 0,
             reinterpret_cast<const sockaddr*>(&to), sizeof to);
  };
  for (const std::uint16_t port : probed_ports(IpProtocol::Udp, peer, spec.swarm.kind))
    send(port, kSmallProbeSize);
  for (const std::uint32_t size : sizes) send(protocol::kVxlanPort, size);
}

}  // namespace

std::uint32_t interface_mtu(const std::string& source) {
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return 0;
  ifreq request{};
  for (const ifaddrs* entry = all; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != AF_INET) continue;
    const auto* address = reinterpret_cast<const sockaddr_in*>(entry->ifa_addr);
    if (parse_ipv4(source) == ntohl(address->sin_addr.s_addr))
      std::string_view(entry->ifa_name).copy(request.ifr_name, IFNAMSIZ - 1);
  }
  ::freeifaddrs(all);
  if (::ioctl(bound_socket(source, SOCK_DGRAM).get(), SIOCGIFMTU, &request) != 0) return 0;
  return static_cast<std::uint32_t>(std::min(request.ifr_mtu, IP_MAXPACKET));
}

std::vector<protocol::TcpAnswer> send_tcp_probes(const protocol::NodeSpec& spec,
                                                 std::span<const protocol::Peer> peers) {
  std::vector<std::pair<Descriptor, protocol::TcpAnswer>> attempts;
  for (const protocol::Peer& peer : peers) {
    for (const std::uint16_t port : probed_ports(IpProtocol::Tcp, peer, spec.swarm.kind)) {
      Descriptor socket = bound_socket(spec.self().private_address, SOCK_STREAM);
      const sockaddr_in to = socket_address(peer.private_address, port);
      if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0 ||
          errno == EINPROGRESS) {
        attempts.emplace_back(std::move(socket), protocol::TcpAnswer{peer.node, port});
      }
    }
  }
  const Tick deadline = SystemClock().now().tick + kTcpProbeTimeout;
  std::vector<protocol::TcpAnswer> answers;
  for (auto& [socket, answer] : attempts) {
    const int error = await_connection(socket, deadline);
    answer.connected = error == 0 || error == ECONNRESET || error == EPIPE;
    if (answer.connected || error == ECONNREFUSED) answers.push_back(answer);
  }
  return answers;
}

void send_udp_probes(const protocol::NodeSpec& spec, std::span<const protocol::Peer> peers,
                     std::vector<std::uint32_t> sizes) {
  const std::uint32_t mtu = interface_mtu(spec.self().private_address);
  std::erase_if(sizes, [mtu](std::uint32_t size) { return size < kSmallProbeSize || size > mtu; });
  for (int i = 0; i < kUdpRounds; ++i) {
    for (const protocol::Peer& peer : peers) send_datagrams(spec, peer, sizes);
    std::this_thread::sleep_for(kUdpRoundInterval);
  }
}

}  // namespace skep::agent::inspect
