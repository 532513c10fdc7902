// The receivers of alerts that skep.yaml configures under `watch`.

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/time.h"
#include "coordinator/alerts/alert_dispatcher.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/config/config.h"

namespace skep::coordinator {

/// Returns a dispatcher for the webhook, Slack and the command. Never returns null.
std::unique_ptr<AlertDispatcher> make_dispatcher(const WatchConfig& config);

/// Queues the alerts, and logs them.
void send_alerts(AlertDispatcher& dispatcher, const std::string& cluster,
                 const std::vector<Alert>& alerts, Utc now);

/// Replaces `dispatcher` with one for `config`, which takes over the alerts that are waiting.
void replace_dispatcher(std::unique_ptr<AlertDispatcher>& dispatcher, const WatchConfig& config);

/// Sends a warning with Reason::TestAlert and its resolution to every receiver, and one heartbeat.
/// Blocks, and does not retry. Returns the outcomes by key, such as "slack".
std::map<std::string, Result<void>> send_test_alert(const std::string& cluster,
                                                    const WatchConfig& config, Utc now);

}  // namespace skep::coordinator
