#include "protocol/transport/authenticator.h"

#include <array>
#include <utility>

namespace skep::protocol {
namespace {

// A ZAP request (RFC 27) has version, id, domain, address, identity, mechanism and credentials.
// The router puts the sender and an empty frame before them.
constexpr std::size_t kRequestFrames = 9;
constexpr std::size_t kMaxUnanswered = 256;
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

Authenticator::Authenticator(zmq::context_t& context)
    : socket_(context, zmq::socket_type::router) {}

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
  std::erase_if(unanswered_, [&](const Request& request) {
    if (request.key == public_key) accept(request, node);
    return request.key == public_key;
  });
  handle_requests();  // Sending may have consumed the socket's notification of a new one.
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

// An unknown key is not refused, because a peer never retries after a refusal. Its handshake times
// out, unless the key is admitted first.
void Authenticator::handle_requests() {
  while (const auto frames = socket_.receive()) {
    if (frames->size() != kRequestFrames || (*frames)[7].bytes != "CURVE" ||
        (*frames)[8].bytes.size() != kKeyBytes)
      continue;
    Request request{(*frames)[0].bytes, (*frames)[3].bytes, z85((*frames)[8].bytes)};
    if (const auto found = by_key_.find(request.key); found != by_key_.end()) {
      accept(request, found->second);
      continue;
    }
    if (unanswered_.size() == kMaxUnanswered) unanswered_.pop_front();
    unanswered_.push_back(std::move(request));
  }
}

/// The reply is dropped if the connection has ended meanwhile.
void Authenticator::accept(const Request& request, const NodeId& node) {
  socket_.send({request.sender, "", "1.0", request.id, "200", "OK", node.value,
                metadata("X-Key", request.key)});
}

}  // namespace skep::protocol
