#include "coordinator/providers/softlayer/curl_client.h"

#include <curl/curl.h>

#include <memory>
#include <mutex>

#include "common/check.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/limits.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {
namespace {

struct CurlDeleter {
  void operator()(CURL* curl) const { curl_easy_cleanup(curl); }
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};
using Handle = std::unique_ptr<CURL, CurlDeleter>;
using Headers = std::unique_ptr<curl_slist, CurlDeleter>;

void add(Headers& headers, const char* line) {
  curl_slist* longer = curl_slist_append(headers.get(), line);
  CHECK(longer != nullptr, "libcurl is out of memory");
  [[maybe_unused]] const curl_slist* same = headers.release();
  headers.reset(longer);
}

std::size_t append_to_body(char* bytes, std::size_t item_size, std::size_t count, void* to) {
  auto& body = *static_cast<std::string*>(to);
  const std::size_t size = item_size * count;
  if (body.size() + size > kMaxResponseSize.count) return 0;
  body.append(bytes, size);
  return size;
}

long timeout_ms(RequestKind kind) {
  switch (kind) {
    case RequestKind::Read:
      return kReadTimeout.count();
    case RequestKind::Change:
      return kChangeTimeout.count();
    case RequestKind::Order:
      break;
  }
  return kOrderTimeout.count();
}

/// Returns whether it is certain that no part of the request was sent.
bool nothing_sent(CURL* curl, CURLcode code) {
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
  long tunnel = 0;
  curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &tunnel);
  if (tunnel != 0 && (tunnel < 200 || tunnel > 299)) return true;
  long sent = 0;
  curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &sent);
  return sent == 0;
}

std::optional<std::uint64_t> total_items(CURL* curl) {
  curl_header* found = nullptr;
  if (curl_easy_header(curl, "SoftLayer-Total-Items", 0, CURLH_HEADER, -1, &found) != CURLHE_OK) {
    return std::nullopt;
  }
  return parse_leading_integer<std::uint64_t>(found->value);
}

void set_authentication(CURL* curl, const Login& login) {
  if (!login.bearer.empty()) {
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, login.bearer.reveal().c_str());
  } else if (!login.user.empty()) {
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BASIC);
    curl_easy_setopt(curl, CURLOPT_USERNAME, login.user.c_str());
    curl_easy_setopt(curl, CURLOPT_PASSWORD, login.key.reveal().c_str());
  }
}

/// Plain HTTP exposes the API key, so it is allowed only on the loopback interface.
const char* allowed_protocol(const std::string& url) {
  return url.starts_with("http://127.0.0.1") ? "http" : "https";
}

}  // namespace

CurlClient::CurlClient(Options options) : options_(std::move(options)) {
  static std::once_flag once;
  std::call_once(once, [] { curl_global_init(CURL_GLOBAL_DEFAULT); });
}

HttpReply CurlClient::send(const Request& request, const Login& login) {
  const Handle handle(curl_easy_init());
  CURL* curl = handle.get();
  CHECK(curl != nullptr, "curl_easy_init failed");
  const std::string url =
      request.is_token_request ? options_.token_endpoint : request_url(options_.base, request);
  std::string body;
  char error_buffer[CURL_ERROR_SIZE] = "";
  Headers headers;
  // Disable "100 Continue", which is one more point at which an order could be interrupted.
  add(headers, "Expect:");
  add(headers, "Accept: application/json");
  add(headers, request.is_token_request ? "Content-Type: application/x-www-form-urlencoded"
                                        : "Content-Type: application/json");

  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, allowed_protocol(url));
  curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);
  curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, 1L);
  curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_PROXY, options_.proxy.c_str());
  if (!options_.ca.empty()) curl_easy_setopt(curl, CURLOPT_CAINFO, options_.ca.c_str());
  curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "");
  curl_easy_setopt(curl, CURLOPT_USERAGENT, "skep");
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error_buffer);
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(kConnectTimeout.count()));
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, timeout_ms(request.kind));
  curl_easy_setopt(curl, CURLOPT_NETRC, static_cast<long>(CURL_NETRC_IGNORED));
  set_authentication(curl, login);
  if (request.method != "GET") {
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.data());
  }
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append_to_body);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);

  const CURLcode code = curl_easy_perform(curl);
  if (code != CURLE_OK) {
    const std::string text = *error_buffer != '\0' ? error_buffer : curl_easy_strerror(code);
    return {.delivery = nothing_sent(curl, code) ? Delivery::NotSent : Delivery::MaybeSent,
            .message = text};
  }
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  return {.delivery = Delivery::Answered,
          .status = static_cast<int>(status),
          .body = std::move(body),
          .total = total_items(curl)};
}

}  // namespace skep::coordinator::softlayer
