#include "agent/runtime/worker.h"

#include <cstddef>

#include "agent/effects/limits.h"

namespace skep::agent {
namespace {

/// Effects that wait for one worker: a room's looks are at most a dozen.
constexpr std::size_t kOrdersMax = 256;
/// What may wait for the loop: an answer for every order of the three workers.
constexpr std::size_t kAnswersMax = 3 * (kOrdersMax + 1);
/// Lines of progress that wait for the loop; more are dropped, the newest first.
constexpr std::size_t kProgressMax = 64;

}  // namespace

Worker::Worker(std::unique_ptr<Executor> executor, Mailbox<CarryOut>& orders, Outcomes outcomes)
    : executor_(std::move(executor)), orders_(orders), outcomes_(outcomes) {}

bool Worker::step() {
  auto order = orders_.take();
  if (!order) return false;
  const EffectId id = order->id;
  std::vector<Answer> answers;
  for (const Effect& effect : order->effects) {
    // Whoever was silent once is not waited for again: others wait behind this.
    const bool silent =
        !answers.empty() && !answers.back() && answers.back().error().code == Code::TimedOut;
    answers.push_back(silent ? answers.back()
                             : executor_->carry_out(
                                   effect, [this, id](std::string_view line) { tell(id, line); }));
  }
  CHECK(outcomes_.answers.put({id, std::move(answers)}), "an answer found no room");
  return true;
}

void Worker::tell(EffectId id, std::string_view line) {
  const Tick now = clock_.now().tick;
  if (line.empty() || now - told_ < kProgressEvery) return;
  told_ = now;
  outcomes_.progress.put({id, std::string(line.substr(0, kWordsMax))});
}

Workers::Workers()
    : answers_(kAnswersMax),
      progress_(kProgressMax),
      quick_(kOrdersMax),
      long_(kOrdersMax),
      member_(kOrdersMax),
      quick_worker_(make_executor(cancel_), quick_, {answers_, progress_}),
      long_worker_(make_executor(cancel_long_), long_, {answers_, progress_}),
      member_worker_(make_executor(cancel_, &member_hangups_), member_, {answers_, progress_}),
      quick_thread_([this] {
        while (quick_worker_.step()) {
        }
      }),
      long_thread_([this] {
        while (long_worker_.step()) {
        }
      }),
      member_thread_([this] {
        while (member_worker_.step()) {
        }
      }) {}

Workers::~Workers() {
  cancel_ = cancel_long_ = true;
  // Orders that were not begun are not begun any more.
  while (quick_.try_take()) {
  }
  while (long_.try_take()) {
  }
  while (member_.try_take()) {
  }
  quick_.close();
  long_.close();
  member_.close();
  quick_thread_.join();
  long_thread_.join();
  member_thread_.join();
}

bool Workers::put(CarryOut order) {
  switch (order.lane) {
    case Lane::Quick:
      return quick_.put(std::move(order));
    case Lane::Long:
      return long_.put(std::move(order));
    case Lane::Member:
      return member_.put(std::move(order));
  }
  return false;
}

void Workers::end_early(EffectId id) {
  ends_early_ = id;
  cancel_long_ = true;
}

void Workers::heard(EffectId id) {
  if (id == ends_early_) cancel_long_ = false;
}

}  // namespace skep::agent
