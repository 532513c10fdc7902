// How `skep status` shows a paired cluster.

#include <gmock/gmock.h>

#include "coordinator/api/control/view_codec.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/status/status.h"
#include "tests/support/sample_cluster.h"

namespace skep::coordinator {
namespace site_status_test {

using namespace std::chrono_literals;
using protocol::FollowState;
using protocol::SiteRole;
using testing::HasSubstr;
using testing::Not;

constexpr Style kWide{.color = false, .width = 200};

View paired(SiteRole role) {
  View view = sample::healthy();
  view.site = SiteView{
      .status = {.role = role, .writable = role == SiteRole::Primary, .leadership = {.epoch = 3}},
      .primary = "vega"};
  return view;
}

View delayed_replica() {
  View view = paired(SiteRole::Replica);
  view.site->primary = view.site->source = "lyra";
  view.site->status.follower = NodeId("sw2");
  view.site->status.progress = protocol::ReplicaProgress{
      .state = FollowState::Following, .position = "702-7001-9", .lag = 3601s, .delay = 1h};
  return view;
}

TEST(SiteStatusTextTest, AnUnpairedClusterShowsNothing) {
  EXPECT_THAT(status_text(sample::healthy(), kWide), Not(HasSubstr("epoch")));
  EXPECT_FALSE(render_json(status_fields, sample::healthy()).contains("site"));
}

TEST(SiteStatusTextTest, APrimaryListsItsReplicas) {
  View view = paired(SiteRole::Primary);
  view.site->replicas.push_back(
      {.name = "lyra",
       .promotable = true,
       .report = {.age = 2s, .progress = {.state = FollowState::Following, .lag = 1s}}});
  view.site->replicas.push_back({.name = "deneb"});
  const std::string text = status_text(view, kWide);
  EXPECT_THAT(text, HasSubstr("Primary site · epoch 3\n"
                              "Replica lyra (promotable): following · lag 1 s · reported 2 s ago\n"
                              "Replica deneb: no report yet\n"));
  EXPECT_THAT(text, Not(HasSubstr("read-only")));

  const Json site = render_json(status_fields, view).at("site");
  EXPECT_TRUE(site.at("source").is_null());
  EXPECT_TRUE(site.at("replicas").at(1).at("report_age_s").is_null());
}

TEST(SiteStatusTextTest, AReplicaIsHealthyAndReadOnly) {
  const View view = delayed_replica();
  const std::string text = status_text(view, kWide);
  EXPECT_THAT(text, HasSubstr("HEALTHY"));
  EXPECT_THAT(text, HasSubstr("Writer sw1 (read-only)"));
  EXPECT_THAT(text, HasSubstr("Replica of lyra · epoch 3 · following · lag 3601 s (delay 3600 s) · "
                              "follower sw2 · at 702-7001-9\n"));
  EXPECT_EQ(describe_cluster(view), "is serving as a replica of lyra");

  const Json source = render_json(status_fields, view).at("site").at("source");
  EXPECT_EQ(json_string(source, "state"), "following");
  EXPECT_TRUE(source.at("data_as_of").is_null());
}

TEST(SiteStatusTextTest, AClosedPrimaryIsNotHealthyEvenBeforeItHasAWarning) {
  const View view = paired(SiteRole::Unconfirmed);
  EXPECT_THAT(status_text(view, kWide), HasSubstr("DEGRADED"));
  EXPECT_EQ(describe_cluster(view), "is serving, but takes no writes");
}

TEST(SiteStatusTextTest, TextFromNodesIsSanitized) {
  View view = delayed_replica();
  view.site->status.progress->position = "\x1b[2J";
  EXPECT_THAT(status_text(sanitize_view(view), kWide), Not(HasSubstr("\x1b")));
}

TEST(SiteStatusTextTest, ACommandGetsTheSiteFromTheService) {
  View view = delayed_replica();
  view.site->replicas.push_back({.name = "deneb", .report = {.age = 2s}});
  const auto decoded = decode_view(encode_view(view));
  ASSERT_TRUE(decoded);
  EXPECT_EQ(status_text(*decoded, kWide), status_text(view, kWide));
}

}  // namespace site_status_test
}  // namespace skep::coordinator
