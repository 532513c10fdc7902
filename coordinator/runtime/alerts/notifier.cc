#include "coordinator/runtime/alerts/notifier.h"

#include <curl/curl.h>

#include <utility>

#include "common/ca_bundle.h"
#include "common/processes.h"

namespace skep::coordinator {
namespace {

std::size_t discard_response(const char* /*bytes*/, std::size_t size, std::size_t count,
                             void* /*into*/) {
  return size * count;
}

int abort_if_stopping(void* stopping, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const std::atomic<bool>*>(stopping)->load() ? 1 : 0;
}

struct CurlDeleter {
  void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
  void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};

class WebhookNotifier : public Notifier {
 public:
  explicit WebhookNotifier(std::string url) : url_(std::move(url)) {}

  std::string name() const override { return "webhook"; }

  Result<void> notify(const std::string& json, const std::atomic<bool>& stopping) override {
    return call_url(url_, json, stopping);
  }

 private:
  std::string url_;
};

class CommandNotifier : public Notifier {
 public:
  CommandNotifier(std::vector<std::string> argv, Duration timeout)
      : argv_(std::move(argv)), timeout_(timeout) {}

  std::string name() const override { return "command"; }

  Result<void> notify(const std::string& json, const std::atomic<bool>& stopping) override {
    auto result =
        run({.argv = argv_, .input = json + "\n", .timeout = timeout_, .cancel = &stopping});
    // The command did receive the alert. Treating the timeout as a refusal limits the retries and
    // lets later alerts through.
    const bool timed_out = !result && result.error().code == Code::TimedOut && !stopping;
    if (timed_out) return Error{Code::Refused, result.error().message};
    if (!result) return std::move(result).error();
    if (result->status == 0) return {};
    return Error{Code::Refused, "the command exited with status " + std::to_string(result->status)};
  }

 private:
  std::vector<std::string> argv_;
  Duration timeout_;
};

}  // namespace

Result<void> call_url(const std::string& url, const std::string& json,
                      const std::atomic<bool>& stopping) {
  const std::unique_ptr<CURL, CurlDeleter> handle(curl_easy_init());
  if (!handle) return Error{Code::Internal, "cannot initialize libcurl"};
  CURL* const curl = handle.get();
  const std::unique_ptr<curl_slist, CurlDeleter> headers(
      curl_slist_append(nullptr, "Content-Type: application/json"));
  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(curl, CURLOPT_CAINFO, ca_bundle_path().c_str());
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(kWebhookTimeout.count()));
  if (!json.empty()) {
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, static_cast<long>(json.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, json.c_str());
  }
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &discard_response);
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, &abort_if_stopping);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, const_cast<std::atomic<bool>*>(&stopping));
  if (const CURLcode result = curl_easy_perform(curl); result != CURLE_OK) {
    return Error{Code::Unavailable, curl_easy_strerror(result)};
  }
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (status / 100 == 2) return {};
  // The receiver is overloaded, or a proxy cannot reach it.
  const bool transient = status == 429 || (status >= 502 && status <= 504);
  return Error{transient ? Code::Unavailable : Code::Refused,
               "the server returned HTTP status " + std::to_string(status)};
}

std::unique_ptr<Notifier> make_webhook_notifier(std::string url) {
  return std::make_unique<WebhookNotifier>(std::move(url));
}

std::unique_ptr<Notifier> make_command_notifier(std::vector<std::string> argv, Duration timeout) {
  return std::make_unique<CommandNotifier>(std::move(argv), timeout);
}

}  // namespace skep::coordinator
