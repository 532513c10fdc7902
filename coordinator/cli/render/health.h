// Health on the screens: remarks as lines, verdicts as documents.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

/// "critical for 3 min 20 s: its component is non-Primary"; without a time what has just begun.
std::string describe_condition(const ActiveCondition& condition);

/// Below the table of `status`: what is found on each node, then of the cluster; empty: all is
/// well.
std::string conditions_text(const View& view, const Style& style);

Json verdict_json(const Verdict& verdict);

}  // namespace skep::coordinator
