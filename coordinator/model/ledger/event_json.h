// The JSON form of ledger events, as used by commands, the control socket and state exports.

#pragma once

#include <vector>

#include "common/json.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/view/json_output.h"

namespace skep::coordinator {

void event_fields(Fields& f, const LedgerEvent& event);

/// Returns an array of such objects.
Json encode_events(const std::vector<LedgerEvent>& events);

/// The inverse of encode_events(). Missing or malformed values read as their defaults.
std::vector<LedgerEvent> decode_events(const Json& list);

}  // namespace skep::coordinator
