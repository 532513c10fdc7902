// A fingerprint identifies a transaction on all members, which its GTID does not. See README.md.
//
// Its form is SEQNO.TIME.CRC. SEQNO is 0 for a transaction without an Xid, such as DDL. Equal ones
// are told apart by the suffix @SEQNO.COUNT: the last Xid before, and the distance from it. The
// suffix is missing if that Xid is not known, and from the records of Skep 1.0.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/time.h"

namespace skep::backup::binlog {

/// `previous` is the fingerprint of the cluster's transaction before this one, or empty.
std::string make_fingerprint(std::uint64_t seqno, Utc rows_time, std::uint32_t statement_crc,
                             std::string_view previous);

/// Returns Galera's seqno of the transaction, or else of the last one before it that has an Xid.
/// Returns 0 if neither is known. Unlike GTIDs, seqnos cannot be chosen by a client.
std::uint64_t seqno_of(std::string_view fingerprint);

/// Compares two fingerprints. Suffixes count only if both have one.
bool is_same_transaction(std::string_view a, std::string_view b);

}  // namespace skep::backup::binlog
