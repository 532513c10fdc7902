#include "agent/reconcilers/galera/member/facts.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "agent/datadir/set_aside.h"
#include "agent/effects/answers.h"
#include "common/strings.h"

namespace skep::agent::galera {
namespace {

// A join with its transfer fits; a member that has run for long has forgotten it.
constexpr std::uint32_t kLogLines = 400;
constexpr Duration kAsk{3'000};
constexpr Duration kDial{500};
constexpr std::string_view kServingPath = "/v1/health/service/mariadb?passing=true";
constexpr std::string_view kStarts = "skep-db-start: starts mariadbd";
// Places in looks().
constexpr std::size_t kBegun = 3;
constexpr std::size_t kGrastate = 4;
constexpr std::size_t kData = 7;
constexpr std::size_t kMember = 12;
constexpr std::size_t kRegistered = 14;
constexpr std::size_t kView = 17;
constexpr std::size_t kTold = 18;
constexpr std::size_t kNoted = 19;
constexpr std::size_t kHistory = 20;
constexpr std::size_t kVolume = 21;
constexpr std::size_t kServerState = 22;
constexpr std::size_t kReversal = 23;  // Two answers.
constexpr std::size_t kLooks = 25;
// The number of answers to set_aside_looks(), which come last.
constexpr std::size_t kSetAsideLooks = 3;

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
  if (!parse(text.substr(0, space), crashes.in_a_row)) return std::nullopt;
  crashes.finished_at = text.substr(space + 1, text.size() - space - 2);
  return crashes;
}

Result<void> read_files(std::span<const Answer> seen, Facts& facts) {
  std::vector<std::optional<std::string>> texts;
  texts.reserve(seen.size());
  for (const Answer& answer : seen) {
    auto text = text_of(answer);
    if (!text) return std::move(text).error();
    texts.push_back(std::move(*text));
  }
  facts.config = std::move(texts[0]);
  facts.password = texts[1];
  facts.token = texts[2];
  if (texts[3] && !parse(*texts[3], facts.begun)) {
    return Error{Code::Corrupt, "control/epoch is not a number: " + *texts[3]};
  }
  if (texts[4]) facts.saved = database::parse_grastate(*texts[4]);
  facts.position_kept = texts[5].has_value();
  if (texts[6]) facts.crashes = parse_crashes(*texts[6]);
  return {};
}

Result<void> read_folders(std::span<const Answer> seen, Facts& facts) {
  std::vector<std::optional<Names>> folders;
  folders.reserve(seen.size());
  for (const Answer& answer : seen) {
    auto listed = as<FolderListed>(answer);
    if (!listed) return std::move(listed).error();
    folders.push_back(std::move(listed->names));
  }
  for (const std::string& name : folders[0].value_or(Names{})) {
    if (name != "lost+found") facts.data_empty = false;
  }
  facts.transfer_cut = folders[0] && contains(*folders[0], "sst_in_progress");
  facts.was_whole = folders[0] && contains(*folders[0], database::kWholeName);
  facts.has_cache = folders[0] && contains(*folders[0], database::kCacheName);
  facts.ahead = folders[0] && contains(*folders[0], database::kAheadName);
  facts.unsure = folders[0] && database::is_unsure(*folders[0], facts.saved);
  facts.data_exists = folders[0].has_value();
  facts.database_open = folders[0] && contains(*folders[0], database::kOpenName);
  facts.marked_inconsistent = folders[0] && contains(*folders[0], database::kInconsistentName);
  facts.inconsistent = folders[0] && datadir::is_inconsistent(*folders[0], facts.saved);
  facts.control_folder = folders[1].has_value();
  facts.seeding = folders[1] && contains(*folders[1], "seeding");
  facts.of_no_member = folders[0] && database::is_of_no_member(*folders[0]) && !facts.seeding;
  facts.socket_folder = folders[2].has_value();
  return {};
}

Result<void> read_engine(std::span<const Answer> seen, Facts& facts) {
  auto info = docker::read_info(seen[0]);
  if (!info) return std::move(info).error();
  facts.info = std::move(*info);
  auto network = docker::read_network(seen[1]);
  // Where two have its name the network room says so; a `down` needs neither.
  const bool twice = http_error_contains(seen[1], "ambiguous");
  if (!network && !twice) return std::move(network).error();
  if (network) facts.network = std::move(*network);
  auto member = docker::read_container(seen[2]);
  if (!member) return std::move(member).error();
  facts.member = std::move(*member);
  auto recovery = docker::read_container(seen[3]);
  if (!recovery) return std::move(recovery).error();
  facts.recovery = std::move(*recovery);
  return {};
}

bool said(std::span<const std::string> lines, std::string_view mark) {
  return std::ranges::any_of(
      lines, [mark](const std::string& line) { return line.find(mark) != std::string::npos; });
}

std::string client_address(const protocol::NodeSpec& spec, const protocol::Peer& peer) {
  return peer.private_address + ":" + std::to_string(spec.galera.client_port);
}

std::string host_of(const std::string& address) {
  return address.substr(0, address.rfind(':'));
}

LastView last_view(const protocol::NodeSpec& spec, std::span<const Answer> seen) {
  LastView view{.self = client_address(spec, spec.self()), .epoch = spec.galera.epoch};
  const auto begun = text_of(seen[kBegun]);
  if (begun && *begun) (void)parse(**begun, view.begun);
  const auto saved = text_of(seen[kView]);
  if (saved && *saved) view.saved = parse_saved_view(**saved);
  const auto noted = text_of(seen[kNoted]);
  if (noted && *noted) view.noted = parse_view(**noted);
  const auto told = body_of(seen[kTold]);
  view.consul_tells = told.has_value();
  if (told && *told) view.told = parse_view(**told);
  return view;
}

/// Of these, who skep.yaml names no more; each has an address alone.
std::vector<protocol::Peer> unnamed(const protocol::NodeSpec& spec, const Names& addresses) {
  std::vector<protocol::Peer> all;
  for (const std::string& address : addresses) {
    const auto is_there = [&](const protocol::Peer& peer) {
      return client_address(spec, peer) == address;
    };
    if (std::ranges::any_of(spec.peers, is_there)) continue;
    all.push_back({.private_address = host_of(address)});
  }
  return all;
}

}  // namespace

bool knows_an_unnamed(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.told) return false;
  return !unnamed(spec, view.told->addresses).empty() || !unnamed(spec, view.told->behind).empty();
}

std::vector<protocol::Peer> outsiders(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.is_in_it()) return {};
  std::vector<protocol::Peer> all = unnamed(spec, view.told->behind);
  std::ranges::copy_if(spec.peers, std::back_inserter(all), [&](const protocol::Peer& peer) {
    return !peer.left_out && !view.told->has(client_address(spec, peer));
  });
  return all;
}

std::vector<protocol::Peer> fellows(const protocol::NodeSpec& spec, const LastView& view) {
  if (!view.saved || view.saved->members == 1 || view.is_left_behind()) return {};
  const bool known = view.is_in_it();
  std::vector<protocol::Peer> all;
  if (known) all = unnamed(spec, view.told->addresses);
  std::ranges::copy_if(spec.peers, std::back_inserter(all), [&](const protocol::Peer& peer) {
    if (peer.node == spec.node) return false;
    return known ? view.told->has(client_address(spec, peer)) : !peer.left_out;
  });
  return all;
}

namespace {

/// What is looked at on other nodes, in this order.
struct Across {
  bool service = false;  // whether there is a Primary, which would take it in
  std::vector<protocol::Peer> outsiders;
  std::vector<protocol::Peer> fellows;
};

/// Each dial is a warning in the other's log: one that serves, or takes a whole copy, makes none.
bool is_in_a_primary(std::span<const Answer> seen) {
  if (const auto service = body_of(seen[kRegistered]); !service || *service) return true;
  const auto data = as<FolderListed>(seen[kData]);
  return data && data->names && contains(*data->names, "sst_in_progress");
}

Across across(const protocol::NodeSpec& spec, const LastView& view, bool runs,
              std::span<const Answer> seen) {
  if (runs ? view.is_left_behind() : view.is_outside()) return {.service = true};
  if (!runs) return {view.saved.has_value(), outsiders(spec, view), fellows(spec, view)};
  return is_in_a_primary(seen) ? Across{} : Across{.fellows = fellows(spec, view)};
}

Ports read_ports(const std::vector<protocol::Peer>& peers, std::span<const Answer> seen) {
  Ports ports;
  for (std::size_t i = 0; i < peers.size(); ++i) {
    const auto dialled = as<Dialled>(seen[i]);
    const Way way = dialled ? dialled->way : Way::Silent;
    Names& names = way == Way::Connected ? ports.open
                   : way == Way::Refused ? ports.closed
                                         : ports.silent;
    names.push_back(peers[i].node.empty() ? peers[i].private_address : peers[i].node.value);
  }
  return ports;
}

void read_across(const Across& asked, std::span<const Answer> seen, Facts& facts) {
  if (asked.service) {
    const auto serving = body_of(seen[0]);
    facts.others_serve = !serving || !*serving || !(*serving)->starts_with("[]");
    seen = seen.subspan(1);
  }
  facts.outsiders = read_ports(asked.outsiders, seen);
  facts.fellows = read_ports(asked.fellows, seen.subspan(asked.outsiders.size()));
}

/// Determines whether the member still replicates: by SQL if it answers, else by wsrep-notify.
void read_replication(Facts& facts) {
  using database::ServerState;
  if (!facts.status) {
    // Until the start program has run, the file describes the previous run.
    const bool current = !facts.running() || facts.listens;
    facts.broke_off = current && facts.server_state == ServerState::Disconnected;
    facts.apart = facts.listens && database::is_outside_primary(facts.server_state);
    if (facts.apart) facts.full = facts.locked_out = false;
    return;
  }
  Status& status = *facts.status;
  const bool halted = status.cluster_status == "Disconnected" || status.appliers == 0U;
  facts.broke_off =
      status.state == "Inconsistent" || (halted && facts.server_state != ServerState::Stopping);
  facts.may_be_cut_off = status.state.starts_with("Joining") && status.weight == 0;
  if (facts.may_be_cut_off) status.cluster_status = "non-Primary";
}

bool is_stopped_inconsistent(std::span<const Answer> seen) {
  const auto data = as<FolderListed>(seen[kData]);
  if (!data || !data->names || !contains(*data->names, database::kInconsistentName)) return false;
  const auto saved = text_of(seen[kGrastate]);
  const auto member = docker::read_container(seen[kMember]);
  return saved && member && !(*member && (*member)->running()) &&
         datadir::is_inconsistent(*data->names, database::parse_grastate(saved->value_or("")));
}

std::vector<Effect> set_aside_looks(const protocol::NodeSpec& spec) {
  return {RunTool{.argv = {"du", "-s", "-B1", database::data_folder(spec)}},
          RunTool{.argv = {"df", "-B1", "--output=size,avail", spec.disk.mysql_path}},
          CallConsul{.method = "GET", .path = std::string(kServingPath)}};
}

/// Returns the number in a column of a tool's last line of output.
std::optional<Bytes> size_in_column(const Answer& answer, std::size_t column) {
  const auto tool = as<ToolEnded>(answer);
  const Names lines = tool && tool->status == 0 ? split_lines(tool->out) : Names{};
  const Names cells = lines.empty() ? Names{} : split_fields(lines.back());
  if (column >= cells.size()) return std::nullopt;
  const auto size = parse_integer<std::uint64_t>(cells[column]);
  return size ? std::optional(Bytes{*size}) : std::nullopt;
}

/// Reads what determines whether the data must be preserved, and whether it can be.
Result<void> read_divergence(const protocol::NodeSpec& spec, std::span<const Answer> seen,
                             Facts& facts) {
  auto volume = as<FolderListed>(seen[kVolume]);
  if (!volume) return std::move(volume).error();
  facts.volume = volume->names.value_or(Names{});
  if (!facts.running() && facts.saved) {
    facts.reversed = datadir::read_reversal(spec, seen[kReversal], seen[kReversal + 1]);
  }
  if (!is_stopped_inconsistent(seen)) return {};
  const auto answers = seen.last(kSetAsideLooks);
  const auto data = size_in_column(answers[0], 0);
  const auto size = size_in_column(answers[1], 0);
  const auto available = size_in_column(answers[1], 1);
  if (!data || !size || !available) {
    return Error{Code::Unavailable, "cannot measure the space on " + spec.disk.mysql_path +
                                        " to set inconsistent data aside"};
  }
  facts.space = {.data = *data, .volume = *size, .available = *available};
  const auto serving = body_of(answers[2]);
  facts.donor_available = serving && *serving && !(*serving)->starts_with("[]");
  return {};
}

}  // namespace

std::vector<Effect> looks(const protocol::NodeSpec& spec) {
  const std::string control = database::control_folder(spec);
  const std::string data = database::data_folder(spec);
  const std::string member = database::container_name(spec);
  const auto reversal = datadir::reversal_sources(spec);
  return {file(std::string(database::kConfigPath)),
          file(std::string(database::kPasswordPath)),
          file(control + "/token"),
          file(control + "/epoch"),
          file(data + "/grastate.dat"),
          file(std::string(database::kPositionPath)),
          file(std::string(kCrashesPath)),
          ListFolder{.path = data},
          ListFolder{.path = control},
          ListFolder{.path = std::string(database::kSocketFolder)},
          docker::look_at_info(),
          docker::look_at_network(spec.network.name),
          docker::look_at_container(member),
          docker::look_at_container(std::string(database::kRecoverContainer)),
          CallConsul{.method = "GET", .path = "/v1/agent/service/" + std::string(kService)},
          file(std::string(kPortHeldPath)),
          LookAtUnit{.unit = "docker.service"},
          file(data + "/" + std::string(kSavedView)),
          CallConsul{.method = "GET", .path = std::string(kViewKey) + "?raw"},
          file(std::string(kNotedPath)),
          file(control + "/history"),
          ListFolder{.path = spec.disk.mysql_path},
          file(std::string(database::kServerStatePath)),
          reversal[0],
          reversal[1]};
}

std::vector<Effect> further_looks(const protocol::NodeSpec& spec, std::span<const Answer> seen) {
  const auto member = docker::read_container(seen[kMember]);
  auto last = is_stopped_inconsistent(seen) ? set_aside_looks(spec) : std::vector<Effect>{};
  if (!member || !*member) return last;
  std::vector<Effect> looks{docker::look_at_log(database::container_name(spec), kLogLines)};
  const auto dial = [&](const protocol::Peer& peer) -> Effect {
    return Dial{
        .address = peer.private_address, .port = spec.galera.client_port, .deadline = kDial};
  };
  const bool runs = (*member)->running();
  looks.push_back(runs ? Effect(ask_status()) : dial(spec.self()));
  const Across asked = across(spec, last_view(spec, seen), runs, seen);
  if (asked.service) {
    looks.emplace_back(CallConsul{.method = "GET", .path = std::string(kServingPath)});
  }
  std::ranges::transform(asked.outsiders, std::back_inserter(looks), dial);
  std::ranges::transform(asked.fellows, std::back_inserter(looks), dial);
  std::ranges::move(last, std::back_inserter(looks));
  return looks;
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const Answer> seen) {
  Facts facts;
  if (auto files = read_files(seen.first(kData), facts); !files) return std::move(files).error();
  if (auto folders = read_folders(seen.subspan(kData, 3), facts); !folders) {
    return std::move(folders).error();
  }
  if (auto engine = read_engine(seen.subspan(10, 4), facts); !engine) {
    return std::move(engine).error();
  }
  if (auto service = body_of(seen[kRegistered]); service) facts.registered = service->has_value();
  auto held = read_attempts(seen[15], seen[16]);
  if (!held) return std::move(held).error();
  facts.held = std::move(*held);
  // One that cannot be read is not one that is not there.
  if (auto view = text_of(seen[kView]); !view) return std::move(view).error();
  facts.view = last_view(spec, seen);
  auto history = text_of(seen[kHistory]);
  if (!history) return std::move(history).error();
  if (*history) facts.history = (*history)->substr(0, (*history)->find('\n'));
  if (auto checked = read_divergence(spec, seen, facts); !checked)
    return std::move(checked).error();
  if (!facts.member) return facts;
  if (const auto state = text_of(seen[kServerState])) {
    facts.server_state = database::parse_server_state(state->value_or(""));
  }
  // A client could make the log too large to read, which must not fail the reconciler.
  if (auto log = docker::read_log(seen[kLooks], facts.member->started_at)) {
    facts.log = std::move(*log);
  }
  if (facts.running()) {
    auto status = read_status(seen[kLooks + 1]);
    facts.listens = status || status.error().code != Code::NotFound;
    facts.full = !status && status.error().reason == Reason::SqlTooManyConnections;
    facts.locked_out = !status && status.error().reason == Reason::SqlAccessDenied;
    if (status) facts.status = std::move(*status);
  } else {
    auto dialled = as<Dialled>(seen[kLooks + 1]);
    if (!dialled) return std::move(dialled).error();
    facts.port_hears = dialled->way == Way::Connected;
  }
  read_replication(facts);
  read_across(across(spec, facts.view, facts.running(), seen), seen.subspan(kLooks + 2), facts);
  return facts;
}

RunSql ask_status() {
  return {
      .socket = std::string(database::kSocket),
      .statements = {"SET SESSION wsrep_sync_wait=0",
                     "SELECT VARIABLE_NAME, VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
                     " WHERE VARIABLE_NAME IN ('WSREP_LOCAL_STATE_COMMENT',"
                     " 'WSREP_CLUSTER_STATUS', 'WSREP_CLUSTER_STATE_UUID',"
                     " 'WSREP_CLUSTER_SIZE', 'WSREP_LAST_COMMITTED', 'WSREP_READY',"
                     " 'WSREP_INCOMING_ADDRESSES', 'WSREP_APPLIER_THREAD_COUNT',"
                     " 'WSREP_CLUSTER_WEIGHT', 'HANDLER_WRITE', 'HANDLER_UPDATE',"
                     " 'HANDLER_DELETE')"
                     " UNION ALL SELECT VARIABLE_NAME, VARIABLE_VALUE"
                     " FROM information_schema.GLOBAL_VARIABLES"
                     " WHERE VARIABLE_NAME = 'WSREP_SST_METHOD'"},
      .deadline = kAsk};
}

Result<Status> read_status(const Answer& answer) {
  auto rows = as<Rows>(answer);
  if (!rows) return std::move(rows).error();
  Status status;
  for (const auto& row : rows->rows) {
    if (row.size() != 2) return Error{Code::Corrupt, "wsrep status: not two columns"};
    std::string name = row[0];
    std::transform(name.begin(), name.end(), name.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    if (name == "wsrep_local_state_comment") status.state = row[1];
    if (name == "wsrep_cluster_status") status.cluster_status = row[1];
    if (name == "wsrep_cluster_state_uuid") status.state_uuid = row[1];
    if (name == "wsrep_ready") status.ready = row[1] == "ON";
    if (name == "wsrep_sst_method") status.transfer_method = row[1];
    if (name == "wsrep_incoming_addresses") status.addresses = split(row[1], ',');
    if (name == "wsrep_applier_thread_count")
      status.appliers = parse_integer<std::uint32_t>(row[1]);
    if (name == "wsrep_cluster_weight") parse(row[1], status.weight);
    if (name.starts_with("handler_")) {
      status.rows_changed += parse_integer<std::uint64_t>(row[1]).value_or(0);
    }
    if (name == "wsrep_cluster_size") parse(row[1], status.size);
    if (name == "wsrep_last_committed") parse(row[1], status.last_committed);
  }
  if (status.state.empty()) return Error{Code::Corrupt, "wsrep status: no state; is wsrep on?"};
  return status;
}

std::string to_text(const Crashes& crashes) {
  return std::to_string(crashes.in_a_row) + " " + crashes.finished_at + "\n";
}

std::string phase(const std::vector<std::string>& log) {
  struct Row {
    std::string_view mark;
    std::string_view words;
  };
  // clang-format off
  constexpr Row kTable[] = {  // galera.md 1.4; the last line that is one of these counts
      {"skep-db-start: begins: seed-empty", "makes the first database"},
      {"skep-db-start: starts mariadbd",    "starts"},
      {"gcomm: connecting to group",        "looks for the others"},
      {"restore pc from disk successfully", "waits for the members of its last view"},
      {"State transfer required",           "asks for what it lacks"},
      {"No donor candidates",               "waits for a donor that is free"},
      {"Running: 'wsrep_sst_",              "takes a whole copy from a donor (SST)"},
      {"Receiving IST",                     "takes what it missed from a donor (IST)"},
      {"IST received",                      "has what it missed"},
      {"Shifting JOINER -> JOINED",         "catches up"},
  };
  // clang-format on
  for (auto line = log.rbegin(); line != log.rend(); ++line) {
    for (const Row& row : kTable) {
      if (line->find(row.mark) != std::string::npos) return std::string(row.words);
    }
  }
  return log.size() < kLogLines ? "finds its position" : "is on its way";
}

bool is_deaf(const Facts& facts) {
  const bool has_closed_socket = facts.server_state == database::ServerState::Stopping ||
                                 facts.server_state == database::ServerState::Synced;
  return facts.running() && !facts.listens && !has_closed_socket;
}

bool looks_for_group(const Facts& facts) {
  const bool connecting = facts.server_state == database::ServerState::Connecting ||
                          facts.server_state == database::ServerState::NonPrimary;
  // An interrupted SST leaves its marker too, but only a member that is in the group's latest view
  // can be receiving one.
  const bool receives_sst = facts.transfer_cut && !facts.view.is_left_behind();
  return is_deaf(facts) && connecting && !facts.database_open && !receives_sst;
}

std::optional<protocol::TransferKind> transfer(const std::vector<std::string>& log) {
  // A whole copy is followed by an IST of its own: it is asked for first (galera.md 10.6).
  if (said(log, "Running: 'wsrep_sst_") && said(log, "--role 'joiner'"))
    return protocol::TransferKind::Sst;
  if (said(log, "Receiving IST") || said(log, "IST received")) return protocol::TransferKind::Ist;
  if (said(log, kStarts)) return protocol::TransferKind::None;
  return std::nullopt;
}

}  // namespace skep::agent::galera
