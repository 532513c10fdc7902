#include "tests/fakes/fake_database.h"

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "agent/effects/answers.h"

namespace skep::fakes {
namespace {

const std::string kNobody = "00000000-0000-0000-0000-000000000000";

constexpr int kAsksUntilSynced = 2;
constexpr int kAsksUntilGivenUp = 6;

std::string history(int number) {
  char uuid[40];
  std::snprintf(uuid, sizeof uuid, "%08x-7b1e-11f0-9d55-0242ac110002", 0x6f1d2c00 + number);
  return uuid;
}

FakeProgram::Start refuse(int code, const std::string& words) {
  return {.exit_code = code, .log = {"skep-db-start: refused: " + words}};
}

}  // namespace

bool FakeGalera::commit() {
  bool done = false;
  for (auto& [node, member] : members) {
    if (!member.running || !member.primary) continue;
    ++member.seqno;
    done = true;
  }
  return done;
}

std::set<std::string> FakeGalera::primary() const {
  std::set<std::string> nodes;
  for (const auto& [node, member] : members) {
    if (member.running && member.primary) nodes.insert(node);
  }
  return nodes;
}

void FakeGalera::settle() {
  std::set<std::string> there = primary();
  if (there.empty()) {
    // The last view comes back when all of it is there (pc.recovery).
    for (const auto& [node, member] : members) {
      if (!member.running || member.view.empty()) continue;
      const bool whole =
          std::all_of(member.view.begin(), member.view.end(), [&](const auto& other) {
            const auto found = members.find(other);
            return found != members.end() && found->second.running;
          });
      if (whole) there = member.view;
    }
    for (const auto& node : there) members.at(node).primary = true;
  }
  if (there.empty()) return;
  const Member* best = nullptr;
  for (const auto& node : there) {
    if (best == nullptr || members.at(node).seqno > best->seqno) best = &members.at(node);
  }
  const std::string uuid = best->uuid;
  const std::int64_t seqno = best->seqno;
  for (auto& [node, member] : members) {
    if (!member.running) continue;
    if (!member.primary) there.insert(node);
    member.primary = true;
    member.uuid = uuid;
    member.seqno = seqno;
  }
  for (const auto& node : there) members.at(node).view = there;
}

void FakeGalera::leave(const std::string& node, bool in_order) {
  Member& gone = members.at(node);
  const std::set<std::string> before = primary();
  gone.running = false;
  gone.primary = false;
  gone.outlived = gone.disconnected = gone.cut_off = false;
  gone.appliers = 2;
  const std::set<std::string> after = primary();
  if (in_order) {
    gone.view.clear();
    for (const auto& other : after) members.at(other).view = after;
    return;
  }
  if (after.size() * 2 > before.size()) {
    for (const auto& other : after) members.at(other).view = after;
    return;
  }
  for (const auto& other : after) {
    members.at(other).primary = false;
    members.at(other).outlived = true;
  }
}

FakeDatabase::FakeDatabase(FakeGalera& galera, std::string node, FakeVolume volume,
                           std::string path)
    : galera_(galera),
      node_(std::move(node)),
      volume_(std::move(volume)),
      data_(path + "/data/"),
      control_(path + "/control/") {
  galera_.members[node_];
}

std::string FakeDatabase::text(const std::string& name) const {
  return volume_.text(name).value_or("");
}

bool FakeDatabase::has_state() const {
  const std::string saved = text(data_ + "grastate.dat");
  return !saved.empty() && saved.find(kNobody) == std::string::npos &&
         !has(data_ + "sst_in_progress");
}

std::string FakeDatabase::true_position() const {
  return text(data_ + "ibdata1");
}

void FakeDatabase::write_state(bool running) {
  const auto& member = galera_.members.at(node_);
  const std::string uuid = member.uuid.empty() || member.inconsistent ? kNobody : member.uuid;
  volume_.put(data_ + "grastate.dat",
              "# GALERA saved state\nversion: 2.1\nuuid:    " + uuid + "\nseqno:   " +
                  std::to_string(running ? -1 : member.seqno) + "\nsafe_to_bootstrap: 0\n");
  volume_.put(data_ + "ibdata1", uuid + ":" + std::to_string(member.seqno));
}

FakeProgram::Start FakeDatabase::start(const std::string& name,
                                       const std::vector<std::string>& command) {
  if (name == "skep-recover" || (!command.empty() && command[0] == "recover")) return recover();
  volume_.remove(std::string(agent::database::kServerStatePath));
  volume_.remove(std::string(agent::database::kStatusFilePath));
  galera_.members.at(node_).inconsistent = false;
  verify_ahead();
  const std::string token = text(control_ + "token");
  if (token.empty()) return join("mariabackup");

  std::istringstream words(token);
  std::string order;
  std::uint64_t epoch = 0;
  std::string position;
  words >> order >> epoch >> position;
  const std::string begun_text = text(control_ + "epoch");
  const std::uint64_t begun = begun_text.empty() ? 0 : std::stoull(begun_text);
  volume_.remove(control_ + "token");
  if (epoch < begun || (epoch == begun && order != "join-rsync")) {
    volume_.put(control_ + "token.refused", token);
    return refuse(64, "epoch " + std::to_string(epoch) + " is not above " + begun_text);
  }
  volume_.put(control_ + "epoch", std::to_string(epoch) + "\n");
  tokens.push_back(token.substr(0, token.find('\n')));
  if (order == "seed-empty") return seed_empty(epoch);
  if (order == "seed-from") return seed_from(epoch, position);
  return join("rsync");
}

/// As packaging/database/start does; here the data's position is their fingerprint.
void FakeDatabase::take_back_request() {
  if (!has(data_ + "sst_in_progress") || !has(data_ + "skep-whole")) return;
  if (text(data_ + "skep-whole") == true_position()) {
    volume_.put(data_ + "grastate.dat",
                "uuid:    " + true_position().substr(0, 36) + "\nseqno:   -1\n");
    volume_.remove(data_ + "sst_in_progress");
  }
  volume_.remove(data_ + "skep-whole");
}

void FakeDatabase::verify_ahead() {
  if (!has(data_ + "skep-ahead") || !has(data_ + "ibtmp1")) return;
  const std::string ahead = text(data_ + "skep-ahead");
  if (std::stoll(true_position().substr(37)) <= std::stoll(ahead.substr(ahead.find(' ')))) {
    volume_.remove(data_ + "skep-ahead");
  }
  volume_.remove(data_ + "ibtmp1");
}

void FakeDatabase::notify(agent::database::ServerState state) {
  volume_.put(std::string(agent::database::kServerStatePath), std::string(serialize(state)));
}

void FakeDatabase::vote_out(bool marks) {
  auto& member = galera_.members.at(node_);
  member.inconsistent = member.disconnected = true;
  write_state(/*running=*/true);
  volume_.remove(data_ + "gvwstate.dat");
  notify(agent::database::ServerState::Disconnected);
  if (marks) volume_.put(data_ + "skep-inconsistent", "");
}

FakeProgram::Start FakeDatabase::recover() {
  take_back_request();
  const bool unsure = has(data_ + "ibtmp1") && !has(data_ + "sst_in_progress");
  const std::string position = has_state() || unsure ? true_position() : kNobody + ":-1";
  return {.exit_code = 0, .log = {"InnoDB: recovers", "recovered " + position}};
}

FakeProgram::Start FakeDatabase::seed_empty(std::uint64_t epoch) {
  const bool holds = has(data_ + "ibdata1");
  if (holds && !has(control_ + "seeding")) return refuse(65, data_ + " holds a state");
  volume_.put(control_ + "seeding", "epoch " + std::to_string(epoch) + "\n");
  for (const char* name : {"grastate.dat", "gvwstate.dat", "ibdata1", "ibtmp1"}) {
    volume_.remove(data_ + name);
  }
  if (cut_next_seed) {
    cut_next_seed = false;
    volume_.put(data_ + "ibtmp1", "half");
    return {.exit_code = 137, .log = {"skep-db-start: begins: seed-empty"}};
  }
  ++galera_.seeds;
  lead(epoch, history(galera_.seeds), 1);
  return become({"skep-db-start: begins: seed-empty " + std::to_string(epoch)});
}

FakeProgram::Start FakeDatabase::seed_from(std::uint64_t epoch, const std::string& position) {
  if (!has_state()) return refuse(66, data_ + " holds no state to seed from");
  const std::string here = true_position();
  if (here != position) return refuse(66, "recovered " + here + ", asked to seed from " + position);
  lead(epoch, here.substr(0, 36), std::stoll(here.substr(37)));
  return become({"skep-db-start: begins: seed-from " + std::to_string(epoch)});
}

void FakeDatabase::lead(std::uint64_t epoch, const std::string& uuid, std::int64_t seqno) {
  if (!galera_.primary().empty()) galera_.two_primaries = true;
  ++galera_.seeds_of_epoch[epoch];
  auto& member = galera_.members.at(node_);
  member.running = true;
  member.primary = true;
  member.uuid = uuid;
  member.seqno = seqno;
  member.view = {node_};
}

FakeProgram::Start FakeDatabase::join(const std::string& method) {
  if (has(data_ + "skep-ahead")) return refuse(66, data_ + " is ahead of its group");
  if (has(data_ + "skep-inconsistent") && !has_state()) return refuse(66, "inconsistent data");
  notify(agent::database::ServerState::Connecting);
  auto& member = galera_.members.at(node_);
  member.running = true;
  member.primary = false;
  member.transfer_method = method;
  member.uuid = has_state() ? true_position().substr(0, 36) : kNobody;
  member.seqno = has_state() ? std::stoll(true_position().substr(37)) : -1;
  if (!has(data_ + "gvwstate.dat")) member.view.clear();
  const std::string how = has_state() ? "Receiving IST: 3 writesets"
                                      : "Running: 'wsrep_sst_" + method + " --role 'joiner'";
  return become({"skep-db-start: starts mariadbd", "gcomm: connecting to group", how});
}

FakeProgram::Start FakeDatabase::become(const std::vector<std::string>& log) {
  auto& member = galera_.members.at(node_);
  member.asks_until_synced = kAsksUntilSynced;
  member.asks_until_given_up = kAsksUntilGivenUp;
  write_state(/*running=*/true);
  return {.exit_code = std::nullopt, .log = log};
}

int FakeDatabase::end(const std::string& name, Ending ending) {
  const bool in_order = ending == Ending::InOrder;
  auto& member = galera_.members.at(node_);
  if (name == "skep-recover" || !member.running) return in_order ? 0 : 137;
  const std::set<std::string> view = member.view;
  galera_.leave(node_, in_order);
  write_state(/*running=*/!in_order);
  if (in_order) {
    volume_.remove(data_ + "gvwstate.dat");
  } else if (!view.empty()) {
    if (!has(data_ + "gvwstate.dat")) volume_.put(data_ + "gvwstate.dat", "view");
    member.view = view;
  }
  return in_order ? 0 : 137;
}

std::optional<FakeProgram::Start> FakeDatabase::ended(const std::string& name) {
  auto& member = galera_.members.at(node_);
  if (name == "skep-recover" || !member.running) return std::nullopt;
  galera_.settle();
  if (member.primary || !member.view.empty() || member.asks_until_given_up > 0) {
    return std::nullopt;
  }
  member.running = false;
  return Start{.exit_code = 1, .log = {"failed to reach primary view"}};
}

agent::Answer FakeDatabase::answer(const agent::RunSql& sql) {
  auto& member = galera_.members.at(node_);
  if (!member.running || deaf) return Error{Code::NotFound, "2002 no socket"};
  galera_.settle();
  if (!member.primary && member.uuid == kNobody) {
    if (member.asks_until_given_up > 0) --member.asks_until_given_up;
    return Error{Code::NotFound, "2002 no socket"};
  }
  if (!member.primary && member.view.empty() && member.asks_until_given_up > 0) {
    --member.asks_until_given_up;
  }
  if (!member.primary && !member.outlived) return Error{Code::NotFound, "2002 no socket"};
  if (member.primary && member.asks_until_synced > 0) {
    --member.asks_until_synced;
    return Error{Code::NotFound, "2002 no socket"};
  }
  if (member.full) return agent::sql_error(1040, "Too many connections");
  if (member.locked_out) {
    return agent::sql_error(1045, "Access denied for user 'root'@'localhost'");
  }
  const std::string& statement = sql.statements.back();
  if (statement.starts_with("SET GLOBAL wsrep_sst_method")) {
    member.transfer_method = "mariabackup";
    return agent::Rows{};
  }
  const bool on = member.primary && !member.disconnected;
  const char* off = member.disconnected ? "Disconnected" : "non-Primary";
  const std::string state = on || member.state == "Joining" ? member.state : "Initialized";
  const std::size_t weight = on && !member.cut_off ? galera_.primary().size() : 0;
  return agent::Rows{{{"WSREP_LOCAL_STATE_COMMENT", member.inconsistent ? "Inconsistent" : state},
                      {"WSREP_CLUSTER_WEIGHT", std::to_string(weight)},
                      {"WSREP_APPLIER_THREAD_COUNT", std::to_string(member.appliers)},
                      {"HANDLER_UPDATE", std::to_string(member.rows_changed)},
                      {"WSREP_CLUSTER_STATUS", on ? "Primary" : off},
                      {"WSREP_CLUSTER_STATE_UUID", member.uuid},
                      {"WSREP_CLUSTER_SIZE", std::to_string(on ? galera_.primary().size() : 1)},
                      {"WSREP_LAST_COMMITTED", std::to_string(member.seqno)},
                      {"WSREP_READY", on ? "ON" : "OFF"},
                      {"WSREP_SST_METHOD", member.transfer_method}}};
}

}  // namespace skep::fakes
