#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/clients/docker.h"
#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/reconcilers/docker/images/reconciler.h"
#include "agent/reconcilers/docker/images/settings.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/fake_archives.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::images {
namespace images_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

class ImagesTest : public testing::Test {
 protected:
  ImagesTest() {
    host.docker.start_daemon("");
    host.docker.images.clear();
    context.spec.engine.images = {"10.77.0.1:5000/skep/mariadb:10.11", "busybox"};
  }

  support::FakeCluster cluster;
  support::ClusterHost& host = *cluster.hosts[0];
  Context context = support::context_of(0);

  Result<Runner::Outcome> run() { return support::run_pass(ImagesReconciler(context), host); }
};

TEST_F(ImagesTest, PullsMissingImages) {
  host.docker.images = {"busybox", "busybox:latest"};
  const auto done = run();
  ASSERT_TRUE(done) << done.error().message;
  EXPECT_THAT(
      host.docker.changes,
      ElementsAre("POST /images/create?fromImage=10.77.0.1%3A5000%2Fskep%2Fmariadb&tag=10.11"));
}

TEST_F(ImagesTest, ExplainsFailedPull) {
  host.docker.unpullable = {"10.77.0.1:5000/skep/mariadb:10.11"};
  const auto done = run();
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("pull 10.77.0.1:5000/skep/mariadb:10.11"));
  EXPECT_EQ(done.error().reason, Reason::ImagePullFailed);
  EXPECT_THAT(full_text(done.error()), HasSubstr("connection refused"));
  EXPECT_THAT(done.error().explanation.fix,
              Contains(HasSubstr("the registry 10.77.0.1:5000 is reachable")));
  // Old images are never removed, and eventually fill the volume.
  EXPECT_THAT(full_text(done.error()), HasSubstr("If the disk is full"));
  EXPECT_THAT(full_text(done.error()), HasSubstr("skep ssh sw1 -- docker image prune --all"));
}

TEST_F(ImagesTest, DetectsErrorInPullStream) {
  host.docker.broken_halfway = {"10.77.0.1:5000/skep/mariadb:10.11"};
  const auto done = run();
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("unexpected EOF"));
  EXPECT_EQ(host.docker.changes.size(), 1U);
}

TEST_F(ImagesTest, RepeatsPullInterruptedByPowerCut) {
  const auto starts = [&] {
    const auto created = host.execute(docker::create_container("probe", {.image = "busybox:1"}));
    return created && std::get<HttpResult>(*created).status == 201;
  };
  context.spec.engine.images = {"alpine:3"};
  ASSERT_TRUE(run());
  EXPECT_FALSE(host.has(std::string(docker::kPullMarkerPath)));
  context.spec.engine.images = {"alpine:3", "busybox:1"};
  const ImagesReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    if (std::holds_alternative<RemoveFile>(*effect)) break;
    runner.on_result(host.execute(*effect));
  }
  host.engine_at_boot = false;
  host.power_cut();
  // Without cleanup, Docker lists the image but cannot create a container from it.
  host.power_on();
  EXPECT_THAT(host.docker.images, Contains("busybox:1"));
  EXPECT_FALSE(starts());

  host.power_cut();
  ASSERT_TRUE(support::run_pass(engine::EngineReconciler(context), host));
  EXPECT_THAT(host.docker.images, ElementsAre("alpine:3"));
  ASSERT_TRUE(run());
  EXPECT_TRUE(starts());
  // The flushed images survive another power cut.
  host.power_cut();
  ASSERT_TRUE(support::run_pass(engine::EngineReconciler(context), host));
  EXPECT_THAT(host.docker.images, ElementsAre("alpine:3", "busybox:1"));
}

TEST_F(ImagesTest, RemovesTheMarkerOfATaskOnlyOnceThatIsWithdrawn) {
  const std::string marker(docker::kTaskPullMarkerPath);
  host.files[marker] = "";
  context.spec.task = {.id = 1, .kind = protocol::TaskKind::AlterTable};
  context.spec.engine.images = {"busybox:1"};
  ASSERT_TRUE(run());
  EXPECT_TRUE(host.has(marker));
  EXPECT_FALSE(host.has(std::string(docker::kPullMarkerPath)));
  context.spec.task.reset();
  ASSERT_TRUE(run());
  EXPECT_FALSE(host.has(marker));
}

TEST_F(ImagesTest, SendsALoginOnlyToItsRegistry) {
  host.docker.registry_auth["10.77.0.1:5000"] = Secret("login");
  EXPECT_THAT(full_text(run().error()), HasSubstr("If it needs a login"));
  context.spec.image_sources.logins = {{"10.77.0.1:5000", Secret("login")}};
  context.spec.engine.images.back() = "busybox:1";
  EXPECT_TRUE(run());
}

TEST(ImageNameTest, DockerListsADigestWithoutTheTag) {
  EXPECT_EQ(canonical_name("docker.io/library/mariadb:11.8@sha256:ab"), "mariadb@sha256:ab");
  EXPECT_EQ(canonical_name("r:5000/db"), "r:5000/db:latest");
}

class BundledImageTest : public ImagesTest {
 protected:
  BundledImageTest() {
    context.spec.engine.images = {archive.image};
    context.spec.image_sources.archives = {archive};
    host.files[archive.path()] = fakes::archive_text(archive.image);
  }

  bool asks_for_delivery() {
    const ImagesReconciler reconciler(context);
    Runner runner(reconciler);
    while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
    return runner.findings().images.lacks_archive;
  }

  const protocol::ImageArchive archive = fakes::archive_of("skep/probe:1");
};

TEST_F(BundledImageTest, IsLoadedAgainAfterItWasPruned) {
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(asks_for_delivery());
    EXPECT_EQ(host.docker.images.erase(archive.image), 1U);
    EXPECT_FALSE(host.has(std::string(docker::kPullMarkerPath)));
  }
}

TEST_F(BundledImageTest, CorruptArchiveIsRequestedAgainInsteadOfLoaded) {
  host.files[archive.path()] += "x";
  EXPECT_EQ(ReasonCode(std::get<Wait>(run().value()).reason), Reason::AwaitingImage);
  EXPECT_TRUE(asks_for_delivery());
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

TEST_F(BundledImageTest, IsNeverPulled) {
  for (const char* image : {"skep/probe:2", "docker.io/skep/probe:1"}) {
    context.spec.engine.images = {image};
    EXPECT_EQ(run().error().reason, Reason::ImageArchiveMissing);
  }
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

TEST_F(BundledImageTest, AnotherBuildIsRequestedButDoesNotReplaceTheImage) {
  host.docker.images = {archive.image};
  const auto newer = fakes::archive_of(archive.image, "2");
  context.spec.image_sources.archives = {newer};
  EXPECT_TRUE(asks_for_delivery());
  host.files[newer.path()] = fakes::archive_text(archive.image, "2");
  EXPECT_FALSE(asks_for_delivery());
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

class SettingsTest : public ImagesTest {
 protected:
  SettingsTest() {
    context = support::context_of(0);
    host.docker.images = {"skep/consul:1", "skep/mariadb:1", "skep/probe:1"};
    context.applied_spec = context.spec;
    context.spec.consul.image = context.spec.engine.images[0] = "consul:2";
    context.spec.consul.recursors = {"10.77.0.2"};
  }
};

TEST_F(SettingsTest, PullsImagesBeforeRequestingPermit) {
  const SettingsReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) {
    if (runner.is_disruptive()) break;
    runner.on_result(host.execute(*effect));
  }
  ASSERT_TRUE(runner.is_disruptive());
  EXPECT_EQ(runner.describe(), "restart Consul with new settings");
  EXPECT_EQ(std::get<RemoveFile>(*runner.next()).path, kAppliedSpecPath);
  EXPECT_THAT(host.docker.images, Contains("consul:2"));
}

TEST_F(SettingsTest, WaitsForAnArchiveBeforeRequestingPermit) {
  context.spec.consul.image = context.spec.engine.images[0] = "skep/consul:2";
  context.spec.image_sources.archives = {fakes::archive_of("skep/consul:2")};
  const auto done = support::run_pass(SettingsReconciler(context), host);
  EXPECT_EQ(ReasonCode(std::get<Wait>(done.value()).reason), Reason::AwaitingImage);
}

TEST_F(SettingsTest, FailedPullLeavesAppliedSpecWorking) {
  host.docker.unpullable = {"consul:2"};
  const auto done = support::run_pass(SettingsReconciler(context), host);
  ASSERT_FALSE(done);
  EXPECT_THAT(full_text(done.error()), HasSubstr("pull consul:2: "));
  EXPECT_THAT(done.error().explanation.cause, HasSubstr("running containers are unchanged"));
  EXPECT_FALSE(done.error().explanation.fix.empty());
  context.spec = context.effective_spec();
  EXPECT_TRUE(run());
}

TEST_F(SettingsTest, KeepsPullMarkerWhileUpdateIsPending) {
  const std::string marker(docker::kPullMarkerPath);
  host.files[marker] = "";
  Context applied = context;
  applied.spec = context.effective_spec();
  applied.settings_pending = true;
  ASSERT_TRUE(support::run_pass(ImagesReconciler(applied), host));
  EXPECT_TRUE(host.has(marker));
  applied.settings_pending = false;
  ASSERT_TRUE(support::run_pass(ImagesReconciler(applied), host));
  EXPECT_FALSE(host.has(marker));
}

TEST_F(SettingsTest, DiscardsAppliedSpecIfItsImageIsMissing) {
  host.docker.images.erase("skep/consul:1");
  context.spec = context.effective_spec();
  const ImagesReconciler reconciler(context);
  Runner runner(reconciler);
  while (!runner.is_changing()) runner.on_result(host.execute(*runner.next()));
  EXPECT_EQ(runner.describe(), "discard the applied spec: image skep/consul:1 is missing");
  EXPECT_EQ(std::get<RemoveFile>(*runner.next()).path, kAppliedSpecPath);
}

TEST_F(SettingsTest, IgnoresAppliedSpecOfEarlierIncarnation) {
  context.spec.swarm.cluster = "another";
  context.spec = context.effective_spec();
  const ImagesReconciler reconciler(context);
  Runner runner(reconciler);
  while (auto effect = runner.next()) runner.on_result(host.execute(*effect));
  EXPECT_THAT(runner.changes(), Contains("pull consul:2"));
  EXPECT_THAT(runner.changes(), testing::Not(Contains(HasSubstr("discard the applied spec"))));
}

TEST_F(SettingsTest, IsIdleWithoutMemberOrInNewIncarnation) {
  context.spec.galera.run = false;
  EXPECT_TRUE(SettingsReconciler(context).probes().empty());
  context.spec.galera.run = true;
  EXPECT_FALSE(SettingsReconciler(context).probes().empty());
  context.spec.swarm.cluster = "another";
  EXPECT_TRUE(SettingsReconciler(context).probes().empty());
}

TEST(BrokenImageTest, RemovesMetadataOfImageWithMissingLayers) {
  const Desired images{NodeId("sw1"), {"10.77.0.1:5000/skep/mariadb:10.11"}};
  const std::string id(64, 'a');
  std::vector<EffectResult> results{
      HttpResult{.status = 500, .body = R"({"message":"layer does not exist"})"}};
  results.insert(results.end(), {FileContents{}, FileContents{}, DirectoryListing{},
                                 DirectoryListing{}, DirectoryListing{}, DirectoryListing{}});
  ASSERT_EQ(follow_up_probes(results, images).size(), 3U);
  results.emplace_back(FileContents{
      .text =
          R"({"Repositories":{"10.77.0.1:5000/skep/mariadb":{"10.77.0.1:5000/skep/mariadb:10.11":"sha256:)" +
          id + R"("}}})"});
  results.insert(results.end(), {FileContents{}, FileContents{}});
  const auto facts = read(results, images);
  ASSERT_TRUE(facts);
  const auto change = decide(*facts, images);
  ASSERT_TRUE(change && std::holds_alternative<Change>(*change));
  EXPECT_EQ(std::get<RemoveFile>(std::get<Change>(*change).effect).path,
            "/var/lib/docker/image/btrfs/imagedb/content/sha256/" + id);

  // An ID that would escape the directory is rejected.
  results[7] = FileContents{
      .text = R"({"Repositories":{"x":{"10.77.0.1:5000/skep/mariadb:10.11":"sha256:../../x"}}})"};
  EXPECT_TRUE(read(results, images)->broken_images.empty());
}

}  // namespace images_test
}  // namespace skep::agent::images
