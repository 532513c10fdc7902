#include "coordinator/policy/swarm/managers.h"

#include <gmock/gmock.h>

#include "coordinator/policy/security/certificate_profile.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace managers_test {

class ManagerPolicyTest : public testing::Test {
 protected:
  ManagerPolicyTest() {
    config.swarm = protocol::SwarmKind::Classic;
    config.classic.manager_image = "swarm:1.2.9";
    config.max_servers = 1;
    fleet = make_fleet(config, Tick{});
  }
  bool is_client(std::size_t index) const {
    const PolicyInput input{config, request, state, fleet, {}};
    return certificate_profile(input, fleet.nodes[index], protocol::TrustDomain::Engine).client;
  }
  protocol::NodeSpec spec_of(std::size_t index) const {
    protocol::NodeSpec spec;
    add_manager_spec(config, fleet.nodes[index], spec);
    return spec;
  }

  Config config = three_nodes();
  Request request = UpRequest{};
  ClusterState state;
  Fleet fleet;
};

TEST_F(ManagerPolicyTest, OnlyPresentAndFutureManagersAreClientsOfTheEngines) {
  EXPECT_TRUE(is_client(0));
  EXPECT_FALSE(is_client(1));
  config.max_servers = 3;
  EXPECT_TRUE(is_client(1));
  config.classic = {};
  EXPECT_FALSE(is_client(0));
}

TEST_F(ManagerPolicyTest, NoNodeIsAClientInSwarmMode) {
  state.apply(Put{{{fact::kSwarmKind, protocol::SwarmKind::Native}}});
  EXPECT_FALSE(is_client(0));
}

TEST_F(ManagerPolicyTest, OnlyServersGetTheArchive) {
  config.classic = {"swarm.tar", "/srv/swarm.tar"};
  EXPECT_EQ(spec_of(0).manager, protocol::ManagerSpec{.enabled = true});
  config.image_sources.archives = {{"skep/probe:1", "a"}, {"sha256:12", "b"}};
  EXPECT_EQ(spec_of(0).manager.image, "sha256:12");
  EXPECT_EQ(spec_of(0).image_sources.archives.size(), 1U);
  EXPECT_EQ(spec_of(1), protocol::NodeSpec{});
}

}  // namespace managers_test
}  // namespace skep::coordinator
