// Worker: threads that make the blocking calls; each answer comes back to the loop as an event.

#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <thread>
#include <vector>

#include "common/mailbox.h"
#include "coordinator/core/core.h"

namespace skep::coordinator {

/// Calls to provider and installer at once: the installer's ssh sessions.
inline constexpr std::size_t kMaxWorkers = 16;
/// Answers of workers that the loop has not taken yet; one a call, so kWorkers would do.
inline constexpr std::size_t kMaxQueuedJobs = 256;

class WorkerPool {
 public:
  using Job = std::function<Event()>;

  WorkerPool() : jobs_(kMaxQueuedJobs), results_(kMaxQueuedJobs) {}
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;
  /// Waits for the calls under way; what was not begun is dropped.
  ~WorkerPool();

  /// CHECKed: never more at once than a mailbox holds, since a node has one call at a time.
  void submit(Job job);

  /// Polled and emptied by the loop.
  Mailbox<Event>& results() { return results_; }

 private:
  Mailbox<Job> jobs_;
  Mailbox<Event> results_;
  std::atomic<bool> stopping_ = false;
  std::vector<std::thread> threads_;  // made as they are needed, kWorkers at most
};

}  // namespace skep::coordinator
