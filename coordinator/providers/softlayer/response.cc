#include "coordinator/providers/softlayer/response.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>

#include "common/explanation.h"
#include "common/json.h"
#include "common/reasons/providers.h"
#include "coordinator/providers/softlayer/limits.h"

namespace skep::coordinator::softlayer {
namespace {

struct KnownError {
  std::string_view code;  // A prefix of the exception code. Empty matches any.
  std::string_view text;  // A substring of the message. Empty matches any.
  ApiStatus status;
};

// Errors that SoftLayer returns before it has changed anything. The first match applies. After any
// other error, the request may have been carried out.
constexpr std::array kKnownErrors{
    KnownError{"SoftLayer_Exception_WebService_RateLimitExceeded", "", ApiStatus::RateLimited},
    KnownError{"", "Rate limit of", ApiStatus::RateLimited},
    KnownError{"SoftLayer_Exception_Account_Authentication_AccessTokenValidation", "",
               ApiStatus::TokenExpired},
    KnownError{"", "Failed to exchange token", ApiStatus::Unauthorized},
    KnownError{"", "Invalid API token", ApiStatus::Unauthorized},
    KnownError{"SoftLayer_Exception_Account_Authentication", "", ApiStatus::Unauthorized},
    KnownError{"SoftLayer_Exception_InvalidApiToken", "", ApiStatus::Unauthorized},
    KnownError{"SoftLayer_Exception_ObjectNotFound", "", ApiStatus::NotFound},
    KnownError{"", "Unable to find object with id", ApiStatus::NotFound},
    KnownError{"SoftLayer_Exception_User_Customer_InvalidUserPermission", "", ApiStatus::Forbidden},
    KnownError{"", "do not have permission", ApiStatus::Forbidden},
    KnownError{"SoftLayer_Exception_MissingCreationProperty", "", ApiStatus::Rejected},
    KnownError{"SoftLayer_Exception_NotFound", "", ApiStatus::Rejected},
    KnownError{"SoftLayer_Exception_InvalidValue", "", ApiStatus::Rejected},
    KnownError{"SoftLayer_Exception_InvalidDataType", "", ApiStatus::Rejected},
    KnownError{"SoftLayer_Exception_Order_Invalid", "", ApiStatus::Rejected},
    KnownError{"SoftLayer_Exception_Virtual_Host_Pool_Insufficient", "", ApiStatus::Rejected},
    KnownError{"", "Invalid value provided for", ApiStatus::Rejected},
    KnownError{"", "Unable to find price for", ApiStatus::Rejected},
    KnownError{"", "Only the frontend VLAN was specified", ApiStatus::Rejected},
    KnownError{"", "Could not obtain network VLAN", ApiStatus::Rejected},
    KnownError{"", "SSH key already exists", ApiStatus::Rejected},
    KnownError{"", "Unable to generate a fingerprint", ApiStatus::Rejected},
    KnownError{"", "is not a valid method for this service", ApiStatus::Rejected},
    KnownError{"", "Service does not exist", ApiStatus::Rejected},
    KnownError{"", "not valid for 'SoftLayer_", ApiStatus::Rejected},
};

constexpr int kUnauthorized = 401;
constexpr int kTooManyRequests = 429;

std::string sanitize(std::string_view text) {
  std::string clean;
  for (const char c : text.substr(0, kMaxMessageLength)) {
    clean += static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
  }
  return text.size() > kMaxMessageLength ? clean + " ..." : clean;
}

/// SoftLayer's message for a user without an IBMid does not name the actual problem.
std::string unlinked_user_hint(const std::string& message) {
  if (message.find("Failed to exchange token") == std::string::npos) return "";
  return "; the user must be linked to a valid IBMid";
}

ApiStatus classify_error(int status, const std::string& code, const std::string& text) {
  for (const KnownError& row : kKnownErrors) {
    const bool code_matches = row.code.empty() || code.starts_with(row.code);
    if (code_matches && (row.text.empty() || text.find(row.text) != std::string::npos)) {
      return row.status;
    }
  }
  if (status == kUnauthorized) return ApiStatus::Unauthorized;
  if (status == kTooManyRequests) return ApiStatus::RateLimited;
  return ApiStatus::Indeterminate;
}

/// Classifies a reply that did not come from the API itself, such as a proxy's error page.
ApiResponse non_json_response(const HttpReply& reply) {
  const std::string status = "HTTP status " + std::to_string(reply.status);
  if (reply.status == kUnauthorized) {
    return {.status = ApiStatus::Unauthorized, .message = status + ": " + sanitize(reply.body)};
  }
  if (reply.status == kTooManyRequests)
    return {.status = ApiStatus::RateLimited, .message = status};
  return {
      .status = ApiStatus::Indeterminate,
      .message = status + (reply.body.empty() ? " with an empty body"
                                              : " with a non-JSON body: " + sanitize(reply.body))};
}

}  // namespace

ApiResponse parse_response(const HttpReply& reply) {
  if (reply.delivery == Delivery::NotSent) {
    return {.status = ApiStatus::NotSent, .message = sanitize(reply.message)};
  }
  if (reply.delivery == Delivery::MaybeSent) {
    return {.status = ApiStatus::Indeterminate, .message = sanitize(reply.message)};
  }
  auto value =
      reply.body.empty() ? Result<Json>(Error{Code::Invalid, "empty"}) : parse_json(reply.body);
  if (!value) return non_json_response(reply);
  const bool has_error = value->is_object() && !json_at(*value, "error").is_null();
  const bool success = reply.status >= 200 && reply.status < 300;
  if (success && !has_error) return {.status = ApiStatus::Ok, .value = std::move(*value)};
  ApiResponse response;
  response.code = sanitize(json_string(*value, "code"));
  response.message = sanitize(json_string(*value, "error"));
  response.status = classify_error(reply.status, response.code, response.message);
  response.no_billing_item = response.message.find("billing item") != std::string::npos;
  // "Not found" with a 2xx status is a disguised internal error.
  if (success && response.status == ApiStatus::NotFound) response.status = ApiStatus::Indeterminate;
  if (response.message.empty()) response.message = "HTTP status " + std::to_string(reply.status);
  return response;
}

bool had_no_effect(ApiStatus status) {
  return status != ApiStatus::Ok && status != ApiStatus::Indeterminate;
}

bool is_transient(ApiStatus status) {
  return status == ApiStatus::NotSent || status == ApiStatus::Indeterminate ||
         status == ApiStatus::RateLimited;
}

bool needs_operator(ApiStatus status) {
  return status == ApiStatus::NoCredentials || status == ApiStatus::Unauthorized ||
         status == ApiStatus::Forbidden || status == ApiStatus::Rejected;
}

Error to_error(const ApiResponse& response, const std::string& action) {
  const std::string detail =
      response.message + (response.code.empty() ? "" : " (" + response.code + ")");
  const std::string prefix = "cannot " + action;
  switch (response.status) {
    case ApiStatus::NotSent:
      return {Code::Unavailable, prefix + ": SoftLayer is unreachable: " + detail};
    case ApiStatus::Indeterminate:
      return {Code::Unavailable, prefix + ": no clear response from SoftLayer: " + detail};
    case ApiStatus::RateLimited:
      return {Code::Unavailable, prefix + ": SoftLayer's rate limit was exceeded: " + detail};
    case ApiStatus::TokenExpired:
      return {Code::Unavailable, prefix + ": the access token has expired: " + detail};
    case ApiStatus::NoCredentials:
      return {Code::Denied, prefix + ": " + detail, Reason::CredentialsUnavailable};
    case ApiStatus::Unauthorized:
      return {Code::Denied,
              prefix + ": SoftLayer rejected the credentials: " + detail +
                  unlinked_user_hint(response.message),
              Reason::CredentialsRejected,
              {.fix = {"Correct the API key that softlayer.credentials refers to.",
                       "An installed service has a copy of it: stop the service, and run "
                       "`sudo skep serve --install`."}}};
    case ApiStatus::NotFound:
      return {Code::NotFound, prefix + ": " + detail};
    case ApiStatus::Forbidden:
      return refusal(Reason::ProviderPermissionDenied,
                     prefix + ": permission denied by SoftLayer: " + detail,
                     {.fix = {"Ask the account's master user for this permission, then retry."}});
    case ApiStatus::Rejected:
    case ApiStatus::Ok:
      break;
  }
  return {Code::Refused, prefix + ": SoftLayer rejected the request: " + detail,
          Reason::ProviderRejectedRequest};
}

}  // namespace skep::coordinator::softlayer
