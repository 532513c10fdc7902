// Reads the sections `watch` and `console`: the outputs of `skep serve`.

#include <optional>

#include "common/strings.h"
#include "coordinator/config/listen_address.h"
#include "coordinator/config/period.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Reads an address with a port, or `off` as "". Returns nullopt unless it has read an address.
std::optional<ListenAddress> read_listen_address(Section& section, const std::string& key,
                                                 std::string& out) {
  const std::string example = out;
  const Tree* value = section.find(key);
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), out)) return {};
  if (auto parsed = parse_listen_address(out); parsed && parsed->port > 0) return parsed;
  if (out != "off") {
    section.add_error(*value, key,
                      "\"" + out + "\" is not valid; use an IPv4 address and port such as " +
                          example + ", or `off`");
  }
  out.clear();
  return {};
}

bool share_a_port(const ListenAddress& a, const ListenAddress& b) {
  return a.port == b.port &&
         (a.address == b.address || a.address == "0.0.0.0" || b.address == "0.0.0.0");
}

/// The error does not quote the value, which may contain a token.
void read_receiver_url(Section& section, const std::string& key, const std::string& example,
                       std::string& url) {
  const Tree* value = section.find(key);
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), url)) return;
  const bool valid = (url.starts_with("https://") || url.starts_with("http://")) &&
                     !text_between(url, "://", "/").empty() &&
                     url.find_first_of(kWhitespace) == std::string::npos;
  if (!valid) section.add_error(*value, key, "expected a URL such as " + example);
}

void read_verify_data(Section& section, Duration& interval) {
  const std::string key = "verify_data";
  const Tree* value = section.find(key);
  std::string text;
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), text)) return;
  const auto period = text.starts_with("every ") ? parse_period(text.substr(6)) : std::nullopt;
  if (period >= std::chrono::hours(1) && period <= std::chrono::days(365)) {
    interval = *period;
  } else if (text == "off") {
    interval = Duration{0};
  } else {
    section.add_error(*value, key, "expected `off`, or from `every 1h` to `every 365d`");
  }
}

}  // namespace

void read_watch(Section section, Config& config) {
  WatchConfig& watch = config.watch;
  section.read_declared(watch_settings(config));
  read_receiver_url(section, "webhook", "https://alerts.example.com/skep", watch.webhook);
  read_receiver_url(section, "slack", "https://hooks.slack.com/services/T0/B0/KEY", watch.slack);
  read_receiver_url(section, "alertmanager", "http://10.0.8.5:9093", watch.alertmanager);
  read_receiver_url(section, "heartbeat", "https://hc-ping.com/KEY", watch.heartbeat);
  if (!watch.command.empty() && !watch.command.front().starts_with('/')) {
    section.add_error(
        *section.find("command"), "command",
        "\"" + watch.command.front() + "\" is not an absolute path such as /usr/local/bin/page");
  }
  read_listen_address(section, "metrics", watch.metrics);
  read_verify_data(section, watch.verify_data);
  if (watch.standby && config.capabilities.on_this_computer) {
    section.add_error(
        *section.find("standby"), "standby",
        "only this computer can manage the machines of the " + config.provider + " provider");
  }
  section.report_unknown_keys();
}

void read_console(Section section, Config& config) {
  ConsoleConfig& console = config.console;
  section.read_declared(console_settings(config));
  const auto address = read_listen_address(section, "listen", console.listen);
  const auto metrics = parse_listen_address(config.watch.metrics);
  if (address && metrics && share_a_port(*address, *metrics)) {
    section.add_error(*section.find("listen"), "listen",
                      "watch.metrics uses " + config.watch.metrics + "; choose another port");
  }
  if (console.certificate_file.empty() != console.key_file.empty()) {
    const char* given = console.key_file.empty() ? "certificate" : "key";
    section.add_error(*section.find(given), given, "set both `certificate` and `key`, or neither");
  } else if (address && !address->is_loopback() && console.key_file.empty()) {
    section.add_error(*section.find("listen"), "listen",
                      "any address but loopback needs TLS; set `certificate` and `key`");
  }
  section.report_unknown_keys();
}

}  // namespace skep::coordinator::config
