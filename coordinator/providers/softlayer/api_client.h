// The SoftLayer API client. Adds authentication, rate limiting, safe retries and paging to an
// HttpClient.

#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/random.h"
#include "common/time.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/softlayer/limits.h"
#include "coordinator/providers/softlayer/request.h"
#include "coordinator/providers/softlayer/response.h"

namespace skep::coordinator::softlayer {

/// Paces API calls to stay below SoftLayer's rate limit. Pure.
class RateLimiter {
 public:
  /// Reserves a slot for one call and returns how long to wait before making it.
  Duration reserve(Tick now);

  /// Delays further calls after SoftLayer has reported that its limit was exceeded.
  void on_rate_limited(Tick now);

 private:
  static constexpr Duration kCallInterval{1'000 / kCallsPerSecond};
  Tick next_;  // The time of the next free slot.
};

/// Time and randomness, which tests replace.
struct Dependencies {
  const Clock& clock;
  Random& random;                       // Each user calls it under its own mutex.
  std::function<void(Duration)> sleep;  // Blocks the calling thread.
};

/// Thread-safe. All calls block.
class ApiClient {
 public:
  /// `client` must outlive this object. `credentials` is not called until the first request.
  ApiClient(HttpClient& client, Dependencies deps, std::function<Result<Credentials>()> credentials)
      : client_(client), deps_(std::move(deps)), load_credentials_(std::move(credentials)) {}

  /// Sends an order at most once. Tries any other request up to kMaxAttempts times while the
  /// failure is transient.
  ApiResponse call(const Request& request);

  /// Lists the guests of `domain` that have one of `hostnames`, or all if that is empty. Filters
  /// the result again, because SoftLayer may ignore a filter. Fails with Code::Unavailable if the
  /// list changed during every attempt, since a guest could then be missing.
  Result<std::vector<Guest>> guests(const std::string& domain, std::span<const NodeId> hostnames);
  /// Fetches one guest. Returns nullopt if it does not exist.
  Result<std::optional<Guest>> guest(GuestId id);

 private:
  ApiResponse send(const Request& request);
  /// Returns nullopt if the list changed between two pages.
  Result<std::optional<std::vector<Guest>>> read_pages(const std::string& domain,
                                                       std::span<const NodeId> hostnames);
  Result<Login> login();
  Result<void> ensure_token();
  Duration retry_delay(std::uint32_t attempt);
  Duration reserve_call();

  HttpClient& client_;
  Dependencies deps_;
  std::function<Result<Credentials>()> load_credentials_;
  std::mutex mutex_;  // Guards the members below.
  std::optional<Credentials> credentials_;
  std::optional<Token> token_;
  RateLimiter rate_limiter_;
};

}  // namespace skep::coordinator::softlayer
