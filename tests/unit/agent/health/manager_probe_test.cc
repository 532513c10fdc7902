#include "agent/health/manager_probe.h"

#include <gmock/gmock.h>

namespace skep::agent {
namespace manager_probe_test {

using protocol::EngineHealth;
using protocol::ManagerRole;

/// An excerpt of a response from version 1.2.9. The engines share an ID.
constexpr const char* kRecorded = R"json({"SystemStatus":[
["Role","primary"],
["Strategy","spread"],
["Nodes","4"],
[" (unknown)","10.9.9.14:2376"],
["  └ ID",""],
["  └ Status","Pending"],
[" sw1","10.9.9.11:2376"],
["  └ ID","MO63:5IP3:M5BA:QS6W:QNT5:BZ4J:SUQ5:N2BL:DS7V:LMNR:EZSO:OWB6|10.9.9.11:2376"],
["  └ Status","Unhealthy"],
["  └ Error",
"Cannot connect to the Docker daemon at tcp://10.9.9.11:2376. Is the docker daemon running?"],
[" sw2","10.9.9.12:2376"],
["  └ ID","MO63:5IP3:M5BA:QS6W:QNT5:BZ4J:SUQ5:N2BL:DS7V:LMNR:EZSO:OWB6|10.9.9.12:2376"],
["  └ Status","Healthy"]],"ServerVersion":"swarm/1.2.9"})json";

TEST(ManagerProbeTest, MatchesEnginesByAddress) {
  const std::vector<protocol::Peer> peers{{NodeId("sw1"), "10.9.9.11"},
                                          {NodeId("sw2-gen2"), "10.9.9.12"},
                                          {NodeId("sw3"), "10.9.9.1"},
                                          {NodeId("sw4"), "10.9.9.14"}};
  const auto status = read_manager_status(HttpResult{200, kRecorded}, peers);
  EXPECT_EQ(status.role, ManagerRole::Primary);
  ASSERT_EQ(status.engines.size(), 4U);
  EXPECT_EQ(status.engines[0].health, EngineHealth::Unhealthy);
  EXPECT_THAT(status.engines[0].error, testing::StartsWith("Cannot connect"));
  EXPECT_EQ(status.engines[1], (protocol::ManagedEngine{peers[1].node, EngineHealth::Healthy}));
  EXPECT_EQ(status.engines[2].health, EngineHealth::Unlisted);
  EXPECT_EQ(status.engines[3].health, EngineHealth::Pending);
}

TEST(ManagerProbeTest, AnyOtherResponseMeansDown) {
  for (const char* body : {"", "{}", R"({"SystemStatus":[1,["Role"]]})"})
    EXPECT_EQ(read_manager_status(HttpResult{200, body}, {}).role, ManagerRole::Down);
}

TEST(ManagerProbeTest, MeasuresHowLongAStatusHasLastedOnAServingNode) {
  HealthState state;
  const auto probe = [&](const EffectResult& result, Duration at) {
    ManagerProbe().on_result(result, state, Tick{} + at);
    return state.manager.unchanged_for;
  };
  const Error silence{Code::TimedOut, "timed out"};
  probe(silence, 10s);
  EXPECT_EQ(probe(silence, 20s), 0s);
  state.stage = protocol::Stage::Serving;
  EXPECT_EQ(probe(silence, 50s), 30s);
  EXPECT_EQ(probe(HttpResult{200, kRecorded}, 60s), 0s);
}

}  // namespace manager_probe_test
}  // namespace skep::agent
