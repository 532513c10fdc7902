// Replace: what a machine that goes takes with it, and what comes in its place.  Pure.

#pragma once

#include <string>

#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// `machine`: "container machine 10.77.0.12".  `left_out`: a recovery went on without this node.
std::string replace_text(const View& view, const NodeView& node, const std::string& machine,
                         bool excluded, const Style& style);

/// A line of `why`: the command, and what it does.
std::string replace_suggestion(const NodeId& node);

/// "replace sw2 of vega".
std::string replace_phrase(const std::string& cluster, const std::string& node);

}  // namespace skep::coordinator
