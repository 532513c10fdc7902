// Formats the health of the cluster and its nodes from a status snapshot (View). A condition is a
// health problem that has been detected and has not yet cleared. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/json_output.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

/// Returns the node's status as a short colored label. skep(1) lists them under `status`.
std::string node_status_text(const View& view, const NodeView& node, const Style& style);

/// Returns a colored summary such as "DEGRADED, 2 of 3 members serving".
std::string cluster_status_text(const View& view, const Style& style);

/// Return the same labels for JSON, such as "in_maintenance" and "degraded".
std::string node_status_name(const View& view, const NodeView& node);
std::string cluster_status_name(const View& view);

/// Returns a colored label such as "WARNING".
std::string severity_text(Severity severity, const Style& style);

/// Returns "REASON (3m20s): message". A duration below one second is omitted.
std::string describe_condition(const ActiveCondition& condition);

/// Lists the active conditions and suggests `skep why`. Returns "" if everything is healthy.
std::string conditions_text(const View& view, const Style& style);

/// Returns the overall assessment of the cluster's health as a JSON object.
void verdict_fields(Fields& f, const Verdict& verdict);

}  // namespace skep::coordinator
