// Tests the messages for Slack and Alertmanager. tests/integration/alerts_test.sh delivers them.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/reasons/health.h"
#include "common/reasons/policy.h"
#include "coordinator/alerts/alertmanager.h"
#include "coordinator/alerts/slack.h"

namespace skep::coordinator {
namespace alert_formats_test {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

class AlertFormatsTest : public testing::Test {
 protected:
  std::string slack_text() const {
    return json_string(slack_message(render_json(alert_fields, "vega", alert, now.utc)), "text");
  }
  /// Returns the request to Alertmanager, or null.
  Json request_after(Duration time, const std::vector<Alert>& firing) {
    now.tick += time;
    now.utc += time;
    return Json::parse(feed.update(firing, now).value_or("null"));
  }

  const Duration second{1'000};
  Now now{.tick = Tick{}, .utc = Utc(Duration(1'795'486'647'000))};
  Alert alert{.problem = {.node = NodeId("sw2"),
                          .reason = Reason::NodeLost,
                          .message = "no response",
                          .explanation = {.fix = {"ssh root@sw2"}}},
              .since = now.utc};
  AlertmanagerFeed feed{"vega"};
};

TEST_F(AlertFormatsTest, SlackShowsTheStateAndTheFix) {
  EXPECT_EQ(slack_text(),
            ":warning: *WARNING* vega/sw2: NodeLost\n```\nno response\n"
            "Since     2026-11-24T02:17:27Z\nFix       ssh root@sw2\n```");
  alert.problem.critical = true;
  EXPECT_THAT(slack_text(), StartsWith(":red_circle: *CRITICAL*"));
  alert.firing = false;
  EXPECT_THAT(slack_text(), StartsWith(":white_check_mark: *RESOLVED*"));
}

TEST_F(AlertFormatsTest, SlackNeutralizesMarkupAndMentions) {
  alert.problem.explanation.evidence = {"``` <!channel> @here <http://a|b> &"};
  EXPECT_THAT(slack_text(), HasSubstr("''' &lt;!channel&gt; @\u200bhere &lt;http://a|b&gt; &amp;"));
}

TEST_F(AlertFormatsTest, SlackLimitsLongTextAndKeepsTheFix) {
  alert.problem.message = std::string(10'000, '&');
  alert.problem.explanation.evidence.assign(100, std::string(100, 'x'));
  EXPECT_LT(slack_text().size(), 4'000U);
  EXPECT_THAT(slack_text(), testing::AllOf(HasSubstr("ssh root@sw2"), EndsWith("\n```")));
}

TEST_F(AlertFormatsTest, AlertmanagerGetsAFiringAlertRepeatedly) {
  EXPECT_TRUE(request_after(second, {}).is_null());
  Json first = request_after(second, {alert}).at(0);
  EXPECT_EQ(dump_json(first["labels"]),
            R"({"alertname":"SkepNodeLost","cluster":"vega","node":"sw2",)"
            R"("reason":"NodeLost","severity":"warning"})");
  EXPECT_TRUE(request_after(second, {alert}).is_null());
  const Json again = request_after(kAlertmanagerResendInterval, {alert}).at(0);
  first["endsAt"] = format_rfc3339(now.utc + kAlertmanagerLifetime);
  EXPECT_EQ(again, first);
}

TEST_F(AlertFormatsTest, AlertmanagerGetsTheResolutionUntilTheAlertWouldHaveExpired) {
  Json expected = request_after(second, {alert});
  const Json resolved = request_after(second, {});
  expected[0]["endsAt"] = format_rfc3339(now.utc);
  EXPECT_EQ(resolved, expected);
  EXPECT_EQ(request_after(kAlertmanagerResendInterval, {}), expected);
  EXPECT_TRUE(request_after(kAlertmanagerLifetime, {}).is_null());
}

TEST_F(AlertFormatsTest, AlertmanagerGetsAReturningProblemAsFiring) {
  request_after(second, {alert});
  request_after(second, {});
  const Json request = request_after(second, {alert});
  ASSERT_EQ(request.size(), 1U);
  EXPECT_GT(json_string(request[0], "endsAt"), format_rfc3339(now.utc));
}

TEST_F(AlertFormatsTest, AlertmanagerResolvesTheWarningWhenItBecomesCritical) {
  request_after(second, {alert});
  alert.problem.critical = true;
  const Json request = request_after(second, {alert});
  ASSERT_EQ(request.size(), 2U);
  for (const Json& sent : request) {
    EXPECT_EQ(json_string(sent, "labels.severity") == "warning",
              json_string(sent, "endsAt") == format_rfc3339(now.utc));
  }
}

TEST_F(AlertFormatsTest, BothIncludeTheCurrentReasonOfTheNode) {
  request_after(second, {alert});
  alert.problem.node_reason = Reason::MachineOff;
  const Json again = request_after(kAlertmanagerResendInterval, {alert}).at(0);
  EXPECT_EQ(json_string(again, "annotations.node_reason"), "MachineOff");
  EXPECT_THAT(slack_text(), HasSubstr("Reason    MachineOff"));
}

TEST_F(AlertFormatsTest, AlertmanagerUrlGetsThePathOnce) {
  for (const char* base : {"http://a/b", "http://a/b/", "http://a/b/api/v2/alerts"})
    EXPECT_EQ(alertmanager_url(base), "http://a/b/api/v2/alerts");
  EXPECT_EQ(alertmanager_url("http://a?key=1"), "http://a/api/v2/alerts?key=1");
}

}  // namespace alert_formats_test
}  // namespace skep::coordinator
