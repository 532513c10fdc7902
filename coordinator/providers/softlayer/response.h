// Answer: what a reply of the service means, by its code and text; the status alone says little.
// Pure.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/providers/softlayer/http_client.h"

namespace skep::coordinator::softlayer {

enum class ApiStatus : std::uint8_t {
  Ok,
  NotSent,       // nothing reached the service
  Indeterminate,          // it may have been done, nobody knows
  RateLimited,       // said no for now: rate limit
  TokenExpired,  // nothing was done; with another token it would
  NoCredentials,       // there is no key, or no token for it: nothing was sent
  Unauthorized,       // user, key or link refused: nothing was done
  NotFound,       // no such object: nothing was done
  Forbidden,     // to this user of the account: nothing was done
  Rejected,       // by a rule of the service: nothing was done
};

struct ApiResponse {
  ApiStatus status = ApiStatus::Indeterminate;
  Json value;                    // of Well
  std::string code;              // "SoftLayer_Exception_..."
  std::string message;             // what the service said, or what was seen
  bool no_billing_item = false;  // SoftLayer's error says that there is nothing to cancel.

  bool ok() const { return status == ApiStatus::Ok; }
};

/// Never fails: whatever came has a meaning.  An empty or unreadable 2xx and one that holds
/// {"error": ...} are no success.
ApiResponse parse_response(const HttpReply& reply);

/// The order was surely not carried out.
bool had_no_effect(ApiStatus status);
/// Trying the same again makes sense, where it does no harm.
bool is_transient(ApiStatus status);

/// It stays so until a person has done something.
bool needs_operator(ApiStatus status);

/// As an Error of `what`: "order sw1: the service refuses it: ...".
Error to_error(const ApiResponse& response, const std::string& action);

}  // namespace skep::coordinator::softlayer
