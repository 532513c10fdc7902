#include "coordinator/runtime/worker_pool.h"

#include <utility>

#include "common/check.h"

namespace skep::coordinator {

WorkerPool::~WorkerPool() {
  stopping_ = true;
  jobs_.close();
  for (std::thread& thread : threads_) thread.join();
}

void WorkerPool::submit(Job job) {
  const bool queued = jobs_.put(std::move(job));
  CHECK(queued, "the job queue is full");
  if (threads_.size() == kMaxWorkers) return;
  threads_.emplace_back([this] {
    while (auto next = jobs_.take()) {
      if (stopping_) return;
      const bool delivered = results_.put((*next)());
      CHECK(delivered, "the result queue is full");
    }
  });
}

}  // namespace skep::coordinator
