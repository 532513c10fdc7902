// The output of `skep top`. Pure.

#pragma once

#include <string>

#include "common/json.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a headline, the figures of each node and the longest-running statements. Columns that do
/// not fit the width are omitted from the right. Pass `view` through sanitize_view() first.
std::string top_text(const View& view, const Style& style);
Json top_json(const View& view);

}  // namespace skep::coordinator
