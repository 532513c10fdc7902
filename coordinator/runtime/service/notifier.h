// Herald: how an alert leaves this machine: a webhook, or a command.

#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// One try of a webhook; and of a command, which may ring somebody up and wait for an answer.
inline constexpr Duration kWebhookTimeout{10'000};
inline constexpr Duration kAlertCommandTimeout{60'000};

class Notifier {
 public:
  virtual ~Notifier() = default;
  /// Blocks, for a minute at most; ends soon after `ending` is set.  Code::Refused: it was heard.
  virtual Result<void> notify(const std::string& json, const std::atomic<bool>& stopping) = 0;
  virtual std::string name() const = 0;  // for the log; never the address, which may hold a token
};

/// A POST; well is any 2xx.
std::unique_ptr<Notifier> make_webhook_notifier(std::string url);
/// The JSON on its stdin; well is status 0, within `once`.
std::unique_ptr<Notifier> make_command_notifier(std::vector<std::string> argv, Duration timeout = kAlertCommandTimeout);

}  // namespace skep::coordinator
