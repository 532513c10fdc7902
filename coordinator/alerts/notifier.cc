#include "coordinator/alerts/notifier.h"

#include <utility>

#include "common/ca_bundle.h"
#include "common/curl.h"
#include "common/processes.h"

namespace skep::coordinator {
namespace {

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
  Curl curl;
  curl.prepare(url, "http,https", [](std::string_view /*ignored*/) { return true; });
  curl.set(CURLOPT_CAINFO, ca_bundle_path());
  curl.set(CURLOPT_TIMEOUT_MS, kWebhookTimeout);
  curl.cancel_on(stopping);
  if (!json.empty()) {
    curl.add_header("Content-Type: application/json");
    curl.post(json);
  }
  // The URL can be a secret, so the detailed description is not used.
  if (const CURLcode code = curl.perform(); code != CURLE_OK)
    return Error{Code::Unavailable, curl_easy_strerror(code)};
  const int status = curl.status();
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
