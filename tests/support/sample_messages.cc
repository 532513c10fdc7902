#include "tests/support/sample_messages.h"

#include "common/reasons/agent.h"
#include "common/reasons/policy.h"

namespace skep::protocol {
namespace {

using std::chrono::milliseconds;

constexpr const char* kSampleUuid = "6f1d2c3a-7b1e-11f0-9d55-0242ac110002";

Findings sample_findings() {
  const Position position{kSampleUuid, 86};
  const SavedView view{.number = 7, .uuid = "5e11", .members = 3};
  return {.time = {"chrony.service", milliseconds(-4)},
          .partition = {"SK-0007", Layout::Lvm, "/dev/vdb", true},
          .engine = {true, "20.10.24", "btrfs"},
          .position = {DataState::HasState, true, 4, position, 25, true, true, true},
          .consul = {{7, QuorumRecoveryState::Forced}, true, "10.77.0.11:8300", 3},
          .swarm = {{7, QuorumRecoveryState::Rejoined}, true, "swarm1", "node1"},
          .network = {"network1"},
          .galera = {view, view, true, kSampleUuid, 86, TransferKind::Ist,
                     FailedTransfer{TransferKind::Sst, "2026-11-23T02:17:27Z"}, true, true, true,
                     position, true}};
}

PersistentState sample_state() {
  return {.cluster = ClusterId("00000000deadbeef"),
          .term = 3,
          .instance = InstanceId("i-3"),
          .generation = 41,
          .epoch = 5,
          .bootstrap_epoch = 4,
          .state_uuid = kSampleUuid,
          .highest_seqno = 10'482,
          .recovery_generation = 2};
}

GaleraSpec sample_galera_spec() {
  return {.image = "skep/mariadb:10.11",
          .cluster_name = "vega",
          .client_port = 3307,
          .buffer_pool = gib(2),
          .gcache = gib(1),
          .settings = {"max_connections=500"},
          .sentinel = false,
          .fast_failover = false,
          .run = true,
          .stopped = true,
          .fresh = true,
          .has_unique_rows = true,
          .epoch = 5,
          .bootstrap_node = NodeId("sw1"),
          .bootstrap_mode = BootstrapMode::FromPosition,
          .bootstrap_position = Position{kSampleUuid, 7},
          .state_uuid = kSampleUuid,
          .highest_seqno = 10'000,
          .recovery_generation = 2,
          .suspect_tables = {"shop/orders"}};
}

}  // namespace

NodeSpec sample_spec() {
  return {
      .cluster = ClusterId("00000000deadbeef"),
      .cluster_name = "vega",
      .node = NodeId("sw1"),
      .target_stage = Stage::Serving,
      .wait_message = "waiting for the Consul servers",
      .wait_reason = Reason::AwaitingConsulServers,
      .down = true,
      .purge = true,
      .wipe_data = true,
      .peers = {{.node = NodeId("sw1"),
                 .private_address = "10.77.0.11",
                 .overlay_address = "10.78.0.11",
                 .consul_server = false,
                 .swarm_manager = false,
                 .excluded = true}},
      .private_subnet = "10.77.0.0/24",
      .packages = {.update = true,
                   .extra = {"htop"},
                   .engine_versions = {{"el9", "27"}},
                   .pinned_versions = {{"el9", "27.5.1"}},
                   .engine_repository = "https://mirror.example.com/docker",
                   .engine_repository_key = "https://mirror.example.com/key",
                   .default_el_repository = "http://10.77.0.1:8000/docker"},
      .http_proxy = {.url = Secret("http://proxy:3128"), .no_proxy = {"example.com"}},
      .disk = {.device = "/dev/vdb",
               .layout = Layout::Plain,
               .file_system = FileSystem::Xfs,
               .docker_percent = 55,
               .docker = gib(20),
               .mysql = gib(80),
               .docker_path = "/docker",
               .mysql_path = "/mysql",
               .approved_disk = "SK-0007",
               .storage_driver = StorageDriver::Overlay2,
               .erase_random = true,
               .encryption = {Encryption::Tang,
                              {{"http://10.0.8.5", "thumbprint"}},
                              {{"4f1c", Secret("passphrase")}}}},
      .resolv = {.search = {"example.com"}, .upstream = {"10.0.80.11"}},
      .engine = {.log_max_size = "20m",
                 .log_max_file = 5,
                 .labels = {"dc=tor01"},
                 .insecure_registries = {"10.77.0.1:5000"},
                 .images = {"consul:1.15"}},
      .consul = {.image = "consul:1.15",
                 .datacenter = "tor01",
                 .bootstrap_expect = 5,
                 .gossip_key = Secret("k"),
                 .recursors = {"10.0.80.11"},
                 .quorum_recovery = {.number = 7},
                 .other_gossip_key = Secret("l"),
                 .acl = {2, Secret("n"), Secret("m"), 3, Secret("o")}},
      .swarm = {.action = SwarmAction::Join,
                .cluster = "c",
                .join_token = Secret("t"),
                .managers = {"10.77.0.12:2377"},
                .quorum_recovery = {.number = 7, .rejoin = true},
                .token_version = 2,
                .ca_version = 1},
      .network = {.name = "db", .subnet = "10.78.0.0/24", .create = true, .probe_image = "p"},
      .galera = sample_galera_spec(),
      .endpoint = {.single_writer = true},
      .report_drift = true,
      .paused = true,
      .accounts = {.databases = {{"shop", "latin1", "latin1_bin"}},
                   .users = {{"app", {"10.%"}, {{{"SELECT"}, "shop", "*"}}, 5, Secret("*1"), true}},
                   .init_scripts = {{"a.sql", "c0ffee", {Secret("DO 1")}}}},
      .image_sources = {.archives = {{"skep/probe:1", "c0ffee"}},
                        .logins = {{"r.example", Secret("e30=")}}},
      .tls = {.identities = {{TrustDomain::Client, "ca", 2, "cert", Secret("key")}}},
      .live_import = ImportSpec{12, "old", 3307, "mover", Secret("p"), true, "ca", {"a.%"}, true}};
}

namespace {

StallReport sample_stall() {
  const RunningStatement thread{7, "app", "shop", Duration{9'000}, "copy", "ALTER TABLE t FORCE"};
  return {Duration{8'000}, Duration{7'000}, Duration{6'000}, true,
          Blocker{BlockerKind::WriteSet, thread, true, "shop.t", "9 rows changed"}};
}

Workload sample_workload() {
  const Duration period{10'000};
  const RunningStatement statement{7, "app", "shop", period, "Sending data", "SELECT ?"};
  return {
      .connections = 9,
      .running_threads = 2,
      .buffer_pool_pages = 8'112,
      .free_pages = 7'394,
      .gcache_size = mib(128),
      .gcache_rate = kib(200),
      .cpu_stall_percent = 4,
      .recent = {period, 6'000, 1'000, 1'020, 3, 45'000, 12, period / 10, period / 100, 2},
      .flow_control = {2 * period, period / 5, period / 8, period, 21},
      .sessions = SessionSummary{500, period, true, {statement}, 4, 1},
      .queries = QueryStatistics{period, 90, {{"c0", "shop", "SELECT ?", 3, 80, 7}}, 2, period}};
}

Outcomes sample_outcomes() {
  const Episodes episodes{{Duration{9'000}, Duration{3'000}}};
  return {.commit_pauses = episodes,
          .commit_latency = {Duration{40}, Duration{3}},
          .disk_waits = episodes,
          .lock_waits = episodes,
          .last_lock_holder = sample_stall().blocker,
          .server_errors = episodes,
          .last_error = ServerError{1034, "e", "SELECT ?"},
          .peers = {{NodeId("sw2"), episodes, episodes}},
          .connection_holder = ConnectionHolder{"app", "10.0.0.5", 480, 470}};
}

}  // namespace

std::vector<Envelope> messages_of_all_kinds() {
  return {
      {1, Hello{.node = NodeId("sw1"),
                .agent_version = "0.1.0",
                .boot_id = "b-1",
                .facts = {.machine_id = "m",
                          .os_id = "debian",
                          .os_version = "12",
                          .kernel = "6.1",
                          .virtualization = "kvm",
                          .cores = 4,
                          .memory = gib(8),
                          .device_mapper = true},
                .persistent_state = sample_state()}},
      {2, Assign{.term = 3,
                 .instance = InstanceId("i-3"),
                 .generation = 41,
                 .spec = sample_spec(),
                 .permit = Permit{.number = 7, .lifetime = milliseconds(600'000)},
                 .reconcile_now = true,
                 .revision = 12,
                 .takeover_from = LedgerVersion{2, 11}}},
      {3, Report{.generation = 41,
                 .reconciler = ReconcilerName("packages"),
                 .stage = Stage::Prepared,
                 .state = ReconcilerState::Working,
                 .message = "unpacking docker.io, 14 of 23",
                 .reason = Reason::PermitRequired,
                 .explanation = {.cause = "c", .evidence = {"e"}, .fix = {"f"}},
                 .changes = {"install docker.io"},
                 .observations = 3,
                 .elapsed = milliseconds(31'000),
                 .age = milliseconds(12),
                 .findings = sample_findings(),
                 .join_tokens = {.manager = Secret("SWMTKN-m"), .worker = Secret("SWMTKN-w")}}},
      {4, Health{.boot_id = "b-1",
                 .sequence = 9,
                 .age = milliseconds(200),
                 .generation = 41,
                 .stage = Stage::Serving,
                 .galera = {.container_running = true,
                            .answered = true,
                            .state = "Synced",
                            .cluster_status = "Primary",
                            .state_uuid = kSampleUuid,
                            .size = 3,
                            .last_committed = 10'482,
                            .ready = true,
                            .phase = GaleraPhase::Ist,
                            .probe_error = "p",
                            .view = 18'446'744'073'709'551'615U,
                            .fault = "f",
                            .load = {.conflicts = 1,
                                     .write_sets = 900,
                                     .receive_queue = 3,
                                     .send_queue = 20,
                                     .latency_us = 410},
                            .transfer = {.in_progress = true,
                                         .bytes = mib(312),
                                         .stalled = milliseconds(1'500),
                                         .payload = mib(90),
                                         .rate = mib(52)},
                            .sentinel = Sentinel{.heartbeat = 40,
                                                 .rows = 40,
                                                 .digest = "9f",
                                                 .committed = 10'480,
                                                 .age = milliseconds(3)}},
                 .consul_role = ConsulRole::Voter,
                 .consul_leader = true,
                 .swarm_role = SwarmRole::Manager,
                 .swarm_leader = true,
                 .disk_percent = {{"docker", 31}, {"mysql", 12}},
                 .clock_offset = milliseconds(-4),
                 .good_samples = 2,
                 .volumes = {{"mysql", {.size = gib(80), .used = gib(10), .reserved = mib(512)}}},
                 .engine_responsive = false,
                 .engine_fault = "e",
                 .drift = {"d"},
                 .set_aside = {{.path = "/opt/mysql/inconsistent.1-r.m", .table = "r.m"}},
                 .workload = sample_workload(),
                 .failing_probes = {{.name = "disk", .duration = milliseconds(9), .error = "e"}},
                 .live_import = ImportStatus{.id = 12,
                                             .state = ImportState::Following,
                                             .follower = NodeId("sw2"),
                                             .position = "0-1-5",
                                             .lag = milliseconds(3000),
                                             .error = "e"},
                 .stall = sample_stall(),
                 .outcomes = sample_outcomes(),
                 .table_checks = {{"shop/orders", "e", false}},
                 .time = Utc(milliseconds(1'800'000'000'000))}},
      {5, LogLines{.container = "db-sw1", .lines = {"one", "two"}, .dropped = 3}},
      {6, LogRequest{.container = "db-sw1", .lines = 100}},
      {7, Refusal{.sequence = 2, .message = "term 2 is stale; this node has seen term 3"}},
      {8, MemberExited{.node = NodeId("sw1"), .process = "3e5c0fb0", .view = {5, "457dc968", 3}}},
  };
}

}  // namespace skep::protocol
