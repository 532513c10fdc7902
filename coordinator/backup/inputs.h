// Reads the files that the section `backup` refers to, with the operator's permissions. Errors have
// Reason::BackupInputUnavailable unless noted otherwise, and never quote a file.

#pragma once

#include <map>
#include <string>
#include <string_view>

#include "coordinator/cluster/cluster_context.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// Fails with Reason::NoBackups unless the cluster has a repository.
Result<void> require_backups(const ClusterContext& context);

/// Returns backup.password_file, or else the path of backup.password beside skep.yaml.
std::string backup_password_path(const ClusterContext& context);

/// Returns whether there is no password yet, so that `skep up` would generate one.
bool lacks_backup_password(const ClusterContext& context);

/// Creates the password file, unless another command has just done so.
Result<void> create_backup_password(const ClusterContext& context, const Secret& password);

/// Reads all files except that of the password.
Result<protocol::RepositoryAccess> read_repository_login(const BackupConfig& backup);

/// Reads all files. If the default password file has been moved away, uses the copy in the state
/// directory. It never generates a password.
Result<protocol::RepositoryAccess> read_backup_inputs(const ClusterContext& context);

/// Like read_backup_inputs(), but with the location and the login of backup.prune if that is set.
/// Fails with Reason::PruneLoginOnNode if they are those of the nodes.
Result<protocol::RepositoryAccess> read_prune_inputs(const ClusterContext& context);

/// Parses lines of the form `[export] NAME=VALUE`. A value may be quoted, and nothing is expanded.
/// Errors name backup.`key`.
Result<std::map<std::string, Secret>> parse_backup_environment(
    std::string_view text, const std::string& key = "environment_file");

}  // namespace skep::coordinator
