// Converts a View (a snapshot of the cluster's status) to and from JSON, so that a running
// coordinator can send it to other commands. The keys are in model/view/view_fields.h.

#pragma once

#include "common/json.h"
#include "common/result.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// These wrap the templates encode_json() and decode_json(), so that they are compiled only once.
/// decode_view() fails with Code::Invalid if a value has the wrong type or is out of range.
Json encode_view(const View& view);
Result<View> decode_view(const Json& json);

}  // namespace skep::coordinator
