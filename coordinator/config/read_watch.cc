// Reads the `watch` section: alerts and metrics.

#include <optional>

#include "common/ipv4.h"
#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Returns whether `text` is an IPv4 address with a port, such as "127.0.0.1:9641".
bool is_endpoint(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos || !parse_ipv4(text.substr(0, colon))) return false;
  return parse_integer<std::uint16_t>(text.substr(colon + 1)).value_or(0) > 0;
}

}  // namespace

void read_watch(Section section, Config& config) {
  WatchConfig& watch = config.watch;
  const Tree* webhook = section.find("webhook");
  if (webhook != nullptr &&
      section.read_scalar(*webhook, section.full_key("webhook"), watch.webhook) &&
      !watch.webhook.starts_with("https://") && !watch.webhook.starts_with("http://")) {
    section.add_error(
        *webhook, "webhook",
        "\"" + watch.webhook + "\" is not a URL such as https://alerts.example.com/skep");
  }
  const Tree* command = section.find("command");
  if (command != nullptr) {
    section.read_strings("command", watch.command);
    if (!watch.command.empty() && !watch.command.front().starts_with('/')) {
      section.add_error(
          *command, "command",
          "\"" + watch.command.front() + "\" is not an absolute path such as /usr/local/bin/page");
    }
  }
  const Tree* metrics = section.find("metrics");
  if (metrics != nullptr &&
      section.read_scalar(*metrics, section.full_key("metrics"), watch.metrics)) {
    if (watch.metrics == "off") {
      watch.metrics.clear();
    } else if (!is_endpoint(watch.metrics)) {
      section.add_error(
          *metrics, "metrics",
          "\"" + watch.metrics +
              "\" is not valid; use an address and port such as 127.0.0.1:9641, or `off`");
    }
  }
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
