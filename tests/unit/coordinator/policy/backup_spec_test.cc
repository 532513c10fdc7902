#include <gmock/gmock.h>

#include "coordinator/policy/spec/spec_builder.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace backup_spec_test {

class BackupSpecTest : public testing::Test {
 protected:
  BackupSpecTest() { config.backup = {.enabled = true, .access = {.password = Secret("p")}}; }

  protocol::BackupSpec spec() const {
    const PolicyInput input{config, request, state, fleet, {}};
    const auto common = build_common_spec(input, {.provider = {.backup_repository = "rest:own"}});
    return build_spec(input, common, fleet.nodes[0]).backup;
  }

  Config config = three_nodes();
  Request request;
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
};

TEST_F(BackupSpecTest, UsesTheLocationThatThePasswordWasStoredFor) {
  EXPECT_EQ(spec().repository.location, "rest:own");
  config.backup.access.location = "/mnt/applied";
  config.backup.repository = "/mnt/edited";
  EXPECT_EQ(spec().repository.location, "/mnt/applied");
}

TEST_F(BackupSpecTest, AnArbitratorGetsNoSecret) {
  fleet.nodes[0].arbitrator = true;
  EXPECT_EQ(spec(), protocol::BackupSpec{});
}

TEST_F(BackupSpecTest, TurningBackupsOffWithdrawsTheSecrets) {
  config.backup.enabled = false;
  EXPECT_EQ(spec(), protocol::BackupSpec{});
}

}  // namespace backup_spec_test
}  // namespace skep::coordinator
