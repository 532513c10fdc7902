// Service: calls through the door with what every one of them needs: budget, login, and another
// try where that does no harm.

#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/random.h"
#include "common/time.h"
#include "coordinator/providers/softlayer/response.h"
#include "coordinator/providers/softlayer/rate_limiter.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {

/// What else the provider takes from the world.
struct Dependencies {
  const Clock& clock;
  Random& random;                       // called under the lock of who uses it
  std::function<void(Duration)> sleep;  // the thread's own sleep; a test's goes by at once
};

class ApiClient {
 public:
  /// What is referred to outlives it.  Credentials are asked for at the first call.
  ApiClient(HttpClient& client, Dependencies deps, std::function<Result<Credentials>()> credentials)
      : client_(client), deps_(std::move(deps)), load_credentials_(std::move(credentials)) {}

  /// An order is sent once, whatever comes of it; what else is sent up to kTriesMost times while
  /// the answer may be another the next time.
  ApiResponse call(const Request& request);

  /// Every page, each guest once; what does not fit domain and names is left out again, since a bad
  /// filter is ignored by the service.  `hostnames` empty: all of the domain.  Code::Unavailable:
  /// the list changed whenever it was read, so that a guest may be missing.
  Result<std::vector<Guest>> guests(const std::string& domain, std::span<const NodeId> hostnames);
  /// Nothing: there is none of that id.
  Result<std::optional<Guest>> guest(GuestId id);

 private:
  ApiResponse send(const Request& request);
  /// Nothing: the list changed between two pages.
  Result<std::optional<std::vector<Guest>>> read_pages(const std::string& domain,
                                                       std::span<const NodeId> hostnames);
  Result<Login> login();
  Result<void> ensure_token();
  Duration retry_delay(std::uint32_t attempt);
  Duration reserve_call();

  HttpClient& client_;
  Dependencies deps_;
  std::function<Result<Credentials>()> load_credentials_;
  std::mutex mutex_;  // guards what is below
  std::optional<Credentials> credentials_;
  std::optional<Token> token_;
  RateLimiter rate_limiter_;
};

}  // namespace skep::coordinator::softlayer
