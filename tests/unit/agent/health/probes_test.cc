#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/core/event.h"
#include "agent/health/consul_probe.h"
#include "agent/health/container_probe.h"
#include "agent/health/data_directory_probe.h"
#include "agent/health/docker_probes.h"
#include "agent/health/limits.h"
#include "agent/health/log_tail.h"
#include "agent/health/member_probe.h"
#include "agent/health/sentinel.h"
#include "agent/health/volume_probes.h"

namespace skep::agent {
namespace probes_test {

using testing::ElementsAre;
using testing::IsEmpty;

EffectResult http(int status, std::string body) {
  return EffectResult(HttpResult{status, std::move(body)});
}

TEST(BackupPauseTest, OnlyAShortPauseDuringABackupCountsAsSynced) {
  HealthState state;
  const auto reported = [&](const char* actual, Duration at) {
    Rows rows;
    rows.rows.push_back({"wsrep_local_state_comment", actual});
    rows.rows.push_back({"wsrep_cluster_status", "Primary"});
    MemberProbe().on_result(rows, state, Tick{} + at);
    return state.member.state;
  };
  EXPECT_EQ(reported("Synced", 0s), "Synced");
  EXPECT_EQ(reported("Donor/Desynced", 1s), "Donor/Desynced");
  state.backup.emplace().job.emplace();
  EXPECT_EQ(reported("Donor/Desynced", 2s), "Synced");
  EXPECT_EQ(reported("Joined", 9s), "Synced");
  EXPECT_EQ(reported("Joined", 10s), "Joined");
}

TEST(Probes, FirstDataMemberWritesTheSentinelBehindAnArbitrator) {
  HealthState state;
  const Rows rows{{{"wsrep_incoming_addresses", ",a:3306,b:3306,"}, {"wsrep_local_index", "1"}}};
  MemberProbe().on_result(rows, state, Tick{});
  EXPECT_TRUE(state.first_in_view);
  EXPECT_EQ(state.member.arbitrators, 2U);
}

TEST(Probes, IgnoreMalformedResults) {
  for (const EffectResult& result :
       {http(200, "not json"), http(200, "[]"), http(200, "{}"), http(500, "{}"), http(200, "null"),
        http(200, R"({"Servers":[1,null,"x"],"Swarm":3,"State":{"Running":"yes"}})"),
        EffectResult(Error{Code::TimedOut, "no answer"}), EffectResult(Done{})}) {
    EXPECT_FALSE(read_member(result).answered);
    EXPECT_FALSE(read_running(result).value_or(false));
    EXPECT_EQ(read_consul_role(result, "10.77.0.11"), RaftRole{});
    EXPECT_EQ(read_swarm_role(result), protocol::SwarmRole::None);
    EXPECT_FALSE(read_swarm_leader(result));
    EXPECT_THAT(read_disks(result).percent, IsEmpty());
    EXPECT_THAT(read_disks(result).volumes, IsEmpty());
    EXPECT_FALSE(read_data_directory(result));
    EXPECT_FALSE(read_transfer_runs(result));
    HealthState state;
    MemberProbe().on_result(result, state, Tick{});
    ContainerProbe().on_result(result, state, Tick{});
    EXPECT_FALSE(state.first_in_view);
    EXPECT_EQ(state.run.fault, "");
    EXPECT_FALSE(sentinel::read(result));
  }
}

TEST(Probes, MissingContainerIsNotRunning) {
  EXPECT_EQ(read_running(http(404, "")), false);
  EXPECT_EQ(read_running(EffectResult(Error{Code::Unavailable, "no engine"})), std::nullopt);
}

TEST(Probes, MatchConsulServerByExactAddress) {
  const EffectResult result = http(200, R"({"Servers":[
      {"Address":"10.77.0.11:8300","Leader":true,"Voter":true},
      {"Address":"10.77.0.1:8300","Leader":false,"Voter":false}]})");
  EXPECT_EQ(read_consul_role(result, "10.77.0.1"), RaftRole{protocol::ConsulRole::NonVoter});
  EXPECT_EQ(read_consul_role(result, "10.77.0.11"), (RaftRole{protocol::ConsulRole::Voter, true}));
  EXPECT_EQ(read_consul_role(result, "10.77.0.12"), RaftRole{});
}

TEST(Probes, InvalidNumbersKeepDefaults) {
  const auto sample =
      read_member(EffectResult(Rows{{{"wsrep_last_committed", "18446744073709551615"},
                                     {"wsrep_cluster_size", "-3"},
                                     {"wsrep_ready", "OFF"},
                                     {"lonely"}}}));
  EXPECT_EQ(sample.last_committed, -1);
  EXPECT_EQ(sample.size, 0U);
  EXPECT_FALSE(sample.ready);
}

TEST(Probes, ParseLoadCounters) {
  const auto sample =
      read_member(EffectResult(Rows{{{"wsrep_local_cert_failures", "2"},
                                     {"wsrep_local_bf_aborts", "3"},
                                     {"wsrep_replicated", "10"},
                                     {"wsrep_received", "20"},
                                     {"wsrep_local_recv_queue", "4"},
                                     {"wsrep_local_send_queue", "20"},
                                     {"wsrep_evs_repl_latency", "0.0002/0.25/0.9/0.0004/12"},
                                     {"WSREP_CLUSTER_CONF_ID", "18446744073709551615"}}}));
  EXPECT_EQ(sample.load.conflicts, 5);
  EXPECT_EQ(sample.load.write_sets, 30);
  EXPECT_EQ(sample.load.receive_queue, 4U);
  EXPECT_EQ(sample.load.send_queue, 20U);
  EXPECT_EQ(sample.load.latency_us, 250'000U);
  EXPECT_EQ(sample.view, 18'446'744'073'709'551'615U);
}

TEST(Probes, ClampInvalidLoadCounters) {
  const auto sample = read_member(EffectResult(Rows{{{"wsrep_local_cert_failures", "-7"},
                                                     {"wsrep_replicated", "9223372036854775807"},
                                                     {"wsrep_received", "9223372036854775807"},
                                                     {"wsrep_local_send_queue", "nan"},
                                                     {"wsrep_evs_repl_latency", "///"}}}));
  EXPECT_EQ(sample.load.conflicts, 0);
  EXPECT_GT(sample.load.write_sets, 0);
  EXPECT_EQ(sample.load.send_queue, 0U);
  EXPECT_EQ(sample.load.latency_us, 0U);
}

TEST(Probes, ParseDataSizeAndSstMarker) {
  const auto found = read_data_directory(EffectResult(
      ToolResult{.status = 1, .out = "0\t/d/sst_in_progress\n77\t/d/ibdata1\n4177\t/d\n"}));
  ASSERT_TRUE(found);
  EXPECT_EQ(found->bytes, Bytes{4'177});
  EXPECT_TRUE(found->sst_in_progress);
}

TEST(Probes, ExcludeBinaryLogsFromDataSize) {
  const auto found = read_data_directory(EffectResult(
      ToolResult{.out = "900\t/d/db-bin.000017\n77\t/d/ibdata1\n5\t/d/db-bin.index\n1077\t/d\n"}));
  ASSERT_TRUE(found);
  EXPECT_EQ(found->bytes, Bytes{177});
}

TEST(Probes, IgnoreGalerasOwnFilesInTheProgressOfATransfer) {
  const auto found =
      read_data_directory(EffectResult(ToolResult{.out = "70\t1700\t/d/.sst\n"
                                                         "7\t1600\t/d/ibdata1\n"
                                                         "20\t1800\t/d/galera.cache\n"
                                                         "900\t1900\t/d/gcache.page.000003\n"
                                                         "997\t1900\t/d\n"}));
  ASSERT_TRUE(found);
  EXPECT_EQ(found->modified, 1700);
  EXPECT_EQ(found->bytes, Bytes{97});
  EXPECT_EQ(found->payload, Bytes{77});
}

TEST(Probes, ParseDiskUsage) {
  const auto found = read_disks(EffectResult(
      ToolResult{.out = "1B-blocks Used Avail Use%\n 1000  310  690 31%\n2000 240 1500 14%\n"}));
  EXPECT_EQ(found.percent.at("docker"), 31U);
  EXPECT_EQ(found.volumes.at("mysql").size, Bytes{2'000});
  EXPECT_EQ(found.volumes.at("mysql").used, Bytes{240});
  EXPECT_EQ(found.volumes.at("mysql").available(), Bytes{1'500});
  // The system volume holds the state of the agent and Consul.
  const auto three = read_disks(EffectResult(ToolResult{.out = "Use%\n 1%\n 2%\n 97%\n"}));
  EXPECT_EQ(three.percent.at("system"), 97U);
}

TEST(Probes, ParseThinPoolUsage) {
  HealthState state;
  for (const char* line : {"0 3072000 linear \n", "0 3072000 thin-pool Fail\n"})
    ThinPoolProbe().on_result(ToolResult{.out = line}, state, Tick{});
  EXPECT_THAT(state.pool.percent, IsEmpty());
  const ToolResult status{
      .out = "0 3072000 thin-pool 4 418/4096 600/3000 - rw discard_passdown queue_if_no_space -\n"};
  ThinPoolProbe().on_result(status, state, Tick{});
  EXPECT_EQ(state.pool.percent.at("pool"), 20U);
  EXPECT_EQ(state.pool.percent.at("pool_metadata"), 11U);
  EXPECT_EQ(state.pool.volumes.at("pool").size, mib(1'500));
}

TEST(Probes, ParseLogWithAndWithoutFrames) {
  EXPECT_THAT(read_log_lines(http(200, "one\ntwo")), ElementsAre("one", "two"));
  EXPECT_THAT(read_log_lines(http(200, std::string("\x01\0\0\0\0\0\0\x06"
                                                   "a\nb\ncc",
                                                   14))),
              ElementsAre("a", "b", "cc"));
  // The frame's length exceeds the body.
  EXPECT_THAT(read_log_lines(http(200, std::string("\x01\0\0\0\xff\0\0\x06"
                                                   "abc",
                                                   11))),
              ElementsAre("abc"));
  EXPECT_LE(read_log_lines(http(200, std::string(2'000'000, '\n'))).size(), kMaxLogTailLines);
}

TEST(Lanes, SlowEffectsDoNotBlockQuickOnes) {
  EXPECT_EQ(lane_for(RunTool{.argv = {"apt-get"}, .timeout = 30min}), Lane::Long);
  EXPECT_EQ(lane_for(RunTool{.argv = {"df"}, .timeout = 10s}), Lane::Quick);
  EXPECT_EQ(lane_for(CallDocker{.method = "POST", .path = "/images/create", .idle_timeout = 5min}),
            Lane::Long);
  EXPECT_EQ(lane_for(CallDocker{.method = "GET", .path = "/info"}), Lane::Quick);
  EXPECT_EQ(lane_for(ChangeUnit{.unit = "docker.service"}), Lane::Long);
  EXPECT_EQ(lane_for(RunSql{}), Lane::Member) << "a hung Docker daemon blocks the quick lane";
}

}  // namespace probes_test
}  // namespace skep::agent
