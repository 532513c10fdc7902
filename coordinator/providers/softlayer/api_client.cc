#include "coordinator/providers/softlayer/api_client.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/backoff.h"

namespace skep::coordinator::softlayer {

Duration RateLimiter::reserve(Tick now) {
  // Idle time accumulates credit for at most kMaxBurst calls.
  next_ = std::max(next_, now - kCallInterval * (kMaxBurst - 1));
  const Duration wait = std::max(next_ - now, Duration{0});
  next_ += kCallInterval;
  return wait;
}

void RateLimiter::on_rate_limited(Tick now) {
  next_ = std::max(next_, now + kFirstRetryDelay);
}

Duration ApiClient::reserve_call() {
  const std::lock_guard guard(mutex_);
  return rate_limiter_.reserve(deps_.clock.now().tick);
}

Result<void> ApiClient::ensure_token() {
  const Tick now = deps_.clock.now().tick;
  if (token_ && now + kTokenRenewalMargin < token_->expires_at) return {};
  Result<Token> token = Error{Code::Unavailable, "no token yet"};
  if (token_ && !token_->refresh.empty()) {
    token = parse_token(client_.send(refresh_token(token_->refresh), {}), now);
  }
  // Refresh tokens expire too, so fall back to the API key.
  if (!token) token = parse_token(client_.send(token_for_key(credentials_->key), {}), now);
  if (!token) return std::move(token).error();
  token_ = std::move(*token);
  return {};
}

Result<Login> ApiClient::login() {
  const std::lock_guard guard(mutex_);
  if (!credentials_) {
    ASSIGN_OR_RETURN(credentials_, load_credentials_());
  }
  if (!credentials_->uses_iam) return Login{.user = credentials_->user, .key = credentials_->key};
  RETURN_IF_ERROR(ensure_token());
  return Login{.bearer = token_->bearer};
}

/// Sends the request, and once more with a new token if the token expired. Never resends an order.
ApiResponse ApiClient::send(const Request& request) {
  ApiResponse response;
  for (int i = 0; i < 2; ++i) {
    const auto auth = login();
    if (!auth) {
      const bool denied = auth.error().code == Code::Denied;
      return {.status = denied ? ApiStatus::NoCredentials : ApiStatus::NotSent,
              .message = auth.error().message};
    }
    if (const Duration wait = reserve_call(); wait.count() > 0) deps_.sleep(wait);
    response = parse_response(client_.send(request, *auth));
    // For an order, "not found" may refer to the guest that it has just created.
    if (request.kind == RequestKind::Order && response.status == ApiStatus::NotFound) {
      response.status = ApiStatus::Indeterminate;
    }
    const bool expired = response.status == ApiStatus::TokenExpired && !auth->bearer.empty();
    if (!expired) break;
    const std::lock_guard guard(mutex_);
    // Another thread may have renewed it by now.
    if (token_ && token_->bearer == auth->bearer) token_->expires_at = Tick{};
    if (request.kind == RequestKind::Order) break;
  }
  if (response.status == ApiStatus::RateLimited) {
    const std::lock_guard guard(mutex_);
    rate_limiter_.on_rate_limited(deps_.clock.now().tick);
  }
  return response;
}

Duration ApiClient::retry_delay(std::uint32_t attempt) {
  const Duration ceiling = std::min(kFirstRetryDelay * (1U << attempt), kMaxRetryDelay);
  const std::lock_guard guard(mutex_);
  return ceiling / 2 +
         Duration(deps_.random.below(static_cast<std::uint64_t>(ceiling.count() / 2)));
}

ApiResponse ApiClient::call(const Request& request) {
  for (std::uint32_t attempt = 0;; ++attempt) {
    ApiResponse response = send(request);
    const bool retry = request.kind != RequestKind::Order && is_transient(response.status);
    if (!retry || attempt + 1 >= kMaxAttempts) return response;
    deps_.sleep(retry_delay(attempt));
  }
}

Result<std::optional<std::vector<Guest>>> ApiClient::read_pages(const std::string& domain,
                                                                std::span<const NodeId> hostnames) {
  std::map<GuestId, Guest> found;
  std::set<GuestId> seen;
  for (std::size_t page = 0; page < kMaxPages; ++page) {
    // Pages overlap by one guest.
    const std::size_t offset = page * (kPageSize - 1);
    const Request request = list_guests(domain, hostnames, offset);
    const ApiResponse response = call(request);
    if (!response.ok()) return to_error(response, request.action);
    auto read = parse_guests(response.value);
    if (!read) return std::move(read).error().within("cannot " + request.action);
    const std::size_t count = read->size();
    for (Guest& guest : *read) {
      seen.insert(guest.id);
      const bool requested =
          hostnames.empty() ||
          std::ranges::find(hostnames, NodeId(guest.hostname)) != hostnames.end();
      if (guest.domain == domain && requested) found.insert_or_assign(guest.id, std::move(guest));
    }
    // If the overlap is missing, a guest disappeared and may have shifted another off every page.
    if (seen.size() != offset + count) return std::optional<std::vector<Guest>>{};
    // A short page is the last one, whatever the reported total. An oversized page means that the
    // server ignored the limit and sent everything.
    if (count != kPageSize) {
      std::vector<Guest> all;
      all.reserve(found.size());
      for (auto& [id, guest] : found) all.push_back(std::move(guest));
      return std::optional(std::move(all));
    }
  }
  return Error{Code::Unavailable, "cannot list guests: the list has too many pages"};
}

Result<std::vector<Guest>> ApiClient::guests(const std::string& domain,
                                             std::span<const NodeId> hostnames) {
  for (std::uint32_t attempt = 0; attempt < kMaxAttempts; ++attempt) {
    ASSIGN_OR_RETURN(auto all, read_pages(domain, hostnames));
    if (all) return std::move(*all);
  }
  return Error{Code::Unavailable, "cannot list the guests of " + domain +
                                      ": the list changed during each of " +
                                      std::to_string(kMaxAttempts) +
                                      " attempts, so a guest may be missing; try again"};
}

Result<std::optional<Guest>> ApiClient::guest(GuestId id) {
  const Request request = get_guest(id);
  const ApiResponse response = call(request);
  if (response.status == ApiStatus::NotFound) return std::optional<Guest>{};
  if (!response.ok()) return to_error(response, request.action);
  auto read = parse_guest(response.value);
  if (!read) return std::move(read).error().within("cannot " + request.action);
  if (read->id != id) {
    return Error{Code::Corrupt, "cannot " + request.action + ": SoftLayer returned guest " +
                                    std::to_string(read->id) + " instead"};
  }
  return std::optional(std::move(*read));
}

}  // namespace skep::coordinator::softlayer
