// Runs the precondition monitor against a healthy node on which single probes are overridden.

#include "common/reasons/preconditions.h"

#include <gmock/gmock.h>

#include "agent/clients/tls_identity.h"
#include "agent/effects/results.h"
#include "agent/preconditions/monitor.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/reasons/certificates.h"
#include "common/reasons/clients.h"
#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "common/reasons/host.h"
#include "common/reasons/storage.h"
#include "common/strings.h"
#include "tests/fakes/cluster_host.h"
#include "tests/fakes/fake_preconditions.h"

namespace skep::agent::preconditions {
namespace preconditions_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string text_of(const Effect& effect) {
  if (const auto* tool = std::get_if<RunTool>(&effect)) return join(tool->argv, " ") + tool->input;
  if (const auto* sql = std::get_if<RunSql>(&effect)) return join(sql->statements, "; ");
  if (const auto* call = std::get_if<CallDocker>(&effect)) return "GET " + call->path;
  if (const auto* call = std::get_if<CallConsul>(&effect)) return call->method + " " + call->path;
  if (const auto* unit = std::get_if<InspectUnit>(&effect)) return "unit " + unit->unit;
  if (const auto* file = std::get_if<ReadFile>(&effect)) return "read " + file->path;
  if (const auto* sql = std::get_if<RunRemoteSql>(&effect)) return "log in " + sql->address;
  if (const auto* files = std::get_if<InspectIdentity>(&effect)) return "tls " + files->directory;
  if (const auto* directory = std::get_if<ListDirectory>(&effect)) return "ls " + directory->path;
  return "dial " + std::get<Dial>(effect).address;
}

Rows one_row(std::vector<std::string> row) {
  Rows result;
  result.rows.push_back(std::move(row));
  return result;
}

class PreconditionsTest : public testing::Test {
 protected:
  PreconditionsTest() {
    context.spec.galera.settings = {"log_bin=bin"};
    context.spec.swarm.cluster = "swarm";
    context.spec.galera.state_uuid = "uuid";
    monitor.set_spec(context.spec);
    monitor.on_prepared();
  }

  std::set<std::string> keys;  // In Consul.

  EffectResult execute(const Effect& effect) {
    executed.push_back(text_of(effect));
    for (const auto& [pattern, result] : answers) {
      if (contains(executed.back(), pattern)) return result;
    }
    if (const auto* tool = std::get_if<RunTool>(&effect))
      return fakes::answer_precondition(*tool).value_or(ToolResult{});
    if (const auto* sql = std::get_if<RunSql>(&effect))
      return fakes::answer_precondition(*sql).value_or(Rows{});
    if (const auto* call = std::get_if<CallDocker>(&effect))
      return HttpResult{call->path.starts_with("/containers") ? 404 : 200, "{}"};
    if (const auto* call = std::get_if<CallConsul>(&effect)) {
      if (call->method == "PUT") keys.insert(call->path + '"');
      if (call->method == "DELETE") keys.erase(call->path + '"');
      return HttpResult{200, join(std::vector(keys.begin(), keys.end()), ",")};
    }
    if (std::holds_alternative<InspectUnit>(effect)) return unit;
    if (std::holds_alternative<RunRemoteSql>(effect)) return RemoteRows{};
    if (std::holds_alternative<Dial>(effect)) return DialResult{DialOutcome::Connected};
    if (std::holds_alternative<InspectIdentity>(effect))
      return InstalledIdentity{.revision = tls::revision_of("", "")};
    return FileContents{"0x1\n"};
  }

  /// Returns the reasons of the unmet preconditions after `time`.
  std::vector<ReasonCode> run(Duration time) {
    const Node node{context.spec, context.host, member, false, has_many_tables, proxy_forwards};
    const Tick end = now + time;
    while (monitor.due() && *monitor.due() <= end) {
      now = std::max(now, *monitor.due());
      const Batch batch = monitor.next(node, now);
      used_open_connection = used_open_connection || batch.on_open_connection;
      std::vector<EffectResult> results;
      for (const Effect& effect : batch.effects) results.push_back(execute(effect));
      monitor.on_results(node, results, now);
    }
    now = end;
    std::vector<ReasonCode> reasons;
    for (const auto& unmet : monitor.status().unmet) reasons.push_back(unmet.reason);
    return reasons;
  }

  Context context = support::context_of(0);
  protocol::GaleraSample member{
      .container_running = true, .answered = true, .state = "Synced", .size = 3};
  UnitStatus unit{"loaded", "active", true, "first"};
  std::map<std::string, EffectResult> answers;  // By a part of text_of().
  std::vector<std::string> executed;
  bool used_open_connection = false;
  bool has_many_tables = false;
  bool proxy_forwards = true;
  Tick now{5h};
  Monitor monitor;
};

TEST_F(PreconditionsTest, NoticesThatTheAddressHasChanged) {
  const auto with_address = [](const std::string& address) {
    return FileContents{
        "Main:\n  +-- 0.0.0.0/0 3 0 5\n     |-- 10.77.0.0\n        /24 link UNICAST\n"
        "     |-- " +
        address + "\n        /32 host LOCAL\n"};
  };
  answers["fib_trie"] = with_address("10.77.0.11");
  EXPECT_THAT(run(1min), IsEmpty());
  answers["fib_trie"] = with_address("10.77.0.111");
  EXPECT_THAT(run(1min), ElementsAre(Reason::PrivateAddressMissing));
  EXPECT_THAT(monitor.status().unmet[0].explanation.evidence,
              ElementsAre("its addresses are now: 10.77.0.111"));
}

TEST_F(PreconditionsTest, TellsOneTangServerThatIsDownFromAll) {
  const Claim claim{.encrypted = true,
                    .keys = {{8, DiskKey::Kind::Recovery},
                             {9, DiskKey::Kind::Tang, "", "http://a", "1"},
                             {10, DiskKey::Kind::Tang, "", "http://b", "2"}}};
  answers["disk-claim"] = FileContents{encode_claim(claim)};
  answers["disk-keys"] = DirectoryListing{};
  EXPECT_THAT(run(2min), IsEmpty());
  answers["http://a/adv/1"] = ToolResult{.status = 7};
  EXPECT_THAT(run(2min), ElementsAre(Reason::TangUnreachable));
  answers["http://b/adv/2"] = ToolResult{.status = 22};
  EXPECT_THAT(run(2min), ElementsAre(Reason::DiskCannotUnlock));
}

TEST_F(PreconditionsTest, AsksTheTangServerOfTheDiskWhateverTheSpecSays) {
  const Claim claim{.encrypted = true, .keys = {{9, DiskKey::Kind::Tang, "", "http://a", "1"}}};
  answers["disk-claim"] = FileContents{encode_claim(claim)};
  answers["disk-keys"] = DirectoryListing{};
  EXPECT_THAT(run(2min), IsEmpty());
  answers["http://a/adv/1"] = ToolResult{.status = 7};
  EXPECT_THAT(run(2min), ElementsAre(Reason::DiskCannotUnlock));
  context.spec.disk.encryption = {protocol::Encryption::Tang, {{"http://not-bound", "2"}}};
  EXPECT_THAT(run(2min), ElementsAre(Reason::DiskCannotUnlock));
}

TEST_F(PreconditionsTest, AServerThatAnswersMustAlsoUnlockTheDisk) {
  const Claim claim{.encrypted = true, .keys = {{9, DiskKey::Kind::Tang, "", "http://a", "1"}}};
  answers["disk-claim"] = FileContents{encode_claim(claim)};
  answers["disk-keys"] = DirectoryListing{};
  answers["clevis luks pass"] = Error{Code::TimedOut, "timed out"};
  EXPECT_THAT(run(2min), ElementsAre(Reason::DiskCannotUnlock));
}

TEST_F(PreconditionsTest, AKeyFileThatExistsMustAlsoUnlockTheDisk) {
  const Claim claim{.encrypted = true, .keys = {{9, DiskKey::Kind::File}}};
  answers["disk-claim"] = FileContents{encode_claim(claim)};
  answers["ls /var/lib/skep/disk-keys"] = DirectoryListing{std::vector<std::string>{"9"}};
  EXPECT_THAT(run(2min), IsEmpty());
  answers["try-key-file"] = ToolResult{.status = 2, .err = "No key available"};
  EXPECT_THAT(run(2min), ElementsAre(Reason::DiskCannotUnlock));
}

TEST_F(PreconditionsTest, ReportsEachProblemInTimeAndRepairsWhatItOwns) {
  using namespace Reason;
  const std::tuple<ReasonCode, std::string, EffectResult, std::string> cases[]{
      {BadCertificateFile, "tls /etc/skep/tls/engine", InstalledIdentity{.revision = "other"}, ""},
      {AgentLockedOut, "User = 'root'", Rows{}, "INSERT IGNORE INTO mysql.global_priv"},
      {SstAccountBroken, "User = 'mysql'", one_row({"is locked"}), "TO mysql@localhost"},
      {VariableChanged, "ORIGIN", one_row({"wsrep_sst_method", "skip", "rsync"}), "'mariabackup'"},
      {ImageMissing, "GET /images/skep/mariadb", HttpResult{404}, ""},
      {DockerChainsMissing, "iptables -w -S", ToolResult{}, ""},
      {DockerBridgeDown, "/flags", FileContents{"0x1002\n"}, "ip link set docker_gwbridge up"},
      {SwarmNodeUnavailable, "GET /nodes",
       HttpResult{200, R"([{"ID":"n1","Spec":{"Availability":"drain"},"Status":{"State":"ready"},
                            "ManagerStatus":{"Addr":"10.77.0.11:2377"}}])"},
       "--availability active n1"},
      {SwarmAutolockEnabled, "GET /swarm",
       HttpResult{200, R"({"Spec":{"EncryptionConfig":{"AutoLockManagers":true}}})"}, ""},
      {MemberDetached, "GET /containers",
       HttpResult{200, R"({"Id":"c","State":{"Status":"running"}})"}, "--ip 10.78.0.11"},
      {IpForwardingDisabled, "ipv4/ip_forward", FileContents{"0\n"}, "tee /proc"},
      {PeerPortsUnreachable, "dial 10.77.0.12", DialResult{}, ""},
      {EndpointNotReady, "log in 10.77.0.12", Error{Code::TimedOut, "timed out"}, ""},
      {GaleraPortsBlocked, "dial 10.78.0.11", DialResult{}, ""},
      {GaleraPortsBlocked, "socat", ToolResult{.out = "10.78.0.12:4567\n"}, ""},
      {UnitDisabled, "unit containerd", UnitStatus{"masked"}, "unmask containerd.service"},
      {StartProgramMissing, "stat --dereference", ToolResult{.status = 1}, ""},
      {VolumeReadOnly, "-writable", ToolResult{.out = "/opt/mysql\n"}, ""},
      {VolumeExhausted, "--file-system", ToolResult{.out = "99999 4096 3 9000 /opt/mysql\n"}, ""},
      {DataNotAccessible, "-perm", ToolResult{.out = "0 /opt/mysql/data/shop"}, "chown -R"},
      {BinaryLogDeleted, "*.index", ToolResult{.out = "bin.index\n./bin.000002\n"}, "FLUSH LOCAL"},
      {DataFileDeleted, "find /proc", ToolResult{.out = "/var/lib/mysql/a/t.ibd (deleted)"}, ""},
      {SwarmManagerDemoted, "GET /nodes", HttpResult{200, R"([{"Spec":{"Role":"worker"},
           "Status":{"State":"ready","Addr":"10.77.0.12"}}])"},
       ""},
      {StrayTablespace, "~]*.ibd", ToolResult{.out = "/opt/mysql/data/shop.bak/t.ibd"}, ""}};
  for (const auto& [reason, probe, result, repair] : cases) {
    SCOPED_TRACE(probe);
    answers.clear();
    EXPECT_THAT(run(30s), IsEmpty());
    executed.clear();
    answers.emplace(probe, result);
    ASSERT_THAT(run(reason == GaleraPortsBlocked ? 80s : 30s), ElementsAre(reason));
    EXPECT_THAT(monitor.status().unmet[0].explanation.fix, Not(IsEmpty()));
    EXPECT_THAT(executed, Contains(HasSubstr(repair)));
  }
}

TEST_F(PreconditionsTest, LeavesTheListOfProxiesToTheRoleInSingleWriterMode) {
  answers = {{"ORIGIN", one_row({"proxy_protocol_networks", "10.77.0.11", ""})}};
  context.spec.endpoint.single_writer = true;
  EXPECT_THAT(run(2min), IsEmpty());
  context.spec.endpoint.single_writer = false;
  EXPECT_THAT(run(2min), ElementsAre(Reason::VariableChanged));
}

TEST_F(PreconditionsTest, TheOwnPortsAndTheVirtualIpMustAcceptWhileTheProxyForwards) {
  context.spec.endpoint.virtual_ip = "10.77.0.100";
  const Error refused{Code::Unavailable, "refused", Reason::ClientPortUnreachable};
  answers = {{"log in 10.77.0.100", refused}};
  EXPECT_THAT(run(1min), ElementsAre(Reason::VirtualIpUnavailable));
  answers = {{"log in 10.77.0.11", refused}};
  EXPECT_THAT(run(1min), ElementsAre(Reason::EndpointNotReady));
  answers = {{"log in 10.77.0.12", refused}};
  EXPECT_THAT(run(1min), IsEmpty()) << "that proxy may be drained";
  answers = {{"log in", Error{Code::TimedOut, "no greeting"}}};
  EXPECT_THAT(run(1min), IsEmpty()) << "the members are at fault";
  answers = {{"log in", refused}};
  proxy_forwards = false;
  EXPECT_THAT(run(1min), IsEmpty());
}

TEST_F(PreconditionsTest, KillsAMemberWithoutSpaceForItsBinaryLogOnlyIfQuorumRemains) {
  const auto kills = [&](const std::string& blocks, const std::string& path) {
    answers = {{"--file-system", ToolResult{.out = blocks + " 4096 0 0 " + path + "\n"}}};
    executed.clear();
    EXPECT_THAT(run(60s), ElementsAre(Reason::VolumeExhausted));
    return contains(join(executed, "\n"), "docker kill");
  };
  const protocol::DiskSpec& disk = context.spec.disk;
  EXPECT_FALSE(kills("1000", disk.mysql_path));
  EXPECT_FALSE(kills("0", disk.docker_path));
  EXPECT_TRUE(kills("0", disk.mysql_path));
  member.size = 2;
  EXPECT_FALSE(kills("0", disk.mysql_path));
  member.size = 3;
  keys.insert("skep/galera/full/sw3\"");
  EXPECT_FALSE(kills("0", disk.mysql_path));
  keys.clear();
  context.spec.galera.settings.clear();
  EXPECT_FALSE(kills("0", disk.mysql_path));
}

TEST_F(PreconditionsTest, AnnouncesAFullVolumeUntilItHasSpace) {
  answers = {{"--file-system", ToolResult{.out = "1000 4096 0 0 /opt/mysql\n"}}};
  run(30s);
  EXPECT_EQ(keys.size(), 1U);
  answers.clear();
  EXPECT_THAT(run(60s), IsEmpty());
  EXPECT_THAT(keys, IsEmpty());
}

TEST_F(PreconditionsTest, RaisesTheKernelsLimitsWithMaxConnections) {
  answers = {{"read /proc/sys/net/netfilter", FileContents{"65536\n"}},
             {"read /proc/sys/net/ipv4/ip_local", FileContents{"32768\t60999\n"}}};
  EXPECT_THAT(run(30s), IsEmpty());
  context.spec.galera.settings.emplace_back("max_connections=20000");
  EXPECT_THAT(run(30s), ElementsAre(Reason::ConnectionLimitTooLow));
  EXPECT_THAT(executed, Contains(HasSubstr("nf_conntrack_max320000")));
  answers["read /proc/sys/net/netfilter"] = FileContents{"320000\n"};
  run(60s);
  EXPECT_THAT(executed, Contains(HasSubstr("ip_local_port_range10000 65535")));
}

TEST_F(PreconditionsTest, ReportsAThinPoolInWhichDockerCreatesNoContainer) {
  context.spec.disk.storage_driver = protocol::StorageDriver::DeviceMapper;
  const auto with_usage = [&](const std::string& blocks) {
    answers = {{"dmsetup", ToolResult{.out = "0 1024000 thin-pool 9 " + blocks + " - rw\n"}}};
    return run(30s);
  };
  EXPECT_THAT(with_usage("418/4096 950/1000"), ElementsAre(Reason::ThinPoolExhausted));
  EXPECT_THAT(with_usage("418/4096 900/1000"), IsEmpty());
  EXPECT_THAT(with_usage("4000/4096 10/1000"), ElementsAre(Reason::ThinPoolExhausted));
}

TEST_F(PreconditionsTest, DrainWaitsUntilARecentProblemIsReported) {
  run(1s);
  answers = {{"User = 'root'", Rows{}}};
  context.spec.task = protocol::TaskSpec{.kind = protocol::TaskKind::Drain};
  monitor.set_spec(context.spec);
  EXPECT_TRUE(monitor.is_rechecking());
  EXPECT_THAT(run(1s), IsEmpty());
  EXPECT_TRUE(monitor.is_rechecking());
  EXPECT_THAT(run(1s), ElementsAre(Reason::AgentLockedOut));
  EXPECT_FALSE(monitor.is_rechecking());
}

TEST_F(PreconditionsTest, VisitsManyTablesRarelyButBeforeEachStop) {
  has_many_tables = true;
  run(9min);
  EXPECT_THAT(executed, Contains(HasSubstr("~]*.ibd")).Times(2));
  answers = {{"~]*.ibd", ToolResult{.out = "/opt/mysql/data/shop.bak/t.ibd"}}};
  context.spec.task = protocol::TaskSpec{.kind = protocol::TaskKind::Drain};
  monitor.set_spec(context.spec);
  EXPECT_THAT(run(1s), ElementsAre(Reason::StrayTablespace));
}

TEST_F(PreconditionsTest, FailedProbesAndFailedPeersRaiseNothing) {
  run(1s);
  answers = {{"", Error{Code::TimedOut, "timed out"}}};
  EXPECT_THAT(run(1min), IsEmpty());
  answers = {{"dial", DialResult{}}};
  member.size = 2;
  EXPECT_THAT(run(1min), IsEmpty());
}

TEST_F(PreconditionsTest, PauseAndDriftReportPreventRepairs) {
  answers = {{"ipv4/ip_forward", FileContents{"0\n"}}, {"-t nat", ToolResult{}}};
  for (const bool paused : {true, false}) {
    context.spec.paused = paused;
    context.spec.report_drift = !paused;
    monitor.set_spec(context.spec);
    EXPECT_THAT(run(1min), ElementsAre(Reason::DockerChainsMissing, Reason::IpForwardingDisabled));
    EXPECT_FALSE(monitor.docker_restart());
    EXPECT_THAT(executed, Not(Contains(HasSubstr("tee"))));
  }
}

TEST_F(PreconditionsTest, RestoresTheClientsRulesUntilDockerCanRestart) {
  answers = {{"-t nat", ToolResult{}},
             {"GET /containers", HttpResult{200, R"({"Id":"c","State":{"Status":"running"},
                  "NetworkSettings":{"Networks":{"mariadb":{"IPAddress":"10.78.0.11"}}}})"}},
             {"GET /networks",
              HttpResult{200, R"({"Containers":{"c":{"IPv4Address":"172.18.0.3/16"}}})"}}};
  run(3s);
  EXPECT_THAT(executed, Contains(HasSubstr("--dport 3306 -j DNAT --to-destination 172.18.0.3:")));
  ASSERT_TRUE(monitor.docker_restart());
  EXPECT_EQ(monitor.docker_restart()->invocation, "first");
  answers.clear();
  EXPECT_THAT(run(3s), IsEmpty());
  EXPECT_FALSE(monitor.docker_restart());
  EXPECT_EQ(monitor.status().repaired.at(0).reason, Reason::DockerChainsMissing);
}

TEST_F(PreconditionsTest, StopsRestartingDockerIfThatDoesNotHelp) {
  answers = {{"-t nat", ToolResult{}}};
  int restarts = 0;
  for (int minute = 0; minute < 10; ++minute) {
    run(1min);
    if (monitor.docker_restart()) unit.invocation = std::to_string(++restarts);
  }
  EXPECT_EQ(restarts, 4);
  EXPECT_EQ(monitor.status().unmet.at(0).prevents, protocol::Prevents::Restart);
}

TEST_F(PreconditionsTest, LockedOutAgentTriesTheSstAccountAndThenItsOpenConnection) {
  answers = {{"SELECT CASE", sql_error(1045, "Access denied")}};
  run(3s);
  EXPECT_THAT(executed, Contains(HasSubstr("-u mysql db-sw1")));
  EXPECT_FALSE(used_open_connection);
  run(2s);
  EXPECT_TRUE(used_open_connection);
}

TEST_F(PreconditionsTest, HiddenSstAuthIsResetWithoutALastingAlarm) {
  answers = {{"ORIGIN", one_row({"wsrep_sst_auth", "********", ""})}};
  EXPECT_THAT(run(1min), IsEmpty());
  EXPECT_THAT(executed.back(), HasSubstr("SET GLOBAL wsrep_sst_auth"));
  EXPECT_EQ(monitor.status().repaired.size(), 1U);
}

}  // namespace preconditions_test
}  // namespace skep::agent::preconditions
