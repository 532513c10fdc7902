// The libcurl implementation of HttpClient.

#pragma once

#include <string>

#include "coordinator/providers/softlayer/http_client.h"

namespace skep::coordinator::softlayer {

class CurlClient : public HttpClient {
 public:
  struct Options {
    std::string base;            // The API's base URL, with a trailing slash.
    std::string token_endpoint;  // The IAM URL.
    std::string proxy;           // If empty, no proxy is used, regardless of the environment.
    std::string ca;              // The path of a CA bundle. If empty, the system's is used.
  };
  explicit CurlClient(Options options);

  /// Opens a new connection for every call, because libcurl may resend a request on a reused one.
  HttpReply send(const Request& request, const Login& login) override;

 private:
  const Options options_;
};

/// SoftLayer's standard URLs.
struct Endpoints {
  const char* public_base = "https://api.softlayer.com/rest/v3.1/";
  const char* private_base = "https://api.service.softlayer.com/rest/v3.1/";
  const char* tokens = "https://iam.cloud.ibm.com/identity/token";
};
inline constexpr Endpoints kEndpoints;

}  // namespace skep::coordinator::softlayer
