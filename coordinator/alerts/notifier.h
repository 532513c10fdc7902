// Sends an alert to a webhook or a command.

#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// Timeouts for one attempt. A command gets longer, because it may page someone and wait.
inline constexpr Duration kWebhookTimeout{10'000};
inline constexpr Duration kAlertCommandTimeout{60'000};

class Notifier {
 public:
  virtual ~Notifier() = default;
  /// Makes one blocking attempt, and aborts it soon after `stopping` is set. Fails with
  /// Code::Refused if the receiver got the alert but did not accept it.
  virtual Result<void> notify(const std::string& json, const std::atomic<bool>& stopping) = 0;
  /// Returns a name for the log. It never includes the URL, which may contain a token.
  virtual std::string name() const = 0;
};

/// POSTs `json` to `url`, or sends a GET if `json` is empty. Any 2xx status is success. Blocks and
/// fails like Notifier::notify(). Errors never include the URL.
Result<void> call_url(const std::string& url, const std::string& json,
                      const std::atomic<bool>& stopping);

/// Returns a notifier that POSTs each alert as JSON to `url`.
std::unique_ptr<Notifier> make_webhook_notifier(std::string url);
/// Returns a notifier that runs `argv` with the alert on stdin. Exit status 0 within `timeout` is
/// success.
std::unique_ptr<Notifier> make_command_notifier(std::vector<std::string> argv,
                                                Duration timeout = kAlertCommandTimeout);

}  // namespace skep::coordinator
