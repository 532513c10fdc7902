// CurlDoor: the real door.  The only place here that knows libcurl.

#pragma once

#include <string>

#include "coordinator/providers/softlayer/http_client.h"

namespace skep::coordinator::softlayer {

class CurlClient : public HttpClient {
 public:
  struct Options {
    std::string base;            // "https://api.softlayer.com/rest/v3.1/"
    std::string token_endpoint;  // "https://iam.cloud.ibm.com/identity/token"
    std::string proxy;           // empty: none, whatever the environment says
    std::string ca;              // file of certificates; empty: the system's
  };
  explicit CurlClient(Options options);

  /// A connection of its own for each call: what is sent on one that was kept may be sent twice.
  HttpReply send(const Request& request, const Login& login) override;

 private:
  const Options options_;
};

/// The addresses of the service; data, in one place.
struct Endpoints {
  const char* public_base = "https://api.softlayer.com/rest/v3.1/";
  const char* private_base = "https://api.service.softlayer.com/rest/v3.1/";
  const char* tokens = "https://iam.cloud.ibm.com/identity/token";
};
inline constexpr Endpoints kEndpoints;

}  // namespace skep::coordinator::softlayer
