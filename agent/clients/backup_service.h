// The files and the command line of skep-backup (agent/backup), as the agent uses them. Pure.

#pragma once

#include <string>

#include "agent/effects/effect.h"
#include "protocol/backup/job.h"
#include "protocol/backup/settings.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::backup_service {

inline constexpr const char* kUnit = "skep-backup.service";
inline constexpr const char* kCacheDirectory = "/var/cache/skep-backup";
inline constexpr const char* kSpoolDirectory = "/var/lib/skep/backup";
inline constexpr const char* kRunDirectory = "/run/skep/backup";

/// Returns whether the service should run on the node.
bool is_wanted(const protocol::NodeSpec& spec);

/// Returns default settings unless is_wanted().
protocol::BackupSettings settings_of(const protocol::NodeSpec& spec);

/// Submits a job unless its ID is known, and prints its status.
RunTool submit_job(const protocol::BackupJobRequest& request);
/// Parses the result of submit_job(). Fails if the program could not run or has printed no status.
Result<protocol::BackupJobStatus> read_job_status(const EffectResult& result);
/// Has no effect on a job that has finished.
RunTool cancel_job(const std::string& id);

}  // namespace skep::agent::backup_service
