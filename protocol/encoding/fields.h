// The field tables: for each protocol struct, its members and their keys on the wire.
//
// Encoding and decoding share the tables. A decoder leaves a missing field at its default and
// ignores an unknown one, so a key must never be reused with a different meaning.

#pragma once

#include <concepts>
#include <type_traits>

#include "protocol/encoding/is.h"
#include "protocol/messages.h"
#include "protocol/spec/node_spec.h"

namespace skep::protocol {

template <Is<PersistentState> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("term", m.term);
  f("instance", m.instance);
  f("generation", m.generation);
  f("epoch", m.epoch);
  f("bootstrap_epoch", m.bootstrap_epoch);
  f("state_uuid", m.state_uuid);
  f("highest_seqno", m.highest_seqno);
  f("recovery_generation", m.recovery_generation);
  f("seqno_reset_epoch", m.seqno_reset_epoch);
  f("credential_revision", m.credential_revision);
  f("restore_epoch", m.restore_epoch);
  f("revision", m.revision);
}

template <Is<HostFacts> M, typename F>
void fields(M& m, F&& f) {
  f("machine_id", m.machine_id);
  f("os_id", m.os_id);
  f("os_version", m.os_version);
  f("os_codename", m.os_codename);
  f("kernel", m.kernel);
  f("virtualization", m.virtualization);
  f("cores", m.cores);
  f("memory", m.memory);
  f("device_mapper", m.device_mapper);
}

template <Is<Hello> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("agent_version", m.agent_version);
  f("boot_id", m.boot_id);
  f("facts", m.facts);
  f("persistent_state", m.persistent_state);
}

template <Is<Permit> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("lifetime_ms", m.lifetime);
}

template <Is<LedgerVersion> M, typename F>
void fields(M& m, F&& f) {
  f("term", m.term);
  f("revision", m.revision);
}

template <Is<Assign> M, typename F>
void fields(M& m, F&& f) {
  f("term", m.term);
  f("instance", m.instance);
  f("generation", m.generation);
  f("spec", m.spec);
  f("permit", m.permit);
  f("reconcile_now", m.reconcile_now);
  f("confirms_term", m.confirms_term);
  f("revision", m.revision);
  f("takeover_from", m.takeover_from);
}

template <Is<Position> M, typename F>
void fields(M& m, F&& f) {
  f("uuid", m.uuid);
  f("seqno", m.seqno);
}

template <Is<SavedView> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("uuid", m.uuid);
  f("members", m.members);
}

template <Is<QuorumRecovery> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("state", m.state);
}

template <Is<TimeFindings> M, typename F>
void fields(M& m, F&& f) {
  f("source", m.source);
  f("offset_ms", m.offset);
}

template <Is<PackagesFindings> M, typename F>
void fields(M& m, F&& f) {
  f("engine_version", m.engine_version);
}

template <Is<PartitionFindings> M, typename F>
void fields(M& m, F&& f) {
  f("serial", m.serial);
  f("layout", m.layout);
  f("device", m.device);
  f("encrypted", m.encrypted);
}

template <Is<SigningRequest> M, typename F>
void fields(M& m, F&& f) {
  f("domain", m.domain);
  f("key_version", m.key_version);
  f("request", m.request);
}

template <Is<CertificatesFindings> M, typename F>
void fields(M& m, F&& f) {
  f("requests", m.requests);
  f("pending", m.pending);
}

template <Is<EngineFindings> M, typename F>
void fields(M& m, F&& f) {
  f("responsive", m.responsive);
  f("version", m.version);
  f("storage_driver", m.storage_driver);
  f("mtu", m.mtu);
}

template <Is<PositionFindings> M, typename F>
void fields(M& m, F&& f) {
  f("data", m.data);
  f("running", m.running);
  f("epoch", m.epoch);
  f("position", m.position);
  f("ahead_of", m.ahead_of);
  f("interrupted_ddl", m.interrupted_ddl);
  f("inconsistent", m.inconsistent);
  f("foreign", m.foreign);
  f("damage", m.damage);
  f("safe_to_bootstrap", m.safe_to_bootstrap);
}

template <Is<ConsulFindings> M, typename F>
void fields(M& m, F&& f) {
  f("quorum_recovery", m.quorum_recovery);
  f("needed_for_quorum", m.needed_for_quorum);
  f("leader", m.leader);
  f("voters", m.voters);
}

template <Is<SwarmFindings> M, typename F>
void fields(M& m, F&& f) {
  f("quorum_recovery", m.quorum_recovery);
  f("inactive", m.inactive);
  f("cluster_id", m.cluster_id);
  f("node_id", m.node_id);
  f("token_version", m.token_version);
  f("ca_version", m.ca_version);
}

template <Is<NetworkFindings> M, typename F>
void fields(M& m, F&& f) {
  f("network_id", m.network_id);
  f("absent", m.absent);
}

template <Is<FailedTransfer> M, typename F>
void fields(M& m, F&& f) {
  f("kind", m.kind);
  f("exited_at", m.exited_at);
}

template <Is<GaleraFindings> M, typename F>
void fields(M& m, F&& f) {
  f("last_view", m.last_view);
  f("restorable_view", m.restorable_view);
  f("bootstrap_interrupted", m.bootstrap_interrupted);
  f("state_uuid", m.state_uuid);
  f("last_committed", m.last_committed);
  f("transfer", m.transfer);
  f("failed_transfer", m.failed_transfer);
  f("bootstrap_refused", m.bootstrap_refused);
  f("stopped", m.stopped);
  f("stateless", m.stateless);
  f("clean_shutdown", m.clean_shutdown);
  f("no_database", m.no_database);
  f("damage", m.damage);
  f("position", m.position);
  f("safe_to_bootstrap", m.safe_to_bootstrap);
}

template <Is<ImagesFindings> M, typename F>
void fields(M& m, F&& f) {
  f("lacks_archive", m.lacks_archive);
}

template <Is<Findings> M, typename F>
void fields(M& m, F&& f) {
  f("time", m.time);
  f("packages", m.packages);
  f("partition", m.partition);
  f("engine", m.engine);
  f("position", m.position);
  f("consul", m.consul);
  f("swarm", m.swarm);
  f("network", m.network);
  f("galera", m.galera);
  f("images", m.images);
  f("certificates", m.certificates);
  f("restore", m.restore);
}

template <Is<JoinTokens> M, typename F>
void fields(M& m, F&& f) {
  f("manager", m.manager);
  f("worker", m.worker);
}

template <Is<Report> M, typename F>
void fields(M& m, F&& f) {
  f("generation", m.generation);
  f("reconciler", m.reconciler);
  f("stage", m.stage);
  f("state", m.state);
  f("message", m.message);
  f("reason", m.reason);
  f("explanation", m.explanation);
  f("changes", m.changes);
  f("observations", m.observations);
  f("elapsed_ms", m.elapsed);
  f("age_ms", m.age);
  f("findings", m.findings);
  f("join_tokens", m.join_tokens);
  f("outdated", m.outdated);
}

template <Is<GaleraLoad> M, typename F>
void fields(M& m, F&& f) {
  f("conflicts", m.conflicts);
  f("write_sets", m.write_sets);
  f("receive_queue", m.receive_queue);
  f("send_queue", m.send_queue);
  f("latency_us", m.latency_us);
}

template <Is<RunningStatement> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("user", m.user);
  f("database", m.database);
  f("duration_ms", m.duration);
  f("state", m.state);
  f("text", m.text);
}

template <Is<Blocker> M, typename F>
void fields(M& m, F&& f) {
  f("kind", m.kind);
  f("thread", m.thread);
  f("replicated", m.replicated);
  f("table", m.table);
  f("progress", m.progress);
}

template <Is<StallReport> M, typename F>
void fields(M& m, F&& f) {
  f("commits_blocked_ms", m.commits_blocked);
  f("lock_wait_ms", m.lock_wait);
  f("disk_wait_ms", m.disk_wait);
  f("requests_pause", m.requests_pause);
  f("blocker", m.blocker);
}

template <Is<Episode> M, typename F>
void fields(M& m, F&& f) {
  f("age_ms", m.age);
  f("length_ms", m.length);
}

template <Is<CommitLatency> M, typename F>
void fields(M& m, F&& f) {
  f("recent_ms", m.recent);
  f("usual_ms", m.usual);
}

template <Is<ServerError> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("message", m.message);
  f("statement", m.statement);
}

template <Is<ConnectionHolder> M, typename F>
void fields(M& m, F&& f) {
  f("user", m.user);
  f("address", m.address);
  f("connections", m.connections);
  f("idle", m.idle);
}

template <Is<PeerHistory> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("lapses", m.lapses);
  f("packet_loss", m.packet_loss);
}

template <Is<Outcomes> M, typename F>
void fields(M& m, F&& f) {
  f("commit_pauses", m.commit_pauses);
  f("commit_latency", m.commit_latency);
  f("disk_waits", m.disk_waits);
  f("lock_waits", m.lock_waits);
  f("last_lock_holder", m.last_lock_holder);
  f("server_errors", m.server_errors);
  f("last_error", m.last_error);
  f("peers", m.peers);
  f("connection_holder", m.connection_holder);
}

template <Is<TableCheck> M, typename F>
void fields(M& m, F&& f) {
  f("table", m.table);
  f("error", m.error);
  f("exists", m.exists);
}

template <Is<SessionSummary> M, typename F>
void fields(M& m, F&& f) {
  f("max_connections", m.max_connections);
  f("longest_transaction_ms", m.longest_transaction);
  f("applier_blocked", m.applier_blocked);
  f("statements", m.statements);
  f("clients", m.clients);
  f("slow_statements", m.slow_statements);
}

template <Is<RecentWork> M, typename F>
void fields(M& m, F&& f) {
  f("period_ms", m.period);
  f("queries", m.queries);
  f("commits", m.commits);
  f("write_sets", m.write_sets);
  f("conflicts", m.conflicts);
  f("page_requests", m.page_requests);
  f("page_misses", m.page_misses);
  f("paused_ms", m.paused);
  f("replication_latency_ms", m.replication_latency);
  f("refused_logins", m.refused_logins);
}

template <Is<FlowControlShare> M, typename F>
void fields(M& m, F&& f) {
  f("period_ms", m.period);
  f("paused_ms", m.paused);
  f("caused_ms", m.caused);
  f("requesting_ms", m.requesting);
  f("mean_receive_queue", m.mean_receive_queue);
}

template <Is<QueryDigest> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("database", m.database);
  f("text", m.text);
  f("calls", m.calls);
  f("time_us", m.time_us);
  f("rows_examined", m.rows_examined);
}

template <Is<QueryStatistics> M, typename F>
void fields(M& m, F&& f) {
  f("period_ms", m.period);
  f("total_time_us", m.total_time_us);
  f("digests", m.digests);
  f("recent_calls", m.recent_calls);
  f("recent_period_ms", m.recent_period);
}

template <Is<Workload> M, typename F>
void fields(M& m, F&& f) {
  f("connections", m.connections);
  f("running_threads", m.running_threads);
  f("buffer_pool_pages", m.buffer_pool_pages);
  f("free_pages", m.free_pages);
  f("gcache_size", m.gcache_size);
  f("gcache_rate", m.gcache_rate);
  f("cpu_stall_percent", m.cpu_stall_percent);
  f("recent", m.recent);
  f("flow_control", m.flow_control);
  f("sessions", m.sessions);
  f("queries", m.queries);
}

template <Is<GaleraTransfer> M, typename F>
void fields(M& m, F&& f) {
  f("in_progress", m.in_progress);
  f("bytes", m.bytes);
  f("stalled_ms", m.stalled);
  f("payload", m.payload);
  f("rate", m.rate);
}

template <Is<Sentinel> M, typename F>
void fields(M& m, F&& f) {
  f("heartbeat", m.heartbeat);
  f("rows", m.rows);
  f("digest", m.digest);
  f("committed", m.committed);
  f("age_ms", m.age);
}

template <Is<Volume> M, typename F>
void fields(M& m, F&& f) {
  f("size", m.size);
  f("used", m.used);
  f("reserved", m.reserved);
}

template <Is<GaleraSample> M, typename F>
void fields(M& m, F&& f) {
  f("container_running", m.container_running);
  f("answered", m.answered);
  f("may_serve", m.may_serve);
  f("state", m.state);
  f("cluster_status", m.cluster_status);
  f("state_uuid", m.state_uuid);
  f("size", m.size);
  f("arbitrators", m.arbitrators);
  f("last_committed", m.last_committed);
  f("ready", m.ready);
  f("phase", m.phase);
  f("probe_error", m.probe_error);
  f("view", m.view);
  f("fault", m.fault);
  f("load", m.load);
  f("transfer", m.transfer);
  f("sentinel", m.sentinel);
}

template <Is<SetAsideData> M, typename F>
void fields(M& m, F&& f) {
  f("path", m.path);
  f("table", m.table);
  f("needs_acknowledgement", m.needs_acknowledgement);
}

template <Is<MemberVerdict> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("usability", m.usability);
  f("evidence", m.evidence);
  f("response_time_ms", m.response_time);
  f("round_trip_ms", m.round_trip);
}

template <Is<SchedulerStatus> M, typename F>
void fields(M& m, F&& f) {
  f("running", m.running);
  f("obstacle", m.obstacle);
  f("held", m.held);
}

template <Is<RoutingStatus> M, typename F>
void fields(M& m, F&& f) {
  f("writer", m.writer);
  f("version", m.version);
  f("switchover", m.switchover);
  f("proxy_up", m.proxy_up);
  f("proxy_listening", m.proxy_listening);
  f("proxy_writer", m.proxy_writer);
  f("proxy_readers", m.proxy_readers);
  f("in_dns", m.in_dns);
  f("members", m.members);
  f("store_error", m.store_error);
  f("account_revision", m.account_revision);
  f("dns_only", m.dns_only);
  f("dns_writer", m.dns_writer);
  f("proxy_holding", m.proxy_holding);
  f("scheduler", m.scheduler);
  f("handover_obstacle", m.handover_obstacle);
}

template <Is<UnmetPrecondition> M, typename F>
void fields(M& m, F&& f) {
  f("reason", m.reason);
  f("message", m.message);
  f("explanation", m.explanation);
  f("prevents", m.prevents);
  f("repairing", m.repairing);
}

template <Is<RepairedPrecondition> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("reason", m.reason);
  f("message", m.message);
}

template <Is<PreconditionStatus> M, typename F>
void fields(M& m, F&& f) {
  f("unmet", m.unmet);
  f("repaired", m.repaired);
}

template <Is<SeqnoRange> M, typename F>
void fields(M& m, F&& f) {
  f("first", m.first);
  f("last", m.last);
}

template <Is<CatalogDigest> M, typename F>
void fields(M& m, F&& f) {
  f("checksum", m.checksum);
  f("objects", m.objects);
  f("valid", m.valid);
}

template <Is<TableList> M, typename F>
void fields(M& m, F&& f) {
  f("count", m.count);
  f("names", m.names);
}

template <Is<Catalog> M, typename F>
void fields(M& m, F&& f) {
  f("series", m.series);
  f("accounts", m.accounts);
  f("schemas", m.schemas);
  f("not_innodb", m.not_innodb);
  f("without_primary_key", m.without_primary_key);
  f("age_ms", m.age);
  f("server_version", m.server_version);
}

template <Is<ManagedEngine> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("health", m.health);
  f("error", m.error);
}

template <Is<ManagerStatus> M, typename F>
void fields(M& m, F&& f) {
  f("role", m.role);
  f("error", m.error);
  f("engines", m.engines);
  f("unchanged_for_ms", m.unchanged_for);
}

template <Is<FailingProbe> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("duration_ms", m.duration);
  f("error", m.error);
}

template <Is<Health> M, typename F>
void fields(M& m, F&& f) {
  f("boot_id", m.boot_id);
  f("sequence", m.sequence);
  f("age_ms", m.age);
  f("generation", m.generation);
  f("stage", m.stage);
  f("galera", m.galera);
  f("consul_role", m.consul_role);
  f("consul_leader", m.consul_leader);
  f("swarm_role", m.swarm_role);
  f("swarm_leader", m.swarm_leader);
  f("disk_percent", m.disk_percent);
  f("clock_offset_ms", m.clock_offset);
  f("time", m.time);
  f("good_samples", m.good_samples);
  f("volumes", m.volumes);
  f("engine_responsive", m.engine_responsive);
  f("engine_fault", m.engine_fault);
  f("drift", m.drift);
  f("set_aside", m.set_aside);
  f("preconditions", m.preconditions);
  f("catalog", m.catalog);
  f("manager", m.manager);
  f("routing", m.routing);
  f("task", m.task);
  f("registration_problems", m.registration_problems);
  f("workload", m.workload);
  f("backup", m.backup);
  f("failing_probes", m.failing_probes);
  f("live_import", m.live_import);
  f("site", m.site);
  f("stall", m.stall);
  f("ledger", m.ledger);
  f("instance", m.instance);
  f("outcomes", m.outcomes);
  f("table_checks", m.table_checks);
}

template <Is<LogLines> M, typename F>
void fields(M& m, F&& f) {
  f("container", m.container);
  f("lines", m.lines);
  f("dropped", m.dropped);
}

template <Is<MemberExited> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("process", m.process);
  f("view", m.view);
}

template <Is<LogRequest> M, typename F>
void fields(M& m, F&& f) {
  f("container", m.container);
  f("lines", m.lines);
}

template <Is<Refusal> M, typename F>
void fields(M& m, F&& f) {
  f("sequence", m.sequence);
  f("message", m.message);
  f("reason", m.reason);
}

template <Is<Peer> M, typename F>
void fields(M& m, F&& f) {
  f("node", m.node);
  f("private_address", m.private_address);
  f("overlay_address", m.overlay_address);
  f("consul_server", m.consul_server);
  f("swarm_manager", m.swarm_manager);
  f("excluded", m.excluded);
  f("arbitrator", m.arbitrator);
  f("client_port", m.client_port);
  f("drained", m.drained);
  f("published", m.published);
}

template <Is<EngineVersion> M, typename F>
void fields(M& m, F&& f) {
  f("system", m.system);
  f("version", m.version);
}

template <Is<PackagesSpec> M, typename F>
void fields(M& m, F&& f) {
  f("update", m.update);
  f("extra", m.extra);
  f("engine_versions", m.engine_versions);
  f("pinned_versions", m.pinned_versions);
  f("engine_repository", m.engine_repository);
  f("engine_repository_key", m.engine_repository_key);
  f("default_el_repository", m.default_el_repository);
}

template <Is<HttpProxySpec> M, typename F>
void fields(M& m, F&& f) {
  f("url", m.url);
  f("no_proxy", m.no_proxy);
}

template <Is<RecoveryKey> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("passphrase", m.passphrase);
}

template <Is<EncryptionSpec> M, typename F>
void fields(M& m, F&& f) {
  f("mode", m.mode);
  f("tang", m.tang);
  f("recovery_keys", m.recovery_keys);
}

template <Is<DiskSpec> M, typename F>
void fields(M& m, F&& f) {
  f("device", m.device);
  f("layout", m.layout);
  f("file_system", m.file_system);
  f("docker_percent", m.docker_percent);
  f("docker", m.docker);
  f("mysql", m.mysql);
  f("docker_path", m.docker_path);
  f("mysql_path", m.mysql_path);
  f("approved_disk", m.approved_disk);
  f("autodefrag", m.autodefrag);
  f("storage_driver", m.storage_driver);
  f("erase_random", m.erase_random);
  f("encryption", m.encryption);
}

template <Is<ResolvSpec> M, typename F>
void fields(M& m, F&& f) {
  f("search", m.search);
  f("upstream", m.upstream);
}

template <Is<ImageArchive> M, typename F>
void fields(M& m, F&& f) {
  f("image", m.image);
  f("sha256", m.sha256);
}

template <Is<RegistryLogin> M, typename F>
void fields(M& m, F&& f) {
  f("registry", m.registry);
  f("auth", m.auth);
}

template <Is<ImageSources> M, typename F>
void fields(M& m, F&& f) {
  f("archives", m.archives);
  f("logins", m.logins);
}

template <Is<IdentitySpec> M, typename F>
void fields(M& m, F&& f) {
  f("domain", m.domain);
  f("authorities", m.authorities);
  f("key_version", m.key_version);
  f("certificate", m.certificate);
  f("supplied_key", m.supplied_key);
}

template <Is<TlsSpec> M, typename F>
void fields(M& m, F&& f) {
  f("identities", m.identities);
}

template <Is<EngineSpec> M, typename F>
void fields(M& m, F&& f) {
  f("log_max_size", m.log_max_size);
  f("log_max_file", m.log_max_file);
  f("labels", m.labels);
  f("insecure_registries", m.insecure_registries);
  f("settings", m.settings);
  f("images", m.images);
}

template <Is<QuorumRecoverySpec> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("rejoin", m.rejoin);
}

template <Is<ConsulAclSpec> M, typename F>
void fields(M& m, F&& f) {
  f("version", m.version);
  f("node_token", m.node_token);
  f("management_token", m.management_token);
  f("other_version", m.other_version);
  f("other_management_token", m.other_management_token);
}

template <Is<StoreSpec> M, typename F>
void fields(M& m, F&& f) {
  f("enabled", m.enabled);
  f("token", m.token);
  f("version", m.version);
  f("secret", m.secret);
  f("previous_secret", m.previous_secret);
  f("oldest_version", m.oldest_version);
}

template <Is<ConsulSpec> M, typename F>
void fields(M& m, F&& f) {
  f("image", m.image);
  f("datacenter", m.datacenter);
  f("bootstrap_expect", m.bootstrap_expect);
  f("gossip_key", m.gossip_key);
  f("recursors", m.recursors);
  f("quorum_recovery", m.quorum_recovery);
  f("other_gossip_key", m.other_gossip_key);
  f("acl", m.acl);
  f("store", m.store);
  f("register_containers", m.register_containers);
  f("may_reset", m.may_reset);
}

template <Is<SwarmSpec> M, typename F>
void fields(M& m, F&& f) {
  f("kind", m.kind);
  f("action", m.action);
  f("cluster", m.cluster);
  f("join_token", m.join_token);
  f("managers", m.managers);
  f("quorum_recovery", m.quorum_recovery);
  f("token_version", m.token_version);
  f("ca_version", m.ca_version);
  f("may_reset", m.may_reset);
}

template <Is<ManagerSpec> M, typename F>
void fields(M& m, F&& f) {
  f("enabled", m.enabled);
  f("image", m.image);
}

template <Is<NetworkSpec> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("subnet", m.subnet);
  f("create", m.create);
  f("probe_image", m.probe_image);
  f("mtu", m.mtu);
}

template <Is<ServerSettings> M, typename F>
void fields(M& m, F&& f) {
  f("image", m.image);
  f("series", m.series);
  f("client_port", m.client_port);
  f("buffer_pool", m.buffer_pool);
  f("gcache", m.gcache);
  f("settings", m.settings);
  f("publish", m.publish);
}

template <Is<DatabaseSpec> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("character_set", m.character_set);
  f("collation", m.collation);
}

template <Is<GrantSpec> M, typename F>
void fields(M& m, F&& f) {
  f("privileges", m.privileges);
  f("database", m.database);
  f("table", m.table);
}

template <Is<UserSpec> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("hosts", m.hosts);
  f("grants", m.grants);
  f("max_connections", m.max_connections);
  f("password_hash", m.password_hash);
  f("keep_existing_password", m.keep_existing_password);
  f("require_tls", m.require_tls);
}

template <Is<InitScript> M, typename F>
void fields(M& m, F&& f) {
  f("name", m.name);
  f("checksum", m.checksum);
  f("parts", m.parts);
}

template <Is<AccountsSpec> M, typename F>
void fields(M& m, F&& f) {
  f("databases", m.databases);
  f("users", m.users);
  f("init_scripts", m.init_scripts);
  f("removable_users", m.removable_users);
}

template <Is<AccountsResult> M, typename F>
void fields(M& m, F&& f) {
  f("changes", m.changes);
  f("notes", m.notes);
  f("kept_passwords", m.kept_passwords);
}

template <Is<TaskSpec> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("kind", m.kind);
  f("server", m.server);
  f("previous", m.previous);
  f("job", m.job);
  f("checksums", m.checksums);
  f("repair", m.repair);
  f("alter", m.alter);
  f("keeps_proxy", m.keeps_proxy);
  f("copy", m.copy);
}

template <Is<TaskStatus> M, typename F>
void fields(M& m, F&& f) {
  f("id", m.id);
  f("state", m.state);
  f("message", m.message);
  f("reason", m.reason);
  f("explanation", m.explanation);
  f("accounts", m.accounts);
  f("job", m.job);
  f("checksums", m.checksums);
  f("source_checksums", m.source_checksums);
}

template <Is<GaleraSpec> M, typename F>
void fields(M& m, F&& f) {
  f("image", m.image);
  f("cluster_name", m.cluster_name);
  f("client_port", m.client_port);
  f("buffer_pool", m.buffer_pool);
  f("gcache", m.gcache);
  f("settings", m.settings);
  f("sentinel", m.sentinel);
  f("fast_failover", m.fast_failover);
  f("converts_tables", m.converts_tables);
  f("segment", m.segment);
  f("run", m.run);
  f("stopped", m.stopped);
  f("donors", m.donors);
  f("required_donor", m.required_donor);
  f("series", m.series);
  f("fresh", m.fresh);
  f("epoch", m.epoch);
  f("bootstrap_node", m.bootstrap_node);
  f("bootstrap_mode", m.bootstrap_mode);
  f("bootstrap_position", m.bootstrap_position);
  f("state_uuid", m.state_uuid);
  f("highest_seqno", m.highest_seqno);
  f("recovery_generation", m.recovery_generation);
  f("force_sst", m.force_sst);
  f("has_unique_rows", m.has_unique_rows);
  f("seqno_reset_epoch", m.seqno_reset_epoch);
  f("publish", m.publish);
  f("suspect_tables", m.suspect_tables);
}

template <Is<Switchover> M, typename F>
void fields(M& m, F&& f) {
  f("number", m.number);
  f("node", m.node);
}

template <Is<MonitorLogin> M, typename F>
void fields(M& m, F&& f) {
  f("password", m.password);
  f("also_accepted", m.also_accepted);
  f("revision", m.revision);
  f("authorities", m.authorities);
  f("server_name", m.server_name);
}

template <Is<EndpointSpec> M, typename F>
void fields(M& m, F&& f) {
  f("image", m.image);
  f("writer_port", m.writer_port);
  f("reader_port", m.reader_port);
  f("drain_timeout_ms", m.drain_timeout);
  f("transaction_timeout_ms", m.transaction_timeout);
  f("exclusive_handover", m.exclusive_handover);
  f("virtual_ip", m.virtual_ip);
  f("bridge_address", m.bridge_address);
  f("monitor", m.monitor);
  f("switchover", m.switchover);
  f("differing", m.differing);
  f("corrupt", m.corrupt);
  f("single_writer", m.single_writer);
}

template <Is<FirewallSpec> M, typename F>
void fields(M& m, F&& f) {
  f("enabled", m.enabled);
  f("clients", m.clients);
  f("blocked", m.blocked);
}

template <Is<NodeSpec> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("cluster_name", m.cluster_name);
  f("node", m.node);
  f("target_stage", m.target_stage);
  f("wait_message", m.wait_message);
  f("wait_reason", m.wait_reason);
  f("down", m.down);
  f("purge", m.purge);
  f("wipe_data", m.wipe_data);
  f("rebuild", m.rebuild);
  f("peers", m.peers);
  f("removed_peers", m.removed_peers);
  f("private_subnet", m.private_subnet);
  f("packages", m.packages);
  f("http_proxy", m.http_proxy);
  f("disk", m.disk);
  f("resolv", m.resolv);
  f("engine", m.engine);
  f("consul", m.consul);
  f("swarm", m.swarm);
  f("network", m.network);
  f("galera", m.galera);
  f("endpoint", m.endpoint);
  f("firewall", m.firewall);
  f("report_drift", m.report_drift);
  f("paused", m.paused);
  f("leave", m.leave);
  f("task", m.task);
  f("accounts", m.accounts);
  f("image_sources", m.image_sources);
  f("manager", m.manager);
  f("motd", m.motd);
  f("backup", m.backup);
  f("restore", m.restore);
  f("credential_revision", m.credential_revision);
  f("tls", m.tls);
  f("live_import", m.live_import);
  f("site", m.site);
}

}  // namespace skep::protocol
