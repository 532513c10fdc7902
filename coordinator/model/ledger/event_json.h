// The JSON form of ledger events, as used by commands, the control socket and state exports.

#pragma once

#include <vector>

#include "common/json.h"
#include "coordinator/model/ledger/ledger.h"

namespace skep::coordinator {

/// Returns an array of objects that match "event" in packaging/schema/common.json.
Json encode_events(const std::vector<LedgerEvent>& events);

/// The inverse of encode_events(). Missing or malformed values read as their defaults.
std::vector<LedgerEvent> decode_events(const Json& list);

}  // namespace skep::coordinator
