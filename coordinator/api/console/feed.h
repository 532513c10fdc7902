// What the console shows: the latest version of each document, and the last hour of samples.

#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/time.h"

namespace skep::coordinator {

inline constexpr Duration kConsoleSampleInterval{5'000};
inline constexpr Duration kConsoleHistoryLength{std::chrono::hours(1)};
/// A status arrives every second, except for up to 3 s while agents connect to a new coordinator.
inline constexpr Duration kConsoleStaleAfter{5'000};

/// Thread-safe. No method waits for a client or for another thread's rendering.
class ConsoleFeed {
 public:
  using Render = std::function<Json()>;

  /// What one stream has received so far.
  struct Cursor {
    std::map<std::string, std::size_t> digests;
    Tick last_sample = Tick::min();
    std::optional<Tick> last_batch;
  };

  /// Replaces a document. `render` runs at most once, on the thread of the first client that needs
  /// the document, so it must own what it reads. It returns null if there is no document.
  void publish(const std::string& name, Render render);
  /// Calls `render` and stores the sample, unless the last one is too recent.
  void sample(const Render& render, Tick now);
  /// Records that the documents are current, or that they cannot be updated because of `cause`.
  void mark_live(Tick now);
  void mark_stale(std::string cause);
  /// Returns whether a client has read something in the last minute.
  bool is_in_use(Tick now) const;

  /// Returns a document as one line of JSON, or "" if there is none.
  std::string read(const std::string& name, Tick now);
  /// Returns the server-sent events that follow `cursor`, possibly none, and advances it.
  std::string read_events(Cursor& cursor, Tick now);

 private:
  struct Document {
    std::string text;
    std::size_t digest = 0;  // Ignores the time of the document.
  };
  struct Sample {
    Tick at;
    std::string text;
  };

  // These require the mutex.
  std::vector<std::string> samples_after(Tick last, Tick now) const;
  std::string history_text(Tick now) const;
  std::string source_text(Tick now) const;

  mutable std::mutex mutex_;
  std::map<std::string, std::shared_future<Document>> documents_;
  std::deque<Sample> samples_;
  std::optional<Tick> live_at_;
  std::string stale_cause_;
  std::optional<Tick> read_at_;
};

}  // namespace skep::coordinator
