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
inline constexpr Duration kHeraldOnce{10'000};
inline constexpr Duration kHeraldCommand{60'000};

class Herald {
 public:
  virtual ~Herald() = default;
  /// Blocks, for a minute at most; ends soon after `ending` is set.  Code::Refused: it was heard.
  virtual Result<void> tell(const std::string& json, const std::atomic<bool>& ending) = 0;
  virtual std::string name() const = 0;  // for the log; never the address, which may hold a token
};

/// A POST; well is any 2xx.
std::unique_ptr<Herald> make_webhook(std::string url);
/// The JSON on its stdin; well is status 0, within `once`.
std::unique_ptr<Herald> make_command(std::vector<std::string> argv, Duration once = kHeraldCommand);

}  // namespace skep::coordinator
