// The output of `skep why`. A failed operation shows the same explanation for each problem node.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns a line such as "sw2 is lost: the agent is not responding (AgentSilent, for 3m20s)".
std::string node_headline(const View& view, const NodeView& node, const Style& style);

/// Returns the last SSH error or refusal in a node's `events` (oldest first), with its time.
/// Returns "" if the node has made progress since.
std::string describe_last_ssh_error(const std::vector<LedgerEvent>& events);

/// Appends `skep replace` to `fix` if the node is lost and may be replaced. It comes last, because
/// a machine that is only powered off comes back with its data.
void suggest_replacement(const View& view, const NodeView& node, std::vector<std::string>& fix);

/// Returns the headline, followed by the cause, evidence, impact and fix.
std::string why_text(const View& view, const NodeView& node, const Style& style);
void why_fields(Fields& f, const View& view, const NodeView& node);

}  // namespace skep::coordinator
