// Summarizes the cluster status for the command line, alerts and metrics. Pure.

#pragma once

#include <cstddef>
#include <string>

#include "coordinator/model/view.h"

namespace skep::coordinator {

/// "serves", "serves, one node short", "does not serve", "is down".
std::string describe_cluster(const View& view);
/// It gives a copy, or was desynced for a backup, and answers all the same; or it serves.
bool serves_clients(const NodeView& node);
std::size_t serving_count(const View& view);
std::size_t paused_count(const View& view);
/// All that should serve do, whatever is paused: what `status --exit-code` asks.
bool is_fully_serving(const View& view);
/// Every node stands where `up` was asked to bring it.
bool has_reached_target(const View& view);

/// Spells out 1 to 9 ("one" to "nine"). Larger numbers are written in digits.
std::string spell_number(std::size_t number);

}  // namespace skep::coordinator
