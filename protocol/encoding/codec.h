// Encodes and decodes messages as MessagePack. README.md specifies the format.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/messages.h"
#include "protocol/version.h"

namespace skep::protocol {

struct Envelope {
  std::uint64_t sequence = 0;  // Increases by one with each message on a connection.
  Message message;
  std::uint32_t version = kVersion;
  bool operator==(const Envelope&) const = default;
};

std::string encode(const Envelope& envelope);
std::string encode(std::uint64_t sequence, const Message& message,
                   std::uint32_t version = kVersion);

/// Decodes untrusted input within the limits of limits.h. Never throws. Fails with Code::Invalid
/// for malformed input, and with Code::NotFound for an unknown kind or incompatible version, which
/// the caller should answer with a Refusal.
Result<Envelope> decode(std::string_view bytes);

/// Returns true for a Refusal of any version, even one that decode() rejects. Never answer one: two
/// incompatible peers would exchange refusals forever.
bool is_refusal(std::string_view bytes);

/// The format of a spec file on a node: [kStateFormat, spec]. Decoding fails with Code::Invalid;
/// for any other format, the reason is NodeStateUnsupported. The file has no recovery passphrase.
std::string encode(NodeSpec spec);
Result<NodeSpec> decode_node_spec(std::string_view bytes);

}  // namespace skep::protocol
