// Keeps a copy of the archive in classic.manager_image in the state directory, where the service
// can read it. These functions do nothing if skep.yaml names no archive.

#pragma once

#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Fails as install::read_saved_image() does.
Result<void> check_manager_archive(const Config& config);

/// Updates the copy. A failure is only printed, because the database does not need the image.
void copy_manager_archive(const ClusterContext& context);

/// Appends a line if the archive has another image than the copy.
void add_manager_archive_change(const ClusterContext& context, std::vector<PlanLine>& lines);

/// Appends the copy to `sources`, if there is one.
void add_manager_archive(const ClusterContext& context, protocol::ImageSources& sources);

}  // namespace skep::coordinator
