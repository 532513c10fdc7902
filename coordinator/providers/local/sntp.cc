#include "coordinator/providers/local/sntp.h"

#include <algorithm>
#include <cstdint>

namespace skep::coordinator::local {
namespace {

constexpr std::size_t kPacketSize = 48;
constexpr std::uint64_t kFrom1900To1970 = 2'208'988'800;
constexpr unsigned kClient = 3;
constexpr unsigned kServer = 4;
// Claim to be synchronized: the machines should follow this computer's clock even if it is wrong.
constexpr char kStratum = 2;
constexpr char kPrecision = -20;  // 2^-20 s
constexpr std::size_t kReference = 16;
constexpr std::size_t kOriginate = 24;
constexpr std::size_t kReceive = 32;
constexpr std::size_t kTransmit = 40;

void put(std::string& packet, std::size_t at, std::uint64_t value, std::size_t bytes) {
  for (std::size_t i = 0; i < bytes; ++i) {
    packet[at + i] = static_cast<char>(value >> (8 * (bytes - 1 - i)));
  }
}

void put_time(std::string& packet, std::size_t at, Utc now) {
  const auto millis = static_cast<std::uint64_t>(now.time_since_epoch().count());
  put(packet, at, millis / 1000 + kFrom1900To1970, 4);
  put(packet, at + 4, (millis % 1000 << 32U) / 1000, 4);
}

}  // namespace

std::optional<std::string> sntp_response(std::string_view request, Utc now) {
  if (request.size() < kPacketSize) return std::nullopt;
  const auto first = static_cast<unsigned char>(request[0]);
  const unsigned version = first >> 3U & 7U;
  if ((first & 7U) != kClient || version < 3 || version > 4) return std::nullopt;
  std::string response(kPacketSize, '\0');
  response[0] = static_cast<char>(version << 3U | kServer);
  response[1] = kStratum;
  response[2] = request[2];
  response[3] = kPrecision;
  put_time(response, kReference, now);
  // The client matches the response by its own transmit timestamp.
  std::copy_n(request.begin() + static_cast<std::ptrdiff_t>(kTransmit), 8,
              response.begin() + static_cast<std::ptrdiff_t>(kOriginate));
  put_time(response, kReceive, now);
  put_time(response, kTransmit, now);
  return response;
}

}  // namespace skep::coordinator::local
