// A bounded, thread-safe queue with a descriptor that an event loop can poll.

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

/// Event loops and their workers communicate through mailboxes instead of sharing state.
template <typename Item>
class Mailbox {
 public:
  explicit Mailbox(std::size_t limit)
      : limit_(limit), descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    CHECK(descriptor_ >= 0, "cannot create an eventfd");
  }
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;
  ~Mailbox() { ::close(descriptor_); }

  /// Appends `item`. Drops it and returns false if the mailbox is full or closed.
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

  /// Blocks until an item is available. Returns nullopt once the mailbox is closed and empty.
  std::optional<Item> take() {
    std::unique_lock lock(mutex_);
    arrived_.wait(lock, [this] { return closed_ || !items_.empty(); });
    return pop();
  }

  /// Returns the next item without blocking, or nullopt if there is none. When descriptor() is
  /// readable, call this until it returns nullopt.
  std::optional<Item> try_take() {
    const std::lock_guard lock(mutex_);
    if (items_.size() <= 1) clear_signal();
    return pop();
  }

  bool empty() const {
    const std::lock_guard lock(mutex_);
    return items_.empty();
  }

  /// Rejects further items and wakes all readers. Queued items can still be taken.
  void close() {
    {
      const std::lock_guard lock(mutex_);
      closed_ = true;
    }
    arrived_.notify_all();
    signal();
  }

  /// Returns a descriptor that is readable while there may be items. Only try_take() resets it.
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
