// The full-screen display of `skep top` and `skep status --watch`.

#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "coordinator/cli/invocation.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// A pure function that formats a sanitized view. What does not fit the terminal is cut off.
using ScreenRenderer = std::string (*)(const View& view, const Style& style);

/// Returns true if the output is text, and goes to a terminal that can redraw it.
bool can_show_live(const Invocation& invocation);

/// Shows the cluster until q or Ctrl-C is pressed, then restores the terminal and prints the last
/// view once more. Returns that view, if there was one. Fails like watch_view().
Result<std::optional<View>> show_live(const Invocation& invocation, const ClusterContext& context,
                                      ScreenRenderer render);

}  // namespace skep::coordinator
