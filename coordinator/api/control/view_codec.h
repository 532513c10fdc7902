// Converts a View to and from JSON for the control socket. The keys are in model/view_fields.h.

#pragma once

#include "common/json.h"
#include "common/result.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// These instantiate encode_json() and decode_json() once for all callers.
/// decode_view() fails with Code::Invalid if a value has the wrong type or is out of range.
Json encode_view(const View& view);
Result<View> decode_view(const Json& json);

}  // namespace skep::coordinator
