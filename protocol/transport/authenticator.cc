#include "protocol/transport/authenticator.h"

#include <array>

namespace skep::protocol {
namespace {

// A ZAP request (RFC 27) has version, id, domain, address, identity, mechanism and credentials.
constexpr std::size_t kRequestFrames = 7;
constexpr std::size_t kKeyBytes = 32;

std::string z85(const std::string& raw) {
  std::array<char, 41> text{};
  zmq_z85_encode(text.data(), reinterpret_cast<const std::uint8_t*>(raw.data()), raw.size());
  return text.data();
}

/// Encodes a property (RFC 23). The name has a one-byte length, the value a 32-bit big-endian one.
std::string metadata(std::string_view name, std::string_view value) {
  std::string bytes(1, static_cast<char>(name.size()));
  bytes += name;
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    bytes += static_cast<char>(value.size() >> shift & 0xFFU);
  }
  bytes += value;
  return bytes;
}

}  // namespace

Authenticator::Authenticator(zmq::context_t& context) : socket_(context, zmq::socket_type::rep) {}

Result<std::unique_ptr<Authenticator>> Authenticator::open(zmq::context_t& context) {
  std::unique_ptr<Authenticator> authenticator(new Authenticator(context));
  RETURN_IF_ERROR(authenticator->socket_.set(ZMQ_LINGER, 0));
  if (auto bound = authenticator->socket_.bind("inproc://zeromq.zap.01"); !bound) {
    return std::move(bound).error();
  }
  return authenticator;
}

void Authenticator::admit(const NodeId& node, std::string_view public_key) {
  revoke(node);
  by_key_[std::string(public_key)] = node;
}

void Authenticator::revoke(const NodeId& node) {
  std::erase_if(by_key_, [&](const auto& pair) { return pair.second == node; });
}

std::optional<NodeId> Authenticator::identify(const std::string& user,
                                              const std::string& key) const {
  const auto found = by_key_.find(key);
  if (found == by_key_.end() || found->second.value != user) return std::nullopt;
  return found->second;
}

void Authenticator::handle_requests() {
  while (auto request = socket_.receive()) {
    const std::string id = request->size() > 1 ? (*request)[1].bytes : "";
    std::string key;
    if (request->size() == kRequestFrames && (*request)[5].bytes == "CURVE" &&
        (*request)[6].bytes.size() == kKeyBytes) {
      key = z85((*request)[6].bytes);
    }
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) {
      // Use status 300, because a peer never retries after 400 and its key may be admitted later.
      socket_.send({"1.0", id, "300", "unknown key", "", ""});
    } else {
      socket_.send({"1.0", id, "200", "OK", found->second.value, metadata("X-Key", key)});
    }
  }
}

}  // namespace skep::protocol
