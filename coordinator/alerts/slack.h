// Sends alerts to an incoming webhook of Slack.

#pragma once

#include <memory>
#include <string>

#include "common/json.h"
#include "coordinator/alerts/notifier.h"

namespace skep::coordinator {

/// Converts the result of alert_fields() to a Slack message of less than 4,000 characters. Text
/// from nodes is in a code block, and can neither leave it, disguise a link nor mention anyone.
/// Source: Slack API, "Formatting text for app surfaces".
Json slack_message(const Json& alert);

/// Returns a notifier that POSTs the slack_message() of each alert to `url`.
std::unique_ptr<Notifier> make_slack_notifier(std::string url);

}  // namespace skep::coordinator
