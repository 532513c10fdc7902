#include "coordinator/providers/softlayer/curl_client.h"

#include "common/curl.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/limits.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {
namespace {

Duration timeout_of(RequestKind kind) {
  switch (kind) {
    case RequestKind::Read:
      return kReadTimeout;
    case RequestKind::Change:
      return kChangeTimeout;
    case RequestKind::Order:
      break;
  }
  return kOrderTimeout;
}

/// Returns whether it is certain that no part of the request was sent.
bool nothing_sent(const Curl& curl, CURLcode code) {
  // CURLE_UNSUPPORTED_PROTOCOL is not listed, because curl also uses it for a non-HTTP response.
  switch (code) {
    case CURLE_URL_MALFORMAT:
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return true;
    default:
      break;
  }
  // A proxy that refused the tunnel received only the CONNECT request.
  const long tunnel = curl.info(CURLINFO_HTTP_CONNECTCODE);
  if (tunnel != 0 && (tunnel < 200 || tunnel > 299)) return true;
  return curl.info(CURLINFO_REQUEST_SIZE) == 0;
}

void set_authentication(Curl& curl, const Login& login) {
  if (!login.bearer.empty()) {
    curl.set(CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BEARER));
    curl.set(CURLOPT_XOAUTH2_BEARER, login.bearer.reveal());
  } else if (!login.user.empty()) {
    curl.set(CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BASIC));
    curl.set(CURLOPT_USERNAME, login.user);
    curl.set(CURLOPT_PASSWORD, login.key.reveal());
  }
}

/// Plain HTTP exposes the API key, so it is allowed only on the loopback interface.
const char* allowed_protocol(const std::string& url) {
  return url.starts_with("http://127.0.0.1") ? "http" : "https";
}

}  // namespace

CurlClient::CurlClient(Options options) : options_(std::move(options)) {}

HttpReply CurlClient::send(const Request& request, const Login& login) {
  const std::string url =
      request.is_token_request ? options_.token_endpoint : request_url(options_.base, request);
  std::string body;
  // A handle of its own: on a reused connection, curl may send a request a second time.
  Curl curl;
  curl.prepare(url, allowed_protocol(url), [&](std::string_view bytes) {
    body += bytes;
    return body.size() <= kMaxResponseSize.count;
  });
  curl.add_header("Accept: application/json");
  curl.add_header(request.is_token_request ? "Content-Type: application/x-www-form-urlencoded"
                                           : "Content-Type: application/json");
  curl.set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  curl.set(CURLOPT_PROXY, options_.proxy);
  if (!options_.ca.empty()) curl.set(CURLOPT_CAINFO, options_.ca);
  curl.set(CURLOPT_ACCEPT_ENCODING, "");
  curl.set(CURLOPT_USERAGENT, "skep");
  curl.set(CURLOPT_CONNECTTIMEOUT_MS, kConnectTimeout);
  curl.set(CURLOPT_TIMEOUT_MS, timeout_of(request.kind));
  set_authentication(curl, login);
  if (request.method != "GET") curl.post(request.body);

  if (const CURLcode code = curl.perform(); code != CURLE_OK) {
    return {.delivery = nothing_sent(curl, code) ? Delivery::NotSent : Delivery::MaybeSent,
            .message = curl.describe(code)};
  }
  const std::string total = curl.response_header("SoftLayer-Total-Items").value_or("");
  return {.delivery = Delivery::Answered,
          .status = curl.status(),
          .body = std::move(body),
          .total = parse_leading_integer<std::uint64_t>(total)};
}

}  // namespace skep::coordinator::softlayer
