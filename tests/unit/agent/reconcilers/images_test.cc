#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/clients/docker.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/images/settings.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/cut_everywhere.h"

namespace skep::agent::images {
namespace images_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

class ImagesTest : public testing::Test {
 protected:
  ImagesTest() {
    host.docker.start_engine("");
    host.docker.images.clear();
    context.spec.engine.images = {"10.77.0.1:5000/skep/mariadb:10.11", "busybox"};
  }

  support::FakeCluster cluster;
  support::ClusterHost& host = *cluster.hosts[0];
  Context context = support::context_of(0);

  Result<Runner::End> run() { return support::pass(ImagesRoom(context), host); }
};

TEST_F(ImagesTest, PullsWhatIsMissing) {
  host.docker.images = {"busybox", "busybox:latest"};
  const auto done = run();
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_THAT(
      host.docker.changes,
      ElementsAre("POST /images/create?fromImage=10.77.0.1%3A5000%2Fskep%2Fmariadb&tag=10.11"));
}

TEST_F(ImagesTest, SaysWhichImageCannotBePulledAndWhy) {
  host.docker.unpullable = {"10.77.0.1:5000/skep/mariadb:10.11"};
  const auto done = run();
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("pull 10.77.0.1:5000/skep/mariadb:10.11"));
  EXPECT_EQ(done.error().reason, Reason::ImagePullFailed);
  EXPECT_THAT(full_text(done.error()), HasSubstr("connection refused"));
  EXPECT_THAT(full_text(done.error()),
              HasSubstr("\nnext   see that the registry 10.77.0.1:5000 is on"));
  // Former images stay, and fill the volume in the end.
  EXPECT_THAT(full_text(done.error()), HasSubstr("where no space is left"));
  EXPECT_THAT(full_text(done.error()), HasSubstr("skep ssh sw1 -- docker image prune --all"));
}

TEST_F(ImagesTest, BelievesThePullsOwnWordsOverItsStatus) {
  host.docker.broken_halfway = {"10.77.0.1:5000/skep/mariadb:10.11"};
  const auto done = run();
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("unexpected EOF"));
  EXPECT_EQ(host.docker.changes.size(), 1U);
}

TEST_F(ImagesTest, WhatAPowerCutLeftInPiecesIsPulledAgain) {
  const auto starts = [&] {
    const auto made = host.carry_out(docker::create_container("probe", {.image = "busybox:1"}));
    return made && std::get<HttpEnded>(*made).status == 201;
  };
  context.spec.engine.images = {"alpine:3"};
  ASSERT_TRUE(run());
  EXPECT_FALSE(host.has(std::string(docker::kPullingPath)));
  context.spec.engine.images = {"alpine:3", "busybox:1"};
  const ImagesRoom room(context);
  Runner runner(room);
  while (auto effect = runner.next()) {
    if (std::holds_alternative<RemoveFile>(*effect)) break;
    runner.answered(host.carry_out(*effect));
  }
  host.engine_at_boot = false;
  host.power_cut();
  // An engine that is started as it stands has the image, and makes nothing of it.
  host.power_on();
  EXPECT_THAT(host.docker.images, Contains("busybox:1"));
  EXPECT_FALSE(starts());

  host.power_cut();
  ASSERT_TRUE(support::pass(engine::EngineRoom(context), host));
  EXPECT_THAT(host.docker.images, ElementsAre("alpine:3"));
  ASSERT_TRUE(run());
  EXPECT_TRUE(starts());
  // What is on the disk now is there after the next cut.
  host.power_cut();
  ASSERT_TRUE(support::pass(engine::EngineRoom(context), host));
  EXPECT_THAT(host.docker.images, ElementsAre("alpine:3", "busybox:1"));
}

class SettingsTest : public ImagesTest {
 protected:
  SettingsTest() {
    context = support::context_of(0);
    host.docker.images = {"skep/consul:1", "skep/mariadb:1", "skep/probe:1"};
    context.made = context.spec;
    context.spec.galera.image = context.spec.engine.images[1] = "skep/mariadb:2";
    context.spec.consul.recursors = {"10.77.0.2"};
  }
};

TEST_F(SettingsTest, AreAskedForOnceTheirImagesAreHere) {
  const SettingsRoom room(context);
  Runner runner(room);
  while (auto effect = runner.next()) {
    if (runner.about_to_disrupt()) break;
    runner.answered(host.carry_out(*effect));
  }
  ASSERT_TRUE(runner.about_to_disrupt());
  EXPECT_EQ(runner.words(), "restart Consul, the database with new settings");
  EXPECT_EQ(std::get<RemoveFile>(*runner.next()).path, kMadePath);
  EXPECT_THAT(host.docker.images, Contains("skep/mariadb:2"));
}

TEST_F(SettingsTest, AnImageThatCannotBePulledLeavesWhatRunsAsItIs) {
  host.docker.unpullable = {"skep/mariadb:2"};
  const auto done = support::pass(SettingsRoom(context), host);
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("pull skep/mariadb:2: "));
  EXPECT_THAT(full_text(done.error()),
              HasSubstr("\nmeans  what runs here goes on as it is.\nnext   "));
  context.spec = context.standing();
  EXPECT_TRUE(run());
}

TEST_F(SettingsTest, OnlyTheLastRoomEndsThePullThatItBegan) {
  const std::string mark(docker::kPullingPath);
  host.files[mark] = "";
  Context standing = context;
  standing.spec = context.standing();
  standing.later = true;
  ASSERT_TRUE(support::pass(ImagesRoom(standing), host));
  EXPECT_TRUE(host.has(mark));
  standing.later = false;
  ASSERT_TRUE(support::pass(ImagesRoom(standing), host));
  EXPECT_FALSE(host.has(mark));
}

TEST_F(SettingsTest, OfAnImageThatIsGoneNothingIsKept) {
  host.docker.images.erase("skep/mariadb:1");
  context.spec = context.standing();
  const ImagesRoom room(context);
  Runner runner(room);
  while (!runner.changing()) runner.answered(host.carry_out(*runner.next()));
  EXPECT_EQ(runner.words(), "keep nothing of what ran here: skep/mariadb:1 is gone");
  EXPECT_EQ(std::get<RemoveFile>(*runner.next()).path, kMadePath);
}

TEST_F(SettingsTest, InAnotherRoundAnImageThatIsNotHereIsPulledAndNotMissed) {
  context.spec.swarm.cluster = "another";
  context.spec = context.standing();
  const ImagesRoom room(context);
  Runner runner(room);
  while (auto effect = runner.next()) runner.answered(host.carry_out(*effect));
  EXPECT_THAT(runner.changes(), Contains("pull skep/mariadb:2"));
  EXPECT_THAT(runner.changes(), testing::Not(Contains(HasSubstr("keep nothing"))));
}

TEST_F(SettingsTest, WaitForNobodyWhereNoMemberIsToRunAndInAnotherRound) {
  context.spec.galera.run = false;
  EXPECT_TRUE(SettingsRoom(context).looks().empty());
  context.spec.galera.run = true;
  EXPECT_FALSE(SettingsRoom(context).looks().empty());
  context.spec.swarm.cluster = "another";
  EXPECT_TRUE(SettingsRoom(context).looks().empty());
}

TEST(HollowImageTest, WhatTheEngineKeepsOfItIsTakenOffSoThatItIsPulledAgain) {
  const std::vector<std::string> images{"10.77.0.1:5000/skep/mariadb:10.11"};
  const std::string id(64, 'a');
  std::vector<Answer> seen{
      HttpEnded{.status = 500, .body = R"({"message":"layer does not exist"})"}};
  ASSERT_EQ(further_looks(seen).size(), 2U);
  seen.insert(seen.end(), {FileRead{}, FolderListed{}, FolderListed{}});
  seen.emplace_back(FileRead{
      .text =
          R"({"Repositories":{"10.77.0.1:5000/skep/mariadb":{"10.77.0.1:5000/skep/mariadb:10.11":"sha256:)" +
          id + R"("}}})"});
  seen.emplace_back(FileRead{});
  const auto facts = read(seen, images);
  ASSERT_TRUE(facts);
  const auto change = decide(*facts, NodeId("sw1"));
  ASSERT_TRUE(change && std::holds_alternative<Change>(*change));
  EXPECT_EQ(std::get<RemoveFile>(std::get<Change>(*change).effect).path,
            "/var/lib/docker/image/btrfs/imagedb/content/sha256/" + id);

  // Whose name leads out of the folder is no id.
  seen[4] = FileRead{
      .text = R"({"Repositories":{"x":{"10.77.0.1:5000/skep/mariadb:10.11":"sha256:../../x"}}})"};
  EXPECT_TRUE(read(seen, images)->hollow.empty());
}

}  // namespace images_test
}  // namespace skep::agent::images
