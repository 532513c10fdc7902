#include "tests/support/sample_cluster.h"

#include <cstdio>

#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/reasons/storage.h"
#include "coordinator/render/changes/replace.h"

namespace skep::coordinator::sample {
namespace {

using protocol::Stage;
using std::chrono::seconds;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";

NodeView node(const char* name, Stage stage) {
  return {.name = NodeId(name),
          .stage = stage,
          .last_seen = seconds(1),
          .machine_kind = "container",
          .server = true,
          .health = protocol::Health{},
          .verdict = make_verdict({}, "healthy", seconds(1))};
}

NodeView serving(const char* name, std::uint32_t docker) {
  NodeView view = node(name, Stage::Serving);
  protocol::Health health;
  health.stage = Stage::Serving;
  health.galera = {.container_running = true,
                   .answered = true,
                   .state = "Synced",
                   .cluster_status = "Primary",
                   .state_uuid = kUuid,
                   .size = 3,
                   .last_committed = 10482,
                   .ready = true};
  health.consul_role = protocol::ConsulRole::Voter;
  health.swarm_role = protocol::SwarmRole::Manager;
  health.disk_percent = {{"docker", docker}, {"mysql", 12}};
  view.health = health;
  return view;
}

DatabaseView database(double queries, double commits, std::uint32_t connections) {
  return {.queries_per_second = queries,
          .commits_per_second = commits,
          .connections = connections,
          .max_connections = 500,
          .running_threads = 2,
          .flow_control_paused = 0.0,
          .conflicts_per_second = 0.0,
          .buffer_pool_used = 0.625,
          .buffer_pool_hit_ratio = 1.0,
          .longest_transaction = seconds(0),
          .ist_window = std::chrono::minutes(42)};
}

View base_view() {
  return {.cluster = "vega",
          .provider = "local",
          .capabilities = {.on_this_computer = true},
          .at = utc("2026-11-23T02:17:27Z"),
          .state_uuid = kUuid,
          .verdict = make_verdict({}, "healthy", seconds(1))};
}

struct SpanEnd {
  Activity activity;
  int second;
  const char* node = "";
};

/// Returns consecutive spans that start at 0.
std::vector<Span> spans(std::initializer_list<SpanEnd> ends) {
  std::vector<Span> all;
  Duration from{0};
  for (const SpanEnd& end : ends) {
    all.push_back({end.activity, from, seconds(end.second), NodeId(end.node)});
    from = seconds(end.second);
  }
  return all;
}

}  // namespace

Utc utc(const char* rfc3339) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  int h = 0;
  int m = 0;
  int s = 0;
  std::sscanf(rfc3339, "%d-%u-%uT%d:%d:%dZ", &year, &month, &day, &h, &m, &s);
  const std::chrono::sys_days date{std::chrono::year(year) / std::chrono::month(month) /
                                   std::chrono::day(day)};
  return date + std::chrono::hours(h) + std::chrono::minutes(m) + seconds(s);
}

View starting() {
  View view = base_view();
  view.elapsed = seconds(72);
  view.remaining = seconds(100);
  const char* gate = "waiting for Consul servers: 2 of 3 are ready";
  view.nodes = {node("sw1", Stage::Prepared), node("sw2", Stage::Prepared),
                node("sw3", Stage::Enrolled)};
  for (int i = 0; i < 2; ++i) {
    view.nodes[static_cast<std::size_t>(i)].activity = gate;
    view.nodes[static_cast<std::size_t>(i)].gate = Reason::AwaitingConsulServers;
  }
  view.nodes[0].since = seconds(14);
  view.nodes[1].since = seconds(9);
  view.nodes[2].activity = "packages: unpacking docker.io, 14 of 23";
  view.nodes[2].reconciler = "packages";
  view.nodes[2].reconcilers = {{.name = "packages", .state = protocol::ReconcilerState::Working}};
  view.nodes[2].since = seconds(31);
  return view;
}

View brought_up() {
  View view = base_view();
  view.elapsed = seconds(171);
  view.serving = true;
  view.changes = 88;
  view.observations = 900;
  view.nodes = {serving("sw1", 31), serving("sw2", 30), serving("sw3", 29)};
  view.nodes[0].health->swarm_leader = true;
  view.nodes[2].health->consul_leader = true;
  using enum Activity;
  // clang-format off
  view.nodes[0].spans = spans({{Boot, 28}, {Packages, 68}, {Disk, 72}, {Docker, 80}, {Waiting, 94},
                               {Consul, 102}, {Swarm, 107}, {Bootstrap, 125}, {Waiting, 144}});
  view.nodes[1].spans = spans({{Boot, 30}, {Packages, 68}, {Disk, 72}, {Docker, 81}, {Waiting, 94},
                               {Consul, 102}, {Swarm, 107}, {Waiting, 125}, {Join, 149}});
  view.nodes[2].spans = spans({{Boot, 33}, {Packages, 81}, {Disk, 85}, {Docker, 94},
                               {Consul, 102}, {Swarm, 107}, {Waiting, 149}, {Join, 171}});
  view.critical_path = spans({{Boot, 33, "sw3"}, {Packages, 81, "sw3"}, {Disk, 85, "sw3"},
                              {Docker, 94, "sw3"}, {Consul, 102, "sw3"}, {Swarm, 107, "sw3"},
                              {Bootstrap, 125, "sw1"}, {Join, 149, "sw2"}, {Join, 171, "sw3"}});
  // clang-format on
  return view;
}

View healthy() {
  View view = brought_up();
  view.elapsed = seconds(1);
  view.changes = 0;
  view.observations = 214;
  view.writer = NodeId("sw1");
  view.nodes[0].database = database(1'840, 92, 34);
  view.nodes[1].database = database(410, 0, 9);
  view.nodes[2].database = database(395, 0, 8);
  view.nodes[2].database->longest_transaction = seconds(12);
  view.nodes[2].database->statements = {{.id = 812,
                                         .user = "report",
                                         .database = "shop",
                                         .duration = seconds(12),
                                         .state = "Sending data",
                                         .text = "SELECT SUM(total) FROM orders WHERE day > ?"}};
  view.oldest_observation = Duration(1200);
  for (NodeView& member : view.nodes) member.spans.clear();
  const auto domain = protocol::TrustDomain::Galera;
  const Utc today = std::chrono::floor<std::chrono::days>(view.at);
  view.security.certificates = {{domain, NodeId("sw1"), today + kDefaultCertificateLifetime}};
  view.security.authorities = {{domain, {}, today + kAuthorityLifetime}};
  view.critical_path.clear();
  return view;
}

View outage() {
  View view = healthy();
  view.serving = false;
  for (NodeView& member : view.nodes) member.database.reset();
  view.highest_seqno = 10480;
  const std::string uuid = view.state_uuid;
  view.nodes[0].position = {.source = PositionSource::Recovered, .uuid = uuid, .seqno = 10482};
  view.nodes[1].condition = NodeCondition::Lost;
  view.nodes[1].position = {.source = PositionSource::LastKnown, .uuid = uuid, .seqno = 10466};
  view.nodes[2].position = {
      .source = PositionSource::RunningNonPrimary, .uuid = uuid, .seqno = 10480};
  return view;
}

View degraded() {
  View view = healthy();
  const protocol::ListedBackup last{.id = "4f1c09ab", .time = view.at - std::chrono::hours(3)};
  const protocol::ListedRange range{.from = last.time, .to = view.at - seconds(4)};
  view.backups = {.configured = true, .node = view.nodes[2].name, .archive_lag = seconds(4)};
  view.backups.repository = {.last_backup = last, .last_verified = last, .range = range};
  NodeView& lost = view.nodes[1];
  lost.condition = NodeCondition::Lost;
  lost.database.reset();
  lost.condition_message = "the agent is not responding";
  lost.last_seen = seconds(200);
  lost.since = seconds(200);
  lost.why = {
      .reason = Reason::AgentSilent, .summary = lost.condition_message, .duration = lost.since};
  lost.health->galera.last_committed = 10466;
  const ActiveCondition silent{.node = lost.name,
                               .severity = Severity::Critical,
                               .reason = Reason::AgentSilent,
                               .message = lost.condition_message,
                               .duration = seconds(194)};
  const ActiveCondition members_missing{.severity = Severity::Warning,
                                        .reason = Reason::MembersMissing,
                                        .message = "Galera: 2 of 3 members are Synced and Primary",
                                        .duration = seconds(194)};
  lost.verdict = make_verdict({silent}, "healthy", seconds(200));
  view.verdict = make_verdict({silent, members_missing}, "healthy", seconds(1));
  lost.why.explanation.evidence = {"the agent last reported 3m20s ago",
                                   "the provider reports the machine as running"};
  lost.why.explanation.cause = "The host, its network or the agent is down.";
  lost.why.impact = "sw1 and sw3 are serving. One more failure would stop the cluster.";
  lost.why.explanation.fix = {"skep events sw2  # what happened before",
                              replace_suggestion(lost.name)};
  return view;
}

View refused() {
  View view = base_view();
  view.elapsed = seconds(95);
  view.nodes = {node("sw1", Stage::Prepared), node("sw2", Stage::Prepared),
                node("sw3", Stage::Enrolled)};
  view.nodes[0].activity = view.nodes[1].activity = "waiting for Consul servers: 2 of 3 are ready";
  view.nodes[0].gate = view.nodes[1].gate = Reason::AwaitingConsulServers;
  NodeView& node = view.nodes[2];
  node.condition = NodeCondition::Refused;
  node.condition_message = "partition: no empty disk is available";
  node.reconcilers = {{.name = "partition",
                       .stage = Stage::Prepared,
                       .state = protocol::ReconcilerState::Refused,
                       .message = "no empty disk is available",
                       .reason = Reason::NoUsableDisk}};
  node.why = {.reason = Reason::NoUsableDisk, .summary = node.reconcilers[0].message};
  node.why.explanation.evidence = {
      "/dev/vdb  8.0 GiB  serial SK-0007  ext4 \"backup\", UUID 7d0c1f…, last mounted at /srv on "
      "2026-10-02",
      "/dev/vda  10.0 GiB holds /"};
  node.why.explanation.cause = "Skep does not overwrite a disk that contains data.";
  node.why.explanation.fix = {"skep disk give sw3 /dev/vdb  # if its contents may be erased",
                              "Or set another disk for sw3 in vega.yaml."};
  view.error = Error{Code::Refused, node.condition_message, Reason::NoUsableDisk};
  view.failed_node = "sw3";
  return view;
}

View not_created() {
  View view = base_view();
  view.nodes = {node("sw1", Stage::Ordered), node("sw2", Stage::Ordered),
                node("sw3", Stage::Ordered)};
  view.plan = {{PlanAction::Create, "sw3", "create the machine"},
               {PlanAction::Install, "sw3", "install the agent"},
               {PlanAction::ChangeSetting, "engine.log_max_size", "10m -> 20m", true,
                "rolling restart of Docker and MariaDB: sw1, sw2"},
               {PlanAction::RemoveSetting, "watch.webhook", "(hidden)", false, "applied online"}};
  return view;
}

Verification verified() {
  return {
      .cluster = "vega",
      .at = utc("2026-11-23T02:31:08Z"),
      .duration = seconds(6),
      .checks = {
          {"Galera", "3 of 3 Synced, Primary, size 3", true},
          {"Galera", "all members have state UUID 6f1d2c3a-7b1e-11f0-9d55-…", true},
          {"Galera", "last committed seqnos 10482 / 10482 / 10482", true},
          {"Galera", "a write on each member reached all members", true},
          {"Consul", "3 voters, leader sw3; mariadb.service.consul resolves to sw1 sw2 sw3", true},
          {"swarm", "3 managers Ready, leader sw1", true},
          {"overlay", "mariadb 10.78.0.0/24: 6 of 6 connections work, slowest 3 ms", true},
          {"hosts", "DNS through Consul; /var/lib/docker on skep/docker; clocks within 4 ms", true},
          {"bootstrap", "no node would bootstrap a second cluster on restart", true},
      }};
}

std::vector<GuestRow> guests() {
  return {{.node = NodeId("sw1"),
           .id = 100014,
           .description = "guest 100014 (sw1.example.com in tor01, 10.0.8.11)",
           .usage = {"an agent", "a claimed disk", "a database"},
           .inspection_error = ""},
          {.node = NodeId("sw2"),
           .id = 100015,
           .description = "guest 100015 (sw2.example.com in tor01, 10.0.8.12)",
           .usage = {},
           .inspection_error = ""},
          {.node = NodeId("sw3"),
           .id = 100016,
           .description = "guest 100016 (sw3.example.com in tor01, 10.0.8.13)",
           .usage = {},
           .inspection_error = "ssh: 10.0.8.13:22: No route to host"}};
}

View restarting() {
  using std::chrono::seconds;
  View view = healthy();
  view.elapsed = seconds(23);
  NodeView& sw2 = view.nodes[1];
  sw2.stage = protocol::Stage::Networked;
  sw2.health->galera = {.container_running = true, .phase = protocol::GaleraPhase::Sst};
  sw2.in_maintenance = true;
  sw2.database.reset();
  sw2.why.reason = Reason::NodeInMaintenance;
  sw2.transfer = TransferView{NodeId("sw3"), mib(412), mib(671), mib(52), seconds(5)};
  view.followed_operation = 14;
  view.operations.push_back(
      {.id = 14,
       .kind = "restart",
       .title = "Restart sw2",
       .started_at = view.at - seconds(22),
       .duration = seconds(22),
       .steps = {{StepKind::Reserve, sw2.name, StepState::Done},
                 {StepKind::Drain, sw2.name, StepState::Done, seconds(5)},
                 {StepKind::Stop, sw2.name, StepState::Done, seconds(3)},
                 {StepKind::Start, sw2.name, StepState::Running, seconds(14)}}});
  return view;
}

}  // namespace skep::coordinator::sample
