// Decides on the parameters of a restore of the whole cluster. Pure.

#pragma once

#include <string>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/config/config.h"
#include "coordinator/model/view/view.h"
#include "protocol/backup/target.h"

namespace skep::coordinator::restoring {

/// The members keep their settings unless the backup has another release series, in which case
/// they get those of skep.yaml. Fails with Reason::RestoreNeedsOtherSeries if skep.yaml names a
/// series other than the backup's.
Result<RestoreParams> make_params(const Config& config, const View& view,
                                  const protocol::ResolvedTarget& point,
                                  const RestoreOptions& options);

/// Returns the restore that an earlier command has left unfinished, or null.
const OperationView* find_unfinished(const View& view);

/// Returns whether `requested` means the `resolved` target of an unfinished restore, as far as that
/// can be told without the repository. The latest point does, although it keeps moving.
bool repeats_target(const protocol::RestoreTarget& requested,
                    const protocol::RestoreTarget& resolved);

}  // namespace skep::coordinator::restoring
