// The file through which a command reports on the work that it does for an operation.
//
// The command holds a lock on it, which the kernel releases however the process ends. Neither side
// needs the other to be running, so there is no heartbeat to miss while the service restarts.

#pragma once

#include <string>
#include <vector>

#include "common/descriptor.h"
#include "common/result.h"
#include "coordinator/model/command_report.h"

namespace skep::coordinator {

class CommandFile {
 public:
  /// Creates and locks `directory`/command-TOKEN. The command counts as running from then on.
  static Result<CommandFile> create(const std::string& directory, const std::string& token);

  void set_activity(const std::string& activity);

  /// Stores the result durably, and releases the lock.
  void finish(const Result<void>& result);

 private:
  explicit CommandFile(Descriptor file) : file_(std::move(file)) {}
  void write(CommandReport report);

  Descriptor file_;
};

/// Reads the files of all commands. One that cannot be decoded counts as a report without a result.
CommandReports read_command_reports(const std::string& directory);

/// Removes the files of the commands that have ended, except those with the tokens `unrecorded`.
void remove_command_files(const std::string& directory, const std::vector<std::string>& unrecorded);

}  // namespace skep::coordinator
