#include "coordinator/alerts/slack.h"

#include <cctype>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/reason.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

/// Slack splits a longer message, which would end the code block.
constexpr std::size_t kMaxSlackDetails = 3'500;
constexpr std::size_t kMaxSlackLine = 500;

std::string escape_for_slack(std::string_view text) {
  std::string escaped;
  bool in_word = false;
  for (const char c : text) {
    escaped += c == '&'   ? "&amp;"
               : c == '<' ? "&lt;"
               : c == '>' ? "&gt;"
               : c == '`' ? "'"
                          : std::string(1, c);
    // A zero-width space disables "@channel". A command with "root@host" can still be copied.
    if (c == '@' && !in_word) escaped += "\u200b";
    in_word = std::isalnum(static_cast<unsigned char>(c)) != 0;
  }
  return escaped;
}

std::string slack_details(const Json& alert, bool firing) {
  std::string details;
  const auto add = [&](const std::string& label, const std::string& text) {
    if (text.empty()) return;
    const std::string line = label + escape_for_slack(truncated(text, kMaxSlackLine)) +
                             (text.size() > kMaxSlackLine ? "…\n" : "\n");
    if (details.size() + line.size() <= kMaxSlackDetails) details += line;
  };
  add(firing ? "" : "Was       ", json_string(alert, "message"));
  add("Since     ", json_string(alert, "since"));
  if (!firing) return details;
  const std::string node_reason = json_string(alert, "node_reason");
  if (node_reason != to_string(Reason::None)) add("Reason    ", node_reason);
  add("Cause     ", json_string(alert, "cause"));
  add("Impact    ", json_string(alert, "impact"));
  for (const std::string& fix : json_strings(alert, "fix")) add("Fix       ", fix);
  for (const std::string& line : json_strings(alert, "evidence")) add("Evidence  ", line);
  return details;
}

class SlackNotifier : public Notifier {
 public:
  explicit SlackNotifier(std::string url) : url_(std::move(url)) {}

  std::string name() const override { return "slack"; }

  Result<void> notify(const std::string& json, const std::atomic<bool>& stopping) override {
    ASSIGN_OR_RETURN(const auto alert, parse_json(json));
    return call_url(url_, dump_json(slack_message(alert)), stopping);
  }

 private:
  std::string url_;
};

}  // namespace

Json slack_message(const Json& alert) {
  const bool firing = json_string(alert, "status") == "firing";
  const bool critical = json_string(alert, "severity") == "critical";
  std::string text = !firing    ? ":white_check_mark: *RESOLVED* "
                     : critical ? ":red_circle: *CRITICAL* "
                                : ":warning: *WARNING* ";
  const std::string node = json_string(alert, "node");
  text += escape_for_slack(json_string(alert, "cluster") + (node.empty() ? "" : "/" + node) + ": " +
                           json_string(alert, "reason"));
  text += "\n```\n" + slack_details(alert, firing) + "```";
  if (const auto pending = json_int(alert, "pending"); pending > 0)
    text += "\nThe rate limit is delaying " + plural(pending, "other alert") + ".";
  return {{"text", text}, {"unfurl_links", false}, {"unfurl_media", false}};
}

std::unique_ptr<Notifier> make_slack_notifier(std::string url) {
  return std::make_unique<SlackNotifier>(std::move(url));
}

}  // namespace skep::coordinator
