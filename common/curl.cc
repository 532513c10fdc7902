#include "common/curl.h"

#include <utility>

#include "common/check.h"

namespace skep {
namespace {

std::size_t write_to_sink(char* bytes, std::size_t item_size, std::size_t count, void* sink) {
  const std::size_t size = item_size * count;
  return (*static_cast<Curl::BodySink*>(sink))({bytes, size}) ? size : 0;
}

/// curl calls this after each read, and about once a second while the transfer is idle.
int is_cancelled(void* flag, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const std::atomic<bool>*>(flag)->load() ? 1 : 0;
}

}  // namespace

// curl_easy_init() also initializes the library, which is thread-safe since version 7.84.
Curl::Curl() : handle_(curl_easy_init()) {
  CHECK(handle_ != nullptr, "cannot create a curl handle");
}

Curl::~Curl() {
  curl_easy_cleanup(handle_);
  curl_slist_free_all(headers_);
}

void Curl::prepare(const std::string& url, const char* protocols, BodySink sink) {
  curl_easy_reset(handle_);
  curl_slist_free_all(std::exchange(headers_, nullptr));
  sink_ = std::move(sink);
  set(CURLOPT_URL, url);
  set(CURLOPT_PROTOCOLS_STR, protocols);
  set(CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, error_);
  curl_easy_setopt(handle_, CURLOPT_WRITEFUNCTION, write_to_sink);
  curl_easy_setopt(handle_, CURLOPT_WRITEDATA, &sink_);
}

void Curl::set(CURLoption option, long value) {
  curl_easy_setopt(handle_, option, value);
}

void Curl::set(CURLoption option, Duration value) {
  set(option, static_cast<long>(value.count()));
}

void Curl::set(CURLoption option, const std::string& value) {
  curl_easy_setopt(handle_, option, value.c_str());
}

void Curl::add_header(const std::string& line) {
  headers_ = curl_slist_append(headers_, line.c_str());
  CHECK(headers_ != nullptr, "libcurl is out of memory");
  curl_easy_setopt(handle_, CURLOPT_HTTPHEADER, headers_);
}

void Curl::post(std::string_view body) {
  // "Expect: 100-continue" costs a round trip, and is one more point at which a request can break.
  add_header("Expect:");
  curl_easy_setopt(handle_, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
  // With a null pointer, curl would read the body from stdin.
  curl_easy_setopt(handle_, CURLOPT_POSTFIELDS, body.empty() ? "" : body.data());
}

void Curl::cancel_on(const std::atomic<bool>& flag) {
  set(CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(handle_, CURLOPT_XFERINFOFUNCTION, is_cancelled);
  curl_easy_setopt(handle_, CURLOPT_XFERINFODATA, &flag);
}

CURLcode Curl::perform() {
  return curl_easy_perform(handle_);
}

std::string Curl::describe(CURLcode code) const {
  return *error_ != '\0' ? error_ : curl_easy_strerror(code);
}

long Curl::info(CURLINFO what) const {
  long value = 0;
  curl_easy_getinfo(handle_, what, &value);
  return value;
}

std::optional<std::string> Curl::response_header(const std::string& name) const {
  curl_header* found = nullptr;
  if (curl_easy_header(handle_, name.c_str(), 0, CURLH_HEADER, -1, &found) != CURLHE_OK) return {};
  return found->value;
}

}  // namespace skep
