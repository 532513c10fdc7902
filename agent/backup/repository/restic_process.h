// One running restic process.

#pragma once

#include <sys/types.h>

#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "agent/backup/restic/setup.h"
#include "common/descriptor.h"
#include "common/result.h"

namespace skep::backup {

/// Descriptors for restic to inherit. Each is /dev/null if it is -1.
struct ResticStreams {
  int output = -1;   // Standard output.
  int content = -1;  // Descriptor 3.
  int commit = -1;   // Descriptor 4.
  /// Called on another thread. Returns true while restic has no content, or its output is unread.
  std::function<bool()> waits_for_caller;
};

/// restic is interrupted if it keeps retrying or stalls, and if the thread that started it ends.
///
/// A process in uninterruptible I/O cannot be killed, and calls then block for as long as that
/// lasts. ResticSetup::on_busy ceases, so that the caller's watchdog notices.
class ResticProcess {
 public:
  /// `setup` must outlive the object.
  static Result<std::unique_ptr<ResticProcess>> start(const ResticSetup& setup,
                                                      const std::vector<std::string>& arguments,
                                                      ResticStreams streams);

  /// Takes charge of the child `pid`, whose standard error can be read from `errors`.
  ResticProcess(const ResticSetup& setup, pid_t pid, Descriptor errors,
                std::function<bool()> waits_for_caller);
  ResticProcess(const ResticProcess&) = delete;
  ResticProcess& operator=(const ResticProcess&) = delete;
  ~ResticProcess() { interrupt(); }

  /// Gives restic a few seconds to remove its lock and exit, and then kills it. Does not block.
  void interrupt() { interrupted_ = true; }

  /// Ends restic without letting it take another step, so its lock stays. Does not block.
  void kill() { killed_ = true; }

  /// Waits for the end, and returns ResticErrors::outcome(). Call it at most once.
  Result<void> wait() { return outcome_.get(); }

 private:
  Result<void> supervise(pid_t pid);

  const ResticSetup& setup_;
  Descriptor errors_;
  std::function<bool()> waits_for_caller_;
  std::atomic<bool> interrupted_ = false;
  std::atomic<bool> killed_ = false;
  std::future<Result<void>> outcome_;  // Last, so that its thread is joined first.
};

}  // namespace skep::backup
