// Edits the bitmap in which Docker marks the addresses of a subnet that are in use.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace skep::agent::endpoints {

/// Returns the bitmap's `record` with the address at `offset` in the subnet marked as free. Returns
/// nullopt if it is free already, or if the record is malformed.
///
/// A record is {"id":"...","sequence":"BASE64"}. The sequence has the number of all addresses and
/// of free ones (8 bytes each), followed by runs: a 32-bit block, and its repetitions in 8 bytes.
/// Numbers and bits are in big-endian order. Source: libnetwork, package bitseq.
std::optional<std::string> release_address(const std::string& record, std::uint32_t offset);

}  // namespace skep::agent::endpoints
