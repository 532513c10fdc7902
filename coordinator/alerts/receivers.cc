#include "coordinator/alerts/receivers.h"

#include <nlohmann/json.hpp>
#include <vector>

#include "common/log.h"
#include "common/reasons/health.h"
#include "coordinator/alerts/alertmanager.h"
#include "coordinator/alerts/slack.h"

namespace skep::coordinator {
namespace {

/// Alertmanager notifies nobody of an alert that ends within its group_wait, 30 s by default.
constexpr Duration kTestAlertLifetime{120'000};

std::vector<std::unique_ptr<Notifier>> make_notifiers(const WatchConfig& config) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  if (!config.webhook.empty()) notifiers.push_back(make_webhook_notifier(config.webhook));
  if (!config.slack.empty()) notifiers.push_back(make_slack_notifier(config.slack));
  if (!config.command.empty()) notifiers.push_back(make_command_notifier(config.command));
  return notifiers;
}

}  // namespace

std::unique_ptr<AlertDispatcher> make_dispatcher(const WatchConfig& config) {
  return std::make_unique<AlertDispatcher>(make_notifiers(config));
}

void send_alerts(AlertDispatcher& dispatcher, const std::string& cluster,
                 const std::vector<Alert>& alerts, Utc now) {
  for (const Alert& alert : alerts) {
    dispatcher.send(dump_json(render_json(alert_fields, cluster, alert, now)));
    log::warn(alert.firing ? "alert_firing" : "alert_resolved",
              {{"node", alert.problem.node.value}, {"message", alert.problem.message}});
  }
}

void replace_dispatcher(std::unique_ptr<AlertDispatcher>& dispatcher, const WatchConfig& config) {
  const std::vector<std::string> waiting = dispatcher->stop();
  dispatcher = make_dispatcher(config);
  for (const std::string& json : waiting) dispatcher->send(json);
}

std::map<std::string, Result<void>> send_test_alert(const std::string& cluster,
                                                    const WatchConfig& config, Utc now) {
  const Problem problem{.reason = Reason::TestAlert,
                        .message = "this is a test from `skep alerts test`; no action is needed"};
  const Alert firing{.problem = problem, .since = now};
  const Alert resolved{.problem = problem, .firing = false, .since = now};
  const std::atomic<bool> stopping = false;
  std::map<std::string, Result<void>> outcomes;
  if (!config.alertmanager.empty()) {
    const Json body = Json::array({alertmanager_alert(cluster, firing, now + kTestAlertLifetime)});
    outcomes["alertmanager"] =
        call_url(alertmanager_url(config.alertmanager), dump_json(body), stopping);
  }
  if (!config.heartbeat.empty()) outcomes["heartbeat"] = call_url(config.heartbeat, "", stopping);
  for (const auto& notifier : make_notifiers(config)) {
    const auto send = [&](const Alert& alert) {
      return notifier->notify(dump_json(render_json(alert_fields, cluster, alert, now)), stopping);
    };
    const auto fired = send(firing);
    outcomes[notifier->name()] = fired ? send(resolved) : fired;
  }
  return outcomes;
}

}  // namespace skep::coordinator
