// Encodes and decodes messages as MessagePack. README.md specifies the format.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/messages.h"

namespace skep::protocol {

struct Envelope {
  std::uint64_t sequence = 0;  // rises by one a message on a connection
  Message message;
  bool operator==(const Envelope&) const = default;
};

std::string encode(const Envelope& envelope);
std::string encode(std::uint64_t sequence, const Message& message);

/// Code::Invalid: not an envelope of ours, with what and where.  Code::NotFound:
/// a well-formed envelope of a kind or version that is not known here, to be
/// answered with a Refusal.  Never throws; obeys limits.h before it allocates.
Result<Envelope> decode(std::string_view bytes);

/// A Refusal of whatever version, also one that decode() does not take.  It is never answered: two
/// ends that do not speak one version would refuse one another's refusals for ever.
bool is_refusal(std::string_view bytes);

/// The format of a spec file on a node: [kStateFormat, spec]. Decoding fails with Code::Invalid;
/// for any other format, the reason is NodeStateUnsupported.
std::string encode(const NodeSpec& spec);
Result<NodeSpec> decode_node_spec(std::string_view bytes);

}  // namespace skep::protocol
