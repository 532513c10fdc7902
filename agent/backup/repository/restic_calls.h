// The ways to run restic. All of them fail like ResticErrors::outcome().

#pragma once

#include <string>
#include <vector>

#include "agent/backup/repository/repository.h"
#include "agent/backup/restic/setup.h"

namespace skep::backup {

/// Creates a directory that only restic's `user` can enter.
Result<void> make_restic_directory(const std::string& path, std::optional<std::uint32_t> user);

/// Runs a command with little output, and returns that.
Result<std::string> run_restic(const ResticSetup& setup, const std::vector<std::string>& arguments);

/// Passes a command's output to `consume`, as Repository::download() describes. If the command
/// fails without any output, `consume` is not called.
Result<void> read_from_restic(const ResticSetup& setup, const std::vector<std::string>& arguments,
                              const Consumer& consume);

/// Passes each line of a command's output to `may_continue`. If that returns false, kills restic
/// and fails with Code::Refused. restic blocks until its messages have been read, so it is at most
/// four messages further by then.
Result<void> follow_restic(const ResticSetup& setup, const std::vector<std::string>& arguments,
                           const std::function<bool(std::string_view line)>& may_continue);

/// Runs `restic backup` as Repository::upload() describes, and returns its summary. `produce` is
/// called only once restic has opened and locked the repository.
Result<std::string> write_to_restic(const ResticSetup& setup, std::vector<std::string> arguments,
                                    const Producer& produce);

}  // namespace skep::backup
