// Makes a data directory for the cluster from another server's mariadb-backup stream.
//
// Nothing of the stream is trusted. All programs that read it run in the job's container, and only
// the InnoDB tables of applications survive. The system schemas come from the cluster's image.

#pragma once

#include <functional>

#include "protocol/backup/receive.h"

namespace skep::backup {

/// Passes each status to `print`, and reads protocol::kFinishReceiving from `commands`. Returns
/// once the agent has taken the copy, or `commands` has ended. Fails with
/// Reason::ImportSourceIncompatible if the stream cannot be used, and with Reason::DiskTooSmall.
Result<void> receive_stream(
    const protocol::ReceiveRequest& request, int commands,
    const std::function<Result<void>(const protocol::ReceiveStatus&)>& print);

}  // namespace skep::backup
