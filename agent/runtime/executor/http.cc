#include "agent/runtime/executor/http.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

#include "common/bounded_output.h"
#include "common/units.h"

namespace skep::agent::executor {
namespace {

/// Far above the largest expected response: `GET /images/json` is about 100 KiB.
constexpr Bytes kMaxHttpBodySize = mib(8);
/// For a progress stream, such as an image pull, the start and the end are enough.
constexpr Bytes kMaxHttpStreamSize = kib(64);

struct FileClose {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

void add_headers(Curl& curl, const HttpCall& call) {
  if (!call.body.empty()) curl.add_header("Content-Type: application/json");
  if (!call.body_file.empty()) curl.add_header("Content-Type: application/x-tar");
  if (!call.registry_auth.empty())
    curl.add_header("X-Registry-Auth: " + call.registry_auth.reveal());
  if (!call.consul_token.empty()) curl.add_header("X-Consul-Token: " + call.consul_token.reveal());
}

/// Presents the certificate in `directory`, and trusts only the CA there.
void use_mutual_tls(Curl& curl, const std::string& directory) {
  using x509::Part;
  curl_easy_setopt(curl.handle(), CURLOPT_CAPATH, nullptr);
  curl.set(CURLOPT_CAINFO, identity_file(directory, Part::Authorities));
  curl.set(CURLOPT_SSLCERT, identity_file(directory, Part::Certificate));
  curl.set(CURLOPT_SSLKEY, identity_file(directory, Part::Key));
}

}  // namespace

Result<HttpResult> Http::call(const HttpCall& call) {
  const bool is_stream = call.idle_timeout > Duration{0};
  BoundedOutput stream{kMaxHttpStreamSize};
  std::string body;
  curl_.prepare(call.url, call.identity.empty() ? "http" : "https", [&](std::string_view bytes) {
    if (is_stream) {
      stream.add(bytes);
    } else {
      body += bytes;
    }
    return body.size() <= kMaxHttpBodySize.count;
  });
  add_headers(curl_, call);
  if (!call.identity.empty()) use_mutual_tls(curl_, call.identity);
  if (!call.unix_socket.empty()) curl_.set(CURLOPT_UNIX_SOCKET_PATH, call.unix_socket);
  curl_.set(CURLOPT_PROXY, "");
  curl_.set(CURLOPT_CONNECTTIMEOUT_MS, kHttpConnectTimeout);
  curl_.set(CURLOPT_TIMEOUT_MS, call.timeout);
  curl_.cancel_on(cancel_);
  if (is_stream) {
    curl_.set(CURLOPT_LOW_SPEED_LIMIT, 1L);
    curl_.set(CURLOPT_LOW_SPEED_TIME, std::max<long>(1, call.idle_timeout.count() / 1000));
  }
  std::unique_ptr<std::FILE, FileClose> file;
  if (!call.body_file.empty()) {
    file.reset(std::fopen(call.body_file.c_str(), "rbe"));
    if (!file) return Error{Code::Unavailable, call.body_file + ": " + std::strerror(errno)};
    curl_.set(CURLOPT_UPLOAD, 1L);
    curl_.add_header("Expect:");  // As in Curl::post().
    curl_easy_setopt(curl_.handle(), CURLOPT_READDATA, file.get());
  } else if (call.method != "GET") {
    curl_.post(call.body);
  }
  curl_.set(CURLOPT_CUSTOMREQUEST, call.method);

  const CURLcode code = curl_.perform();
  if (code == CURLE_OK) return HttpResult{curl_.status(), is_stream ? stream.text() : body};
  const std::string what = call.method + " " + call.url + ": ";
  if (body.size() > kMaxHttpBodySize.count)
    return Error{Code::Invalid,
                 what + "response is larger than " + skep::format_bytes(kMaxHttpBodySize)};
  return Error{code == CURLE_OPERATION_TIMEDOUT ? Code::TimedOut : Code::Unavailable,
               what + curl_.describe(code)};
}

}  // namespace skep::agent::executor
