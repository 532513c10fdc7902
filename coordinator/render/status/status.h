// The output of `skep status`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a headline, a table of the nodes and the current health problems. Pass the status
/// snapshot `view` through sanitize_view() first, because it contains untrusted text.
std::string status_text(const View& view, const Style& style);
void status_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
