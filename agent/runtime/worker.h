// Worker: does what blocks, one order after another, and answers through a mailbox.

#pragma once

#include <memory>
#include <thread>

#include "agent/core/event.h"
#include "agent/runtime/executor.h"
#include "common/mailbox.h"
#include "common/time.h"

namespace skep::agent {

/// Where workers answer to.  Answers always find room; progress is dropped when it does not.
struct WorkerOutputs {
  Mailbox<EffectsCompleted>& results;
  Mailbox<EffectProgress>& progress;
};

class Worker {
 public:
  Worker(std::unique_ptr<Executor> executor, Mailbox<ExecuteEffects>& requests, WorkerOutputs outputs);

  /// Waits for one order and carries it out.  False: the mailbox was closed.
  bool step();

 private:
  void report_progress(EffectId id, std::string_view line);

  std::unique_ptr<Executor> executor_;
  Mailbox<ExecuteEffects>& requests_;
  WorkerOutputs outputs_;
  SystemClock clock_;
  Tick last_progress_{};  // the last line of progress
};

/// Every lane with a thread of its own.  Ends with the orders under way: tools, calls of the
/// engine and waits for a unit are cancelled, the rest is short.
class Workers {
 public:
  Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;
  ~Workers();

  /// False: too many wait on that lane.
  bool submit(ExecuteEffects request);
  /// Ends the call of the engine that this order of the long lane is, until heard() of it.  What
  /// may follow meanwhile are statements, which nothing ends.
  void cancel(EffectId id);
  void acknowledge(EffectId id);
  /// For the loop: poll the descriptors, then take until nothing comes.
  Mailbox<EffectsCompleted>& results() { return results_; }
  Mailbox<EffectProgress>& progress() { return progress_; }
  /// A member that is killed is gone from here well before its engine tells of it.
  const executor::HangupWatcher& member_hangups() const { return member_hangups_; }

 private:
  std::atomic<bool> cancel_{false};
  std::atomic<bool> cancel_long_{false};
  EffectId cancelled_id_ = 0;
  executor::HangupWatcher member_hangups_;
  Mailbox<EffectsCompleted> results_;
  Mailbox<EffectProgress> progress_;
  Mailbox<ExecuteEffects> quick_;
  Mailbox<ExecuteEffects> long_;
  Mailbox<ExecuteEffects> member_;
  Worker quick_worker_;
  Worker long_worker_;
  Worker member_worker_;
  std::thread quick_thread_;
  std::thread long_thread_;
  std::thread member_thread_;
};

}  // namespace skep::agent
