// The HTTP interface below the API client, with its request and reply types.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/secret.h"
#include "common/time.h"

namespace skep::coordinator::softlayer {

/// Determines a request's timeout and whether it may be retried.
enum class RequestKind : std::uint8_t {
  Read,    // Safe to retry.
  Change,  // Idempotent, so also safe to retry.
  Order,   // Costs money. Never retried.
};

struct Request {
  std::string action;  // For messages, such as "order sw1".
  RequestKind kind = RequestKind::Read;
  std::string method;                                      // "GET" or "POST".
  std::string path;                                        // Relative to the base URL.
  std::vector<std::pair<std::string, std::string>> query;  // Not yet percent-encoded.
  std::string body;                                        // JSON, or a form for a token request.
  bool is_token_request = false;  // The request goes to IAM, and its body is secret.
};

/// Authentication for one request: either `user` and `key`, or a `bearer` token.
struct Login {
  std::string user;
  Secret key;
  Secret bearer;
};

/// How far a request got.
enum class Delivery : std::uint8_t {
  NotSent,    // DNS, connecting or TLS failed before any of the request was sent.
  MaybeSent,  // The request may have arrived, but there was no complete reply.
  Answered,   // There is a status and a body.
};

struct HttpReply {
  Delivery delivery = Delivery::NotSent;
  int status = 0;
  std::string body;
  std::optional<std::uint64_t> total;  // The SoftLayer-Total-Items header.
  std::string message;                 // The transport error, unless `delivery` is Answered.
};

class HttpClient {
 public:
  virtual ~HttpClient() = default;

  /// Sends the request at most once, without redirects or retries. Blocks up to the timeout for its
  /// kind. Must be thread-safe.
  virtual HttpReply send(const Request& request, const Login& login) = 0;
};

}  // namespace skep::coordinator::softlayer
