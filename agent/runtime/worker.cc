#include "agent/runtime/worker.h"

#include <cstddef>

#include "agent/effects/limits.h"

namespace skep::agent {
namespace {

/// For each worker. A reconciler requests at most a dozen probes at a time.
constexpr std::size_t kMaxQueuedRequests = 256;
/// Enough for every queued and running request of all workers.
constexpr std::size_t kMaxQueuedResults = kLaneCount * (kMaxQueuedRequests + 1);
/// Further progress lines are dropped until the event loop catches up.
constexpr std::size_t kMaxQueuedProgress = 64;

}  // namespace

Worker::Worker(std::unique_ptr<Executor> executor, Mailbox<ExecuteEffects>& requests,
               WorkerOutputs outputs)
    : executor_(std::move(executor)), requests_(requests), outputs_(outputs) {}

bool Worker::step() {
  auto request = requests_.take();
  if (!request) return false;
  const EffectId id = request->id;
  std::vector<EffectResult> results;
  for (const Effect& effect : request->effects) {
    // After one timeout, fail the rest of the batch at once, so that other requests are not
    // delayed.
    const bool timed_out =
        !results.empty() && !results.back() && results.back().error().code == Code::TimedOut;
    results.push_back(timed_out ? results.back()
                                : executor_->execute(effect, [this, id](std::string_view line) {
                                    report_progress(id, line);
                                  }));
  }
  CHECK(outputs_.results.put({id, std::move(results)}), "the result queue is full");
  return true;
}

void Worker::report_progress(EffectId id, std::string_view line) {
  const Tick now = clock_.now().tick;
  if (line.empty() || now - last_progress_ < kProgressInterval) return;
  last_progress_ = now;
  outputs_.progress.put({id, std::string(line.substr(0, kMaxReportTextBytes))});
}

Workers::LaneThread::LaneThread(std::unique_ptr<Executor> executor, WorkerOutputs outputs)
    : requests(kMaxQueuedRequests), worker(std::move(executor), requests, outputs), thread([this] {
        while (worker.step()) {
        }
      }) {}

Workers::Workers()
    : results_(kMaxQueuedResults),
      progress_(kMaxQueuedProgress),
      lanes_{LaneThread(make_executor(cancel_), {results_, progress_}),
             LaneThread(make_executor(cancel_long_), {results_, progress_}),
             LaneThread(make_executor(cancel_, &member_hangups_), {results_, progress_}),
             LaneThread(make_executor(cancel_), {results_, progress_})} {}

Workers::~Workers() {
  cancel_ = cancel_long_ = true;
  for (LaneThread& lane : lanes_) {
    // Discard the requests that have not started.
    while (lane.requests.try_take()) {
    }
    lane.requests.close();
  }
  for (LaneThread& lane : lanes_) lane.thread.join();
}

bool Workers::submit(ExecuteEffects request) {
  LaneThread& lane = lanes_[static_cast<std::size_t>(request.lane)];
  return lane.requests.put(std::move(request));
}

void Workers::cancel(EffectId id) {
  cancelled_id_ = id;
  cancel_long_ = true;
}

void Workers::acknowledge(EffectId id) {
  if (id == cancelled_id_) cancel_long_ = false;
}

}  // namespace skep::agent
