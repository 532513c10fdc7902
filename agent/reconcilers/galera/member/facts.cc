#include "agent/reconcilers/galera/member/facts.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "agent/clients/consul.h"
#include "agent/clients/json.h"
#include "agent/datadir/start_exit.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/galera/member/log_summary.h"
#include "agent/reconcilers/galera/member/peer_port.h"
#include "agent/reconcilers/galera/member/view_peers.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

constexpr Duration kDialTimeout{500};
// Indexes into the results of probes().
constexpr std::size_t kStartedEpoch = 2;
constexpr std::size_t kGrastate = 3;
constexpr std::size_t kData = 6;
constexpr std::size_t kControl = 7;
constexpr std::size_t kMember = 11;
constexpr std::size_t kRegistered = 13;
constexpr std::size_t kView = 16;
constexpr std::size_t kPublishedView = 17;
constexpr std::size_t kPendingView = 18;
constexpr std::size_t kPinnedUuid = 19;
constexpr std::size_t kVolume = 20;
constexpr std::size_t kServerState = 21;
constexpr std::size_t kReversal = 22;  // Two results.
constexpr std::size_t kRevisions = kReversal + 2;
constexpr std::size_t kStopRequest = kRevisions + 3;
constexpr std::size_t kFirstFollowUp = kStopRequest + 1;
// The number of results of set_aside_probes(), which come last.
constexpr std::size_t kSetAsideProbes = 3;

using Names = std::vector<std::string>;

ReadFile file(std::string path) {
  return {.path = std::move(path)};
}

template <typename Number>
bool parse(std::string_view text, Number& number) {
  return std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
}

std::optional<Crashes> parse_crashes(std::string_view text) {
  Crashes crashes;
  const std::size_t space = text.find(' ');
  if (space == std::string_view::npos || !text.ends_with('\n')) return std::nullopt;
  if (!parse(text.substr(0, space), crashes.consecutive)) return std::nullopt;
  crashes.finished_at = text.substr(space + 1, text.size() - space - 2);
  return crashes;
}

Result<void> read_files(std::span<const EffectResult> results, Facts& facts) {
  std::vector<std::optional<std::string>> texts;
  texts.reserve(results.size());
  for (const EffectResult& result : results) {
    ASSIGN_OR_RETURN(auto text, file_text(result));
    texts.push_back(std::move(text));
  }
  facts.config = std::move(texts[0]);
  facts.token = texts[1];
  if (texts[2] && !parse(*texts[2], facts.started_epoch)) {
    return Error{Code::Corrupt, "control/epoch is not a number: " + *texts[2]};
  }
  facts.has_saved_position = texts[4].has_value();
  if (texts[5]) facts.crashes = parse_crashes(*texts[5]);
  return {};
}

Result<void> read_directories(std::span<const EffectResult> results, Facts& facts) {
  std::vector<std::optional<Names>> directories;
  directories.reserve(results.size());
  for (const EffectResult& result : results) {
    ASSIGN_OR_RETURN(auto listed, as<DirectoryListing>(result));
    directories.push_back(std::move(listed.names));
  }
  facts.data_exists = directories[0].has_value();
  facts.has_control_directory = directories[1].has_value();
  facts.bootstrapping = directories[1] && contains(*directories[1], database::kBootstrappingName);
  facts.has_socket_directory = directories[2].has_value();
  return {};
}

/// Treats a failed probe like a missing file. read() reports the failure.
datadir::Contents read_contents(std::span<const EffectResult> results) {
  const auto names = [&](std::size_t index) {
    const auto listing = as<DirectoryListing>(results[index]);
    return listing ? listing->names.value_or(Names{}) : Names{};
  };
  return datadir::classify(names(kData), file_text(results[kGrastate]).value_or(std::nullopt),
                           contains(names(kControl), database::kBootstrappingName));
}

Result<void> read_docker(std::span<const EffectResult> results, Facts& facts) {
  ASSIGN_OR_RETURN(facts.info, docker::read_info(results[0]));
  auto network = docker::read_network(results[1]);
  // The network reconciler reports an ambiguous name. It must not block teardown here.
  const bool ambiguous = http_error_contains(results[1], "ambiguous");
  if (!network && !ambiguous) return std::move(network).error();
  if (network) facts.network = std::move(*network);
  ASSIGN_OR_RETURN(facts.member, docker::read_container(results[2]));
  ASSIGN_OR_RETURN(facts.recovery, docker::read_container(results[3]));
  return {};
}

LastView last_view(const protocol::NodeSpec& spec, std::span<const EffectResult> results) {
  LastView view{.self = client_address(spec, spec.self()), .epoch = spec.galera.epoch};
  const auto started_epoch = file_text(results[kStartedEpoch]);
  if (started_epoch && *started_epoch) (void)parse(**started_epoch, view.started_epoch);
  const auto saved = file_text(results[kView]);
  if (saved && *saved) view.saved = parse_saved_view(**saved);
  const auto pending = file_text(results[kPendingView]);
  if (pending && *pending) view.pending = parse_view(**pending);
  const auto published = http_body(results[kPublishedView]);
  view.consul_available = published.has_value();
  if (published && *published) view.published = parse_view(**published);
  if (view.published) forget_removed_peers(spec, *view.published);
  return view;
}

/// The probes of other nodes, in the order of their results.
struct PeerProbes {
  bool service = false;  // Ask Consul whether any member is serving.
  std::vector<protocol::Peer> evicted_peers;
  std::vector<protocol::Peer> view_peers;
};

/// A member that serves or receives an SST skips the peer probes, because each connection attempt
/// causes a warning in the peer's log.
bool is_in_primary(std::span<const EffectResult> results) {
  if (const auto service = http_body(results[kRegistered]); !service || *service) return true;
  return read_contents(results).sst_in_progress;
}

PeerProbes plan_peer_probes(const protocol::NodeSpec& spec, const LastView& view, bool running,
                            std::span<const EffectResult> results) {
  if (running ? view.is_evicted() : view.can_only_join()) return {.service = true};
  if (!running) return {view.saved.has_value(), evicted_peers(spec, view), view_peers(spec, view)};
  return is_in_primary(results) ? PeerProbes{} : PeerProbes{.view_peers = view_peers(spec, view)};
}

/// Removes the results for `peers` from the front of `results`.
Ports take_ports(const protocol::NodeSpec& spec, const std::vector<protocol::Peer>& peers,
                 std::span<const EffectResult>& results) {
  Ports ports;
  for (const protocol::Peer& peer : peers) {
    const std::size_t count = peer_port_probes(spec, peer).size();
    const DialOutcome outcome = read_peer_port(results.first(count));
    results = results.subspan(count);
    Names& names = outcome == DialOutcome::Connected ? ports.open
                   : outcome == DialOutcome::Refused ? ports.closed
                                                     : ports.unreachable;
    names.push_back(peer.node.empty() ? peer.private_address : peer.node.value);
  }
  return ports;
}

void read_peer_probes(const protocol::NodeSpec& spec, const PeerProbes& plan,
                      std::span<const EffectResult> results, Facts& facts) {
  if (plan.service) {
    facts.others_serve = consul::has_instances(results[0]).value_or(true);
    results = results.subspan(1);
  }
  facts.evicted_peers = take_ports(spec, plan.evicted_peers, results);
  facts.view_peers = take_ports(spec, plan.view_peers, results);
}

/// Determines whether the member still replicates: by SQL if it answers, else by wsrep-notify.
void read_replication(Facts& facts) {
  using database::ServerState;
  if (!facts.status) {
    // Until the start program has run, the file describes the previous run. The last member of a
    // cluster also records Disconnected when it shuts down cleanly.
    const bool abnormal = facts.running() ? facts.listens : facts.member && facts.member->failed();
    facts.replication_failed = abnormal && facts.server_state == ServerState::Disconnected;
    facts.outside_primary = facts.listens && database::is_outside_primary(facts.server_state);
    if (facts.outside_primary) facts.too_many_connections = facts.locked_out = false;
    return;
  }
  Status& status = *facts.status;
  const bool halted = status.cluster_status == "Disconnected" || status.appliers == 0U;
  facts.replication_failed =
      status.state == "Inconsistent" || (halted && facts.server_state != ServerState::Stopping);
  facts.ist_without_quorum = status.state.starts_with("Joining") && status.weight == 0;
  if (facts.ist_without_quorum) status.cluster_status = "non-Primary";
}

/// Returns whether the member is stopped, and its data must be kept or blocks a forced SST.
bool must_set_aside(std::span<const EffectResult> results) {
  const auto member = docker::read_container(results[kMember]);
  if (!member || (*member && (*member)->running())) return false;
  const datadir::Contents data = read_contents(results);
  const bool lacked_space =
      *member && (*member)->exit_code == exit_code(datadir::StartExit::NoSpaceToSetAside);
  return data.must_be_kept() || (lacked_space && data.kind != datadir::Kind::Empty);
}

bool is_stop_requested(const docker::Container& member, std::span<const EffectResult> results) {
  return member.running() &&
         file_text(results[kStopRequest]).value_or(std::nullopt) == member.started_at;
}

std::vector<Effect> set_aside_probes(const protocol::NodeSpec& spec) {
  return {RunTool{.argv = {"du", "-s", "-B1", database::data_directory(spec)}},
          RunTool{.argv = {"df", "-B1", "--output=size,avail", spec.disk.mysql_path}},
          consul::get(spec.consul.acl.node_token, std::string(kServingPath))};
}

/// Returns the number in a column of a tool's last line of output.
std::optional<Bytes> size_in_column(const EffectResult& result, std::size_t column) {
  const auto tool = as<ToolResult>(result);
  const Names lines = tool && tool->status == 0 ? split_lines(tool->out) : Names{};
  const Names cells = lines.empty() ? Names{} : split_fields(lines.back());
  if (column >= cells.size()) return std::nullopt;
  const auto size = parse_integer<std::uint64_t>(cells[column]);
  return size ? std::optional(Bytes{*size}) : std::nullopt;
}

/// The file keeps only the last few errors, so the absence of a particular one proves nothing.
bool lists_no_errors(std::string_view status_file) {
  constexpr std::string_view kErrors = R"("errors": [)";
  const std::size_t list = status_file.find(kErrors);
  return list != std::string_view::npos &&
         trim(status_file.substr(list + kErrors.size())).starts_with(']');
}

/// Reads what determines whether the data must be preserved, and whether it can be.
Result<void> read_divergence(const protocol::NodeSpec& spec, std::span<const EffectResult> results,
                             Facts& facts) {
  ASSIGN_OR_RETURN(auto volume, as<DirectoryListing>(results[kVolume]));
  facts.volume = volume.names.value_or(Names{});
  if (const auto status_file = file_text(results[kReversal]); status_file && *status_file) {
    facts.lost_vote = database::reports_lost_vote(**status_file);
    facts.ran_without_errors = lists_no_errors(**status_file);
  }
  if (!facts.running() && facts.data.saved) {
    facts.reversal = datadir::read_reversal(spec, results[kReversal], results[kReversal + 1]);
  }
  if (!must_set_aside(results)) return {};
  const auto space = results.last(kSetAsideProbes);
  const auto data = size_in_column(space[0], 0);
  const auto size = size_in_column(space[1], 0);
  const auto available = size_in_column(space[1], 1);
  if (!data || !size || !available) {
    return Error{Code::Unavailable,
                 "cannot measure the space on " + spec.disk.mysql_path + " to set the data aside"};
  }
  facts.space = {.data = *data, .volume = *size, .available = *available};
  facts.donor_available = consul::has_instances(space[2]).value_or(false);
  return {};
}

}  // namespace

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  const std::string control = database::control_directory(spec);
  const std::string data = database::data_directory(spec);
  const std::string member = database::container_name(spec);
  const auto reversal = datadir::reversal_sources(spec);
  const auto revisions = revision_probes();
  return {file(std::string(database::kConfigPath)),
          file(database::control_file(spec, database::kTokenName)),
          file(database::control_file(spec, database::kEpochName)),
          file(data + "/grastate.dat"),
          file(std::string(database::kPositionPath)),
          file(std::string(kCrashesPath)),
          ListDirectory{.path = data},
          ListDirectory{.path = control},
          ListDirectory{.path = std::string(database::kSocketDirectory)},
          docker::get_info(),
          docker::inspect_network(spec.network.name),
          docker::inspect_container(member),
          docker::inspect_container(std::string(database::kRecoverContainer)),
          consul::get(spec.consul.acl.node_token, "/v1/agent/service/" + std::string(kService)),
          file(std::string(kStartAttemptsPath)),
          InspectUnit{.unit = "docker.service"},
          file(data + "/" + std::string(database::kSavedViewName)),
          consul::get(spec.consul.acl.node_token, std::string(kViewKey) + "?raw"),
          file(std::string(kPendingViewPath)),
          file(database::control_file(spec, database::kClusterUuidName)),
          ListDirectory{.path = spec.disk.mysql_path},
          file(std::string(database::kServerStatePath)),
          reversal[0],
          reversal[1],
          revisions[0],
          revisions[1],
          revisions[2],
          file(std::string(kStopRequestPath))};
}

std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto member = docker::read_container(results[kMember]);
  auto last = must_set_aside(results) ? set_aside_probes(spec) : std::vector<Effect>{};
  if (!member || !*member) return last;
  std::vector<Effect> effects{docker::get_logs(database::container_name(spec), kLogLines)};
  const Dial own_port{spec.self().private_address, spec.galera.client_port, kDialTimeout};
  const bool running = (*member)->running();
  effects.push_back(running ? Effect(status_query()) : Effect(own_port));
  const PeerProbes plan = plan_peer_probes(spec, last_view(spec, results), running, results);
  if (plan.service) {
    effects.emplace_back(consul::get(spec.consul.acl.node_token, std::string(kServingPath)));
  }
  for (const auto* peers : {&plan.evicted_peers, &plan.view_peers}) {
    for (const protocol::Peer& peer : *peers)
      std::ranges::move(peer_port_probes(spec, peer), std::back_inserter(effects));
  }
  std::ranges::move(last, std::back_inserter(effects));
  if (is_stop_requested(**member, results))
    effects.emplace_back(file("/proc/" + std::to_string((*member)->pid) + "/io"));
  return effects;
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results) {
  Facts facts;
  RETURN_IF_ERROR(read_files(results.first(kData), facts));
  RETURN_IF_ERROR(read_directories(results.subspan(kData, 3), facts));
  facts.data = read_contents(results);
  RETURN_IF_ERROR(read_docker(results.subspan(kData + 3, 4), facts));
  if (auto service = http_body(results[kRegistered]); service)
    facts.registered = service->has_value();
  facts.registered_token_version =
      parse_json_body(results[kRegistered]).root()["Meta"]["token_version"].text();
  ASSIGN_OR_RETURN(facts.start_attempts, read_attempts(results[14], results[15]));
  // An unreadable saved view must not be mistaken for a missing one.
  RETURN_IF_ERROR(file_text(results[kView]));
  facts.view = last_view(spec, results);
  ASSIGN_OR_RETURN(auto pinned_uuid, file_text(results[kPinnedUuid]));
  if (pinned_uuid) facts.pinned_uuid = pinned_uuid->substr(0, pinned_uuid->find('\n'));
  RETURN_IF_ERROR(read_divergence(spec, results, facts));
  ASSIGN_OR_RETURN(facts.certificates,
                   read_revisions(results.subspan(kRevisions, kStopRequest - kRevisions)));
  if (!facts.member) return facts;
  if (const auto state = file_text(results[kServerState])) {
    facts.server_state = database::parse_server_state(state->value_or(""));
  }
  // A client could make the log too large to read, which must not fail the reconciler.
  if (auto log = docker::read_log(results[kFirstFollowUp], facts.member->started_at)) {
    facts.log = std::move(*log);
  }
  if (facts.running()) {
    auto status = read_status(results[kFirstFollowUp + 1]);
    facts.listens = status || status.error().code != Code::NotFound;
    facts.too_many_connections = !status && status.error().reason == Reason::SqlTooManyConnections;
    facts.locked_out = !status && status.error().reason == Reason::SqlAccessDenied;
    if (status) facts.status = std::move(*status);
  } else {
    ASSIGN_OR_RETURN(auto dial_result, as<DialResult>(results[kFirstFollowUp + 1]));
    facts.port_open = dial_result.outcome == DialOutcome::Connected;
  }
  facts.stop_requested = is_stop_requested(*facts.member, results);
  if (facts.stop_requested) {
    const std::string counters = file_text(results.back()).value_or(std::nullopt).value_or("");
    parse_integer_into(text_between(counters, "\nwrite_bytes: ", "\n"), facts.written.count);
  }
  read_replication(facts);
  read_peer_probes(spec, plan_peer_probes(spec, facts.view, facts.running(), results),
                   results.subspan(kFirstFollowUp + 2), facts);
  return facts;
}

std::string serialize(const Crashes& crashes) {
  return std::to_string(crashes.consecutive) + " " + crashes.finished_at + "\n";
}

bool ignores_signals(const Facts& facts) {
  const bool has_closed_socket = facts.server_state == database::ServerState::Stopping ||
                                 facts.server_state == database::ServerState::Synced;
  return facts.running() && !facts.listens && !has_closed_socket;
}

bool is_connecting(const Facts& facts) {
  const bool connecting = facts.server_state == database::ServerState::Connecting ||
                          facts.server_state == database::ServerState::NonPrimary;
  // An interrupted SST leaves its marker too, but only a member that is in the cluster's latest
  // view can be receiving one.
  const bool receives_sst = facts.data.sst_in_progress && !facts.view.is_evicted();
  return ignores_signals(facts) && connecting && !facts.data.open && !receives_sst;
}

}  // namespace skep::agent::galera
