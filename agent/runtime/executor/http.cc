#include "agent/runtime/executor/http.h"

#include <curl/curl.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "common/bounded_output.h"
#include "common/check.h"
#include "common/units.h"

namespace skep::agent::executor {
namespace {

/// Far above the largest expected response: `GET /images/json` is about 100 KiB.
constexpr Bytes kMaxHttpBodySize = mib(8);
/// For a progress stream, such as an image pull, the start and the end are enough.
constexpr Bytes kMaxHttpStreamSize = kib(64);

struct Body {
  bool stream = false;
  std::string text;
  BoundedOutput bounded{kMaxHttpStreamSize};
  bool too_large = false;
};

std::size_t append_body(char* bytes, std::size_t item_size, std::size_t count, void* to) {
  auto& body = *static_cast<Body*>(to);
  const std::size_t size = item_size * count;
  if (body.stream) {
    body.bounded.add({bytes, size});
    return size;
  }
  if (body.text.size() + size > kMaxHttpBodySize.count) {
    body.too_large = true;
    return 0;
  }
  body.text.append(bytes, size);
  return size;
}

/// curl calls this after each read, and about once a second while the transfer is idle.
int cancelled(void* flag, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const std::atomic<bool>*>(flag)->load() ? 1 : 0;
}

struct ListFree {
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};
using Headers = std::unique_ptr<curl_slist, ListFree>;

struct FileClose {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

Headers request_headers(const HttpCall& call) {
  // Suppress "Expect: 100-continue", which would cost a round trip.
  Headers headers(curl_slist_append(nullptr, "Expect:"));
  if (!call.body.empty()) curl_slist_append(headers.get(), "Content-Type: application/json");
  if (!call.body_file.empty()) curl_slist_append(headers.get(), "Content-Type: application/x-tar");
  if (!call.registry_auth.empty())
    curl_slist_append(headers.get(), ("X-Registry-Auth: " + call.registry_auth.reveal()).c_str());
  if (!call.consul_token.empty())
    curl_slist_append(headers.get(), ("X-Consul-Token: " + call.consul_token.reveal()).c_str());
  return headers;
}

/// Presents the certificate in `directory`, and trusts only the CA there.
void use_mutual_tls(CURL* curl, const std::string& directory) {
  using x509::Part;
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "https");
  curl_easy_setopt(curl, CURLOPT_CAPATH, nullptr);
  curl_easy_setopt(curl, CURLOPT_CAINFO, identity_file(directory, Part::Authorities).c_str());
  curl_easy_setopt(curl, CURLOPT_SSLCERT, identity_file(directory, Part::Certificate).c_str());
  curl_easy_setopt(curl, CURLOPT_SSLKEY, identity_file(directory, Part::Key).c_str());
}

/// curl's idle timeout has a resolution of one second.
long seconds(Duration duration) {
  return static_cast<long>(std::max<std::int64_t>(1, duration.count() / 1000));
}

Error curl_error(CURLcode code, const HttpCall& call, const Body& body, const char* message) {
  const std::string what = call.method + " " + call.url + ": ";
  if (body.too_large)
    return Error{Code::Invalid,
                 what + "response is larger than " + skep::format_bytes(kMaxHttpBodySize)};
  const std::string detail = *message != '\0' ? message : curl_easy_strerror(code);
  const Code kind = code == CURLE_OPERATION_TIMEDOUT ? Code::TimedOut : Code::Unavailable;
  return Error{kind, what + detail};
}

}  // namespace

struct Http::Handle {
  CURL* curl = nullptr;
  Handle() {
    // Few requests use TLS, and initializing it here would cost half a megabyte.
    curl_global_init(CURL_GLOBAL_NOTHING);
    curl = curl_easy_init();
    CHECK(curl != nullptr, "cannot create a curl handle");
  }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;
  ~Handle() { curl_easy_cleanup(curl); }
};

Http::Http(const std::atomic<bool>& cancel)
    : cancel_(cancel), handle_(std::make_unique<Handle>()) {}
Http::~Http() = default;

Result<HttpResult> Http::call(const HttpCall& call) {
  CURL* curl = handle_->curl;
  curl_easy_reset(curl);  // Resets the options but keeps the connections.
  Body body;
  body.stream = call.idle_timeout > Duration{0};
  char message[CURL_ERROR_SIZE] = "";
  const Headers headers = request_headers(call);

  curl_easy_setopt(curl, CURLOPT_URL, call.url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http");
  if (!call.identity.empty()) use_mutual_tls(curl, call.identity);
  curl_easy_setopt(curl, CURLOPT_PROXY, "");
  if (!call.unix_socket.empty()) {
    curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, call.unix_socket.c_str());
  }
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, message);
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(kHttpConnectTimeout.count()));
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(call.timeout.count()));
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, cancelled);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &cancel_);
  if (body.stream) {
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, seconds(call.idle_timeout));
  }
  std::unique_ptr<std::FILE, FileClose> file;
  if (!call.body_file.empty()) {
    file.reset(std::fopen(call.body_file.c_str(), "rbe"));
    if (!file) return Error{Code::Unavailable, call.body_file + ": " + std::strerror(errno)};
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READDATA, file.get());
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
  } else if (call.method != "GET") {
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, call.body.data());
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
  }
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append_body);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);

  const CURLcode code = curl_easy_perform(curl);
  if (code != CURLE_OK) return curl_error(code, call, body, message);
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  return HttpResult{static_cast<int>(status), body.stream ? body.bounded.text() : body.text};
}

std::string Http::header(const std::string& name) const {
  curl_header* found = nullptr;
  const CURLHcode code = curl_easy_header(handle_->curl, name.c_str(), 0, CURLH_HEADER, -1, &found);
  return code == CURLHE_OK && found != nullptr ? found->value : "";
}

}  // namespace skep::agent::executor
