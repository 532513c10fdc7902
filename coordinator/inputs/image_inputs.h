// Gathers what the nodes need to get their images: Skep's archives, and the logins of registries.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/request.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Checks that the archives of skep.yaml's images are intact, and that the registries' passwords
/// can be read. Takes about a second.
Result<void> check_images(const ClusterContext& context);

/// Checks the archives that `request` will deliver: all of them if it sets up a machine, and
/// otherwise those of changed images. A missing archive thus never keeps a cluster from recovering.
Result<void> check_needed_archives(const ClusterContext& context, const Ledger& ledger,
                                   const Request& request);

/// Copies the registries' passwords to the state directory, where the service can read them. If
/// this user may only talk to the service, prints a warning and leaves the earlier copies in place.
Result<void> copy_registry_passwords(const ClusterContext& context);

/// Appends a line for each password file that differs from its copy. Commands are not compared,
/// because they often print a new token each time.
Result<void> add_registry_changes(const ClusterContext& context, std::vector<PlanLine>& lines);

/// Returns the value for Config::image_sources. It omits a login whose password has no copy yet.
Result<protocol::ImageSources> load_image_sources(const ClusterContext& context);

}  // namespace skep::coordinator
