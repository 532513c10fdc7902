// Whether replica clusters keep up, as a replica sees itself and as its source sees it.
//
// `series` is this cluster's release series of MariaDB, or empty if that is unknown.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/view/condition.h"
#include "coordinator/model/view/site_view.h"

namespace skep::coordinator {

/// Adds a condition if this cluster, which is a replica, does not keep up with its source.
void check_own_replication(const SiteView& site, const std::string& series, Conditions& conditions);

/// Adds a condition for each site that follows this one and is silent, lagging or broken.
void check_paired_replicas(const SiteView& site, const std::string& series, Conditions& conditions);

/// Returns the agents' error and the replica's position, as far as they are known.
std::vector<std::string> site_evidence(const SiteView& site);

}  // namespace skep::coordinator
