// Whether the cluster keeps up with the server that it is importing.

#pragma once

#include <optional>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/model/view/import_view.h"

namespace skep::coordinator {

/// Combines the members' reports. Returns nullopt unless the cluster is meant to follow a server.
std::optional<ImportView> assess_import(const PolicyInput& input);

void check_import(const PolicyInput& input, Conditions& conditions);

}  // namespace skep::coordinator
