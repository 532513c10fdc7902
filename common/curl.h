// An HTTP request with libcurl: owns the handle and everything that its options point to.

#pragma once

#include <curl/curl.h>

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/time.h"

namespace skep {

/// Not thread-safe. Redirects are not followed.
class Curl {
 public:
  /// Receives the next part of the response's body. Returning false aborts the transfer.
  using BodySink = std::function<bool(std::string_view)>;

  Curl();
  Curl(const Curl&) = delete;
  Curl& operator=(const Curl&) = delete;
  ~Curl();

  /// Starts to describe a GET request. Forgets the previous request, but keeps its connections.
  /// `protocols` lists the schemes that `url` may have, such as "http,https".
  void prepare(const std::string& url, const char* protocols, BodySink sink);

  /// Each sets an option of curl_easy_setopt(3). A Duration is for the options that end in _MS.
  void set(CURLoption option, long value);
  void set(CURLoption option, Duration value);
  void set(CURLoption option, const std::string& value);

  void add_header(const std::string& line);
  /// Makes the request a POST. `body` must outlive the transfer.
  void post(std::string_view body);
  /// Aborts the transfer within about a second once `flag` is set. It must outlive the transfer.
  void cancel_on(const std::atomic<bool>& flag);

  /// Runs the transfer. Any HTTP status is a success.
  CURLcode perform();
  /// Describes the failure of perform(). The text can contain parts of the URL.
  std::string describe(CURLcode code) const;

  /// Returns a numeric value of curl_easy_getinfo(3).
  long info(CURLINFO what) const;
  int status() const { return static_cast<int>(info(CURLINFO_RESPONSE_CODE)); }
  std::optional<std::string> response_header(const std::string& name) const;

  /// For the multi interface, and for options that take a pointer.
  CURL* handle() const { return handle_; }

 private:
  CURL* handle_;
  curl_slist* headers_ = nullptr;
  BodySink sink_;
  char error_[CURL_ERROR_SIZE] = "";
};

}  // namespace skep
