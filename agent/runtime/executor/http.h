// Http: one call after another over a unix socket or loopback.  The only place that knows curl's
// easy interface.

#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "agent/effects/effect.h"
#include "common/time.h"

namespace skep::agent::executor {

/// A unix socket or loopback: connected at once, or not at all.
inline constexpr Duration kHttpConnectTimeout{2'000};

struct HttpCall {
  std::string method;
  std::string url;          // "http://docker/v1.41/info"
  std::string unix_socket;  // empty: TCP
  std::string body;         // JSON; empty: none
  Duration timeout{10'000};
  Duration idle_timeout{0};  // 0: none; else the answer is a stream of which head and tail are kept
};

/// Keeps its connections; for one thread.
class Http {
 public:
  /// `cancel` outlives us; set, it ends a call that is under way.
  explicit Http(const std::atomic<bool>& cancel);
  Http(const Http&) = delete;
  Http& operator=(const Http&) = delete;
  ~Http();

  /// Any status is an answer.  Code::Unavailable: nobody answers there.
  /// Code::TimedOut: deadline or silence.  Code::Invalid: larger than kHttpBodyMax.
  Result<HttpResult> call(const HttpCall& call);

  /// Value of a header of the last answer; empty where there was none.
  std::string header(const std::string& name) const;

 private:
  struct Handle;
  const std::atomic<bool>& cancel_;
  std::unique_ptr<Handle> handle_;
};

}  // namespace skep::agent::executor
