// An isolated MariaDB server on the restored data of a job's container.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/backup/scratch/container.h"

namespace skep::backup {

class ScratchServer {
 public:
  /// Starts the server with the additional `options`, and waits until it accepts statements.
  /// There is no timeout, because the time depends on the data.
  static Result<ScratchServer> start(Container& container, const ScratchDirectory& scratch,
                                     std::vector<std::string> options);

  /// Like Container::query(). If the server has died, the error is that of the server.
  Result<std::vector<SqlRow>> query(std::string_view sql);

  /// Shuts the server down cleanly. Without this call, it is killed with its container.
  Result<void> stop();

  /// Kills the server with its container, which ends a query(). Thread-safe.
  void kill() { container_->kill(); }

 private:
  ScratchServer(Container& container, std::unique_ptr<Tool> server)
      : container_(&container), server_(std::move(server)) {}

  Error exit_error();

  Container* container_;
  std::unique_ptr<Tool> server_;
};

}  // namespace skep::backup
