#include <gmock/gmock.h>

#include "agent/clients/tls_files.h"
#include "agent/reconcilers/classic/manager/reconciler.h"
#include "agent/reconcilers/docker/images/manager_image.h"
#include "common/reasons/docker.h"
#include "common/reasons/health.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/fake_certificates.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::manager {
namespace manager_test {

using protocol::kManagerContainer;
using support::FailsWith;
using testing::HasSubstr;

constexpr auto kEngineDomain = protocol::TrustDomain::Engine;

class ManagerTest : public testing::Test {
 protected:
  ManagerTest() {
    host.docker.start_daemon("");
    const auto tls = fakes::fake_identity(kEngineDomain);
    host.identities.handle(InstallIdentity{tls::directory(kEngineDomain),
                                           0,
                                           {tls.authorities, tls.certificate, tls.supplied_key},
                                           "1"});
    context.spec.manager = {.enabled = true, .image = "swarm:1.2.9"};
    context.spec.consul.store.token = Secret("first-token");
    context.serving = Serving::Yes;
    EXPECT_EQ(obtain_image(), "");
    EXPECT_EQ(pass(), "");
  }

  std::string obtain_image() {
    return support::outcome_of(support::run_pass(images::ManagerImageReconciler(context), host));
  }
  std::string pass() {
    host.docker.changes.clear();
    return support::outcome_of(support::run_pass(ManagerReconciler(context), host));
  }
  bool is_replaced() { return pass().empty() && host.docker.changes.size() == 3; }
  auto& container() { return host.docker.containers.at(kManagerContainer); }

  support::OneHost machine;
  support::ClusterHost& host = machine.host();
  Context context = support::context_of(0);
};

TEST_F(ManagerTest, RunsUnderItsOwnUserWithTheTokenInAFile) {
  EXPECT_EQ(container().status, "running");
  EXPECT_THAT(container().body, HasSubstr("60905:60905"));
  EXPECT_THAT(container().body, testing::Not(HasSubstr("first-token")));
  EXPECT_EQ(host.files.at(kTokenPath), "first-token");
}

TEST_F(ManagerTest, IsReplacedForANewTokenOrCertificate) {
  context.spec.consul.store.token = Secret("second-token");
  EXPECT_TRUE(is_replaced());
  host.files[tls::revision_path(kEngineDomain)] = "2";
  EXPECT_TRUE(is_replaced());
  context.spec.peers.pop_back();
  EXPECT_FALSE(is_replaced());
}

TEST_F(ManagerTest, IsRemovedWithItsTokenOnDemotionAndTeardown) {
  for (bool* flag : {&context.spec.manager.enabled, &context.spec.down}) {
    *flag = !*flag;
    EXPECT_EQ(pass(), "");
    EXPECT_FALSE(host.docker.containers.contains(kManagerContainer) || host.has(kTokenPath));
    *flag = !*flag;
    EXPECT_EQ(pass(), "");
  }
}

TEST_F(ManagerTest, KeepsRunningWhileItsNewImageIsUnavailable) {
  context.spec.manager.image = "swarm:9";
  host.docker.unpullable = {"swarm:9"};
  EXPECT_THAT(obtain_image(), FailsWith(Reason::ImagePullFailed, "classic.manager_image"));
  EXPECT_EQ(pass(), "");
  context.spec.manager.image = "";
  EXPECT_THAT(pass(), FailsWith(Reason::ImageArchiveMissing));
  EXPECT_EQ(container().image, "swarm:1.2.9");
}

TEST_F(ManagerTest, ItsImageDelaysNoMember) {
  context.spec.manager.image = "swarm:9";
  context.serving = Serving::Starting;
  EXPECT_EQ(obtain_image(), "");
  EXPECT_FALSE(host.docker.images.contains("swarm:9"));
  context.spec.image_sources.archives = {{"swarm:9", "abc"}};
  EXPECT_THAT(obtain_image(), FailsWith(Reason::AwaitingImage));
}

TEST_F(ManagerTest, ReportsAnUnusableCertificate) {
  host.files.erase(tls::key_path(kEngineDomain));
  EXPECT_THAT(pass(), FailsWith(Reason::SwarmManagerDown, "needs a new certificate"));
}

}  // namespace manager_test
}  // namespace skep::agent::manager
