// Formats the progress and the results of `skep backup create`, `verify` and `prune`. Pure.

#pragma once

#include <string>

#include "coordinator/model/view/json_output.h"
#include "protocol/backup/job.h"

namespace skep::coordinator {

/// Returns "sw2: downloading [#######-------] 1.0 GiB / 2.0 GiB (12s)", without unknown parts.
std::string job_progress_text(const NodeId& node, const protocol::BackupJobProgress& progress,
                              Duration elapsed);

std::string backup_created_text(const NodeId& node, const protocol::BackupJobResult& result);
std::string backup_verified_text(const NodeId& node, const protocol::BackupJobResult& result);
std::string prune_text(const protocol::PruneReport& report);

/// These return the members of packaging/schema/backup-create.json and backup-prune.json.
void backup_job_fields(Fields& f, const NodeId& node, const protocol::BackupJobResult& result);
void prune_fields(Fields& f, const protocol::PruneReport& report);

/// These return the output of `skep backup repair`. See packaging/schema/backup-repair.json.
std::string repository_repair_text(const protocol::RepositoryRepairReport& report);
void repository_repair_fields(Fields& f, const protocol::RepositoryRepairReport& report);

}  // namespace skep::coordinator
