#include "agent/reconcilers/galera/member/facts.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "agent/effects/answers.h"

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
constexpr std::size_t kData = 7;
constexpr std::size_t kMember = 12;
constexpr std::size_t kRegistered = 14;
constexpr std::size_t kView = 17;
constexpr std::size_t kTold = 18;
constexpr std::size_t kNoted = 19;
constexpr std::size_t kHistory = 20;
constexpr std::size_t kLooks = 21;

using Names = std::vector<std::string>;

bool contains(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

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
  const bool twice = !network && network.error().message.find("ambiguous") != std::string::npos;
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

/// By a number: the words are in the language that lc_messages names.
bool failed_with(const Result<Status>& status, std::string_view number) {
  return !status && status.error().message.find(number) != std::string::npos;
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

Names split(std::string_view text) {
  Names parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(','), text.size());
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

/// Whoever waits for a joiner dials it, a warning each: in a minute its request is out of sight.
/// What was followed may lag, and so counts only for one that says itself that it does not serve.
void read_intake(std::span<const std::string> log, const database::Intake& followed, Facts& facts) {
  const bool buried = log.size() >= kLogLines && facts.status && !facts.status->serves();
  database::Intake intake = buried ? followed : database::Intake{};
  for (const std::string& line : log) intake.read(line);
  facts.broke_off = intake.broke_off();
  facts.was_sent_damage = intake.was_sent_damage();
  if (!facts.running()) return;
  facts.may_be_cut_off = intake.may_be_cut_off();
  facts.apart = intake.apart();
  // Whoever waits for a Primary would take it for one.
  if (intake.apart()) facts.full = facts.locked_out = false;
  const bool apart = intake.may_be_cut_off() && intake.apart();
  if (facts.status && apart) facts.status->cluster_status = "non-Primary";
}

/// What the server itself said, without the recovery before it.  All, where that is out of sight.
std::span<const std::string> since_start(const std::vector<std::string>& log) {
  const auto begins = std::find_if(log.rbegin(), log.rend(), [](const std::string& line) {
    return line.find(kStarts) != std::string::npos;
  });
  return std::span(log).last(static_cast<std::size_t>(begins - log.rbegin()));
}

}  // namespace

std::vector<Effect> looks(const protocol::NodeSpec& spec) {
  const std::string control = database::control_folder(spec);
  const std::string data = database::data_folder(spec);
  const std::string member = database::container_name(spec);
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
          file(control + "/history")};
}

std::vector<Effect> further_looks(const protocol::NodeSpec& spec, std::span<const Answer> seen) {
  const auto member = docker::read_container(seen[kMember]);
  if (!member || !*member) return {};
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
  return looks;
}

Result<Facts> read(const protocol::NodeSpec& spec, const database::Intake& followed,
                   std::span<const Answer> seen) {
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
  if (!facts.member) return facts;
  auto log = docker::read_log(seen[kLooks], facts.member->started_at);
  if (!log) return std::move(log).error();
  facts.log = std::move(*log);
  if (!facts.ahead && !facts.data_empty) facts.reversed = database::ahead_of_group(facts.log);
  facts.ahead = facts.ahead || facts.reversed;
  if (facts.running()) {
    auto status = read_status(seen[kLooks + 1]);
    facts.listens = status || status.error().code != Code::NotFound;
    facts.full = failed_with(status, "1040 ");
    // Access denied, with a password among its logins and without one.
    facts.locked_out = failed_with(status, "1045 ") || failed_with(status, "1698 ");
    if (status) facts.status = std::move(*status);
  } else {
    auto dialled = as<Dialled>(seen[kLooks + 1]);
    if (!dialled) return std::move(dialled).error();
    facts.port_hears = dialled->way == Way::Connected;
  }
  read_intake(since_start(facts.log), followed, facts);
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
                     " 'WSREP_INCOMING_ADDRESSES')"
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
    if (name == "wsrep_incoming_addresses") status.addresses = split(row[1]);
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
  return facts.running() && !facts.listens && !said(since_start(facts.log), "Normal shutdown");
}

bool looks_for_group(const Facts& facts) {
  if (!is_deaf(facts)) return false;
  const auto lines = since_start(facts.log);
  // Whose search is long has buried its beginning.
  const bool searches = said(lines, "gcomm: connecting to group") || lines.size() >= kLogLines;
  return searches && !said(lines, "InnoDB:") && !said(lines, "Running: 'wsrep_sst_");
}

std::optional<std::string> transfer(const std::vector<std::string>& log) {
  // A whole copy is followed by an IST of its own: it is asked for first (galera.md 10.6).
  if (said(log, "Running: 'wsrep_sst_") && said(log, "--role 'joiner'")) return "SST";
  if (said(log, "Receiving IST") || said(log, "IST received")) return "IST";
  if (said(log, kStarts)) return "none";
  return std::nullopt;
}

}  // namespace skep::agent::galera
