// Classifies API replies. SoftLayer uses HTTP status 500 for most errors, so the classification
// relies on its exception codes and messages. Pure.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/providers/softlayer/http_client.h"

namespace skep::coordinator::softlayer {

/// The outcome of a call. Every status except Ok and Indeterminate guarantees that it had no
/// effect.
enum class ApiStatus : std::uint8_t {
  Ok,
  NotSent,        // The request did not reach SoftLayer.
  Indeterminate,  // The request may or may not have been carried out.
  RateLimited,
  TokenExpired,
  NoCredentials,  // There is no key or token, so nothing was sent.
  Unauthorized,   // The credentials were rejected.
  NotFound,       // The object does not exist.
  Forbidden,      // The user lacks a permission.
  Rejected,       // The request is invalid or cannot be fulfilled.
};

struct ApiResponse {
  ApiStatus status = ApiStatus::Indeterminate;
  Json value;                    // The result, if `status` is Ok.
  std::string code;              // Such as "SoftLayer_Exception_Public".
  std::string message;           // SoftLayer's error message, or the transport error.
  bool no_billing_item = false;  // SoftLayer's error says that there is nothing to cancel.

  bool ok() const { return status == ApiStatus::Ok; }
};

/// Classifies any reply. A 2xx reply is not a success if its body is empty, is not JSON or contains
/// an "error" key.
ApiResponse parse_response(const HttpReply& reply);

/// Returns whether the request was certainly not carried out.
bool had_no_effect(ApiStatus status);
/// Returns whether a retry might succeed. It does not say whether a retry is safe.
bool is_transient(ApiStatus status);

/// Returns whether the failure will persist until the operator acts.
bool needs_operator(ApiStatus status);

/// Converts a failed response to an Error whose message starts with "cannot ACTION: ".
Error to_error(const ApiResponse& response, const std::string& action);

}  // namespace skep::coordinator::softlayer
