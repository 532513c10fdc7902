// The output of `skep top`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a headline, the figures of each node and the longest-running statements. Columns that do
/// not fit the width are omitted from the right. Pass `view` through sanitize_view() first.
std::string top_text(const View& view, const Style& style);
void top_fields(Fields& f, const View& view);

}  // namespace skep::coordinator
