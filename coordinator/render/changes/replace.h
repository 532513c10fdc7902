// Explains what `skep replace` will do. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the explanation shown before the operator confirms. `view` must have all of the nodes.
std::string replace_text(const View& view, const ReplaceParams& params, const Style& style);

/// Returns the fix that `skep why` suggests for a lost node.
std::string replace_suggestion(const NodeId& node);

/// Returns the confirmation phrase, such as "replace sw2 of vega".
std::string replace_phrase(const std::string& cluster, const std::string& node);

}  // namespace skep::coordinator
