// Mailbox: a bounded queue between two threads, with a descriptor that a loop can poll.

#pragma once

#include <sys/eventfd.h>
#include <unistd.h>

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "common/check.h"

namespace skep {

/// The only lock in our programs lives here.
template <typename Item>
class Mailbox {
 public:
  explicit Mailbox(std::size_t limit)
      : limit_(limit), descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    CHECK(descriptor_ >= 0, "no descriptor for a mailbox");
  }
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;
  ~Mailbox() { ::close(descriptor_); }

  /// False when it is full or closed; the letter is dropped then.
  bool put(Item item) {
    {
      const std::lock_guard lock(mutex_);
      if (closed_ || items_.size() >= limit_) return false;
      items_.push_back(std::move(item));
    }
    arrived_.notify_one();
    signal();
    return true;
  }

  /// Waits for a letter; nothing once it is closed and empty.
  std::optional<Item> take() {
    std::unique_lock lock(mutex_);
    arrived_.wait(lock, [this] { return closed_ || !items_.empty(); });
    return pop();
  }

  /// Without waiting.  Call until nothing comes after the descriptor became readable.
  std::optional<Item> try_take() {
    const std::lock_guard lock(mutex_);
    if (items_.size() <= 1) clear_signal();
    return pop();
  }

  bool empty() const {
    const std::lock_guard lock(mutex_);
    return items_.empty();
  }

  /// Wakes who waits; what lies in it can still be taken.
  void close() {
    {
      const std::lock_guard lock(mutex_);
      closed_ = true;
    }
    arrived_.notify_all();
    signal();
  }

  /// Readable while letters may lie in it; only for a reader that uses try_take().
  int descriptor() const { return descriptor_; }

 private:
  void signal() {
    constexpr std::uint64_t kOne = 1;
    [[maybe_unused]] const ssize_t written = ::write(descriptor_, &kOne, sizeof kOne);
  }
  void clear_signal() {
    std::uint64_t count = 0;
    [[maybe_unused]] const ssize_t bytes_read = ::read(descriptor_, &count, sizeof count);
  }
  std::optional<Item> pop() {
    if (items_.empty()) return std::nullopt;
    std::optional<Item> first(std::move(items_.front()));
    items_.pop_front();
    return first;
  }

  const std::size_t limit_;
  const int descriptor_;
  mutable std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Item> items_;
  bool closed_ = false;
};

}  // namespace skep
