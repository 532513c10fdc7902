// The files in which an agent persists its state. The coordinator also reads them, over SSH, before
// it installs an agent and when it adopts a cluster.

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/messages.h"

namespace skep::protocol {

/// The persistent state, as written by encode_state().
inline constexpr const char* kStatePath = "/var/lib/skep/state.json";
/// The last spec that the agent accepted, as written by encode().
inline constexpr const char* kSpecPath = "/var/lib/skep/spec";

/// A node that has any of these files was set up by Skep 0.1. It has no file at kStatePath, but it
/// may hold data and must not be treated as a new node.
inline constexpr std::array<const char*, 3> kFormat1Paths{
    "/var/lib/skep/kept", "/var/lib/skep/goal", "/var/lib/skep/claim"};

/// Returns the state as a JSON object, with its format version under "format".
std::string encode_state(const PersistentState& state);

/// The inverse of encode_state(). Ignores unknown keys and leaves missing ones at their defaults.
/// Fails with Code::Corrupt for malformed text, and with unsupported_state() for another format.
Result<PersistentState> decode_state(std::string_view text);

/// Returns the refusal (Reason::NodeStateUnsupported) for a node whose state has the given format.
Error unsupported_state(std::uint64_t format);

/// Returns shell commands that print a node's state for decode_state(), or nothing on a new node.
std::string print_state_script();

}  // namespace skep::protocol
