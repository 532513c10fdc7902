// Commands wait for a join for as long as it makes progress, and no longer.

#include "coordinator/model/limits.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace long_join_test {

using namespace std::chrono_literals;
using protocol::GaleraPhase;
using protocol::GaleraSample;
using Script = std::function<std::optional<GaleraSample>(Duration)>;

constexpr Duration kPhaseLength = kStallTimeout + 1min;

GaleraSample joiner(GaleraPhase phase, Duration stalled = 1s) {
  const bool answers = phase == GaleraPhase::Ist || phase == GaleraPhase::CatchingUp;
  return {.container_running = true,
          .answered = answers,
          .state = !answers                    ? ""
                   : phase == GaleraPhase::Ist ? "Joining"
                                               : "Joined",
          .phase = phase,
          .transfer = {.in_progress = phase == GaleraPhase::Sst, .stalled = stalled}};
}

/// Crash recovery, SST, the server's start, IST and catching up each outlast kStallTimeout.
std::optional<GaleraSample> through_all_phases(Duration time) {
  using enum GaleraPhase;
  constexpr std::array kPhases{Starting, Sst, Starting, Ist, CatchingUp};
  const auto index = static_cast<std::size_t>(time / kPhaseLength);
  return index < kPhases.size() ? std::optional(joiner(kPhases[index])) : std::nullopt;
}

/// Each attempt copies data for kPhaseLength and fails, until `failures` of them have.
Script failing(int failures) {
  return [failures](Duration time) -> std::optional<GaleraSample> {
    const Duration attempt = kPhaseLength + 10s;
    if (time % attempt < kPhaseLength) return joiner(GaleraPhase::Sst);
    return time / attempt < failures ? std::optional(GaleraSample{}) : std::nullopt;
  };
}

class LongJoinTest : public MembershipTest {
 protected:
  LongJoinTest() { harness.up(); }

  View run(std::optional<OperationParams> operation) {
    const Tick start = harness.now().tick;
    View view = harness.run(
        operation ? Request(OperateRequest{.operation = std::move(operation)}) : UpRequest{}, 2h);
    took = harness.now().tick - start;
    return view;
  }
  View resync(Script script) {
    harness.agent(2).slow_join = std::move(script);
    return run(ResyncParams{node(2), node(3)});
  }

  Duration took{0};
};

TEST_F(LongJoinTest, AResyncWaitsThroughEveryPhase) {
  EXPECT_EQ(error_of(resync(through_all_phases)), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(LongJoinTest, AReplacementWaitsThroughEveryPhase) {
  at_step(StepKind::Prepare,
          [this] { harness.agent(NodeId("sw2-gen2")).slow_join = through_all_phases; });
  EXPECT_EQ(error_of(run(ReplaceParams{.nodes = {node(2)}})), "");
  EXPECT_GT(took, 5 * kPhaseLength);
  EXPECT_EQ(members(), "sw1 sw2-gen2 sw3");
}

TEST_F(LongJoinTest, ARestartWaitsForTheJoinOfAnotherNodeAndForItsDonor) {
  harness.power_off(2);
  harness.agent(2).slow_join = through_all_phases;
  harness.start(2);
  EXPECT_EQ(error_of(run(RestartParams{.nodes = {node(1)}})), "");
  EXPECT_GT(took, 5 * kPhaseLength);
}

TEST_F(LongJoinTest, UpWaitsThroughEveryPhase) {
  harness.power_off(2);
  harness.agent(2).slow_join = through_all_phases;
  EXPECT_EQ(error_of(run(std::nullopt)), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(LongJoinTest, ALongCopyMayFailAndStartOver) {
  EXPECT_EQ(error_of(resync(failing(1))), "");
  EXPECT_EQ(members(), "sw1 sw2 sw3");
}

TEST_F(LongJoinTest, ACopyThatAlwaysFailsEndsTheOperation) {
  EXPECT_TRUE(resync(failing(1'000)).error);
  EXPECT_LT(took, 1h);
}

TEST_F(LongJoinTest, ACopyThatStopsMovingEndsTheOperation) {
  const auto stuck_after_an_hour = [](Duration time) {
    return joiner(GaleraPhase::Sst, std::max<Duration>(time - 1h, 1s));
  };
  EXPECT_TRUE(resync(stuck_after_an_hour).error);
  EXPECT_GT(took, 1h + kStallTimeout);
  EXPECT_LT(took, 1h + 3 * kStallTimeout);
}

}  // namespace long_join_test
}  // namespace skep::coordinator
