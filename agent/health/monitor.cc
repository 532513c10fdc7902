#include "agent/health/monitor.h"

#include <algorithm>

#include "agent/effects/answers.h"
#include "agent/health/sentinel.h"
#include "agent/limits.h"

namespace skep::agent {
namespace {

using protocol::Stage;

constexpr std::array kEvery{
    Pulse::Look::Member,   Pulse::Look::Container, Pulse::Look::Process, Pulse::Look::Consul,
    Pulse::Look::Engine,   Pulse::Look::Leader,    Pulse::Look::Disk,    Pulse::Look::DataFolder,
    Pulse::Look::Programs, Pulse::Look::Sentinel,
};
static_assert(kEvery.size() == Pulse::kLooks);

}  // namespace

void Pulse::aim(Context context) {
  const protocol::Kept& before = context_.kept;
  if (context.kept.state_uuid != before.state_uuid ||
      context.kept.lowered_in != before.lowered_in) {
    good_ = 0;
    position_ = -1;
  }
  context_ = std::move(context);
  aimed_ = true;
  reached(stage_);
}

void Pulse::reached(Stage stage) {
  stage_ = stage;
  Wanted worth = wanted();
  if (!worth[Look::Consul]) consul_role_.clear();
  if (!worth[Look::Engine]) swarm_role_.clear();
}

std::vector<std::pair<Pulse::Look, Effect>> Pulse::looks(Tick now) {
  std::vector<std::pair<Look, Effect>> all;
  Wanted worth = wanted();
  for (const Look look : kEvery) {
    Turn& next = turn(look);
    if (next.due > now || next.under_way || !worth[look]) continue;
    next.under_way = true;
    if (look == Look::Container) container_wanted_ = false;
    all.emplace_back(look, effect(look));
  }
  return all;
}

void Pulse::answered(Look look, const Answer& answer, Tick now) {
  turn(look).under_way = false;
  switch (look) {
    case Look::Member:
      member_answered(answer, now);
      break;
    case Look::Container:
      container_answered(answer, now);
      return;
    case Look::Process:
      process_answered(answer, now);
      break;
    case Look::Consul:
      consul_role_ = read_consul_role(answer, context_.spec.self().private_address);
      break;
    case Look::Engine:
      engine_answers_ = answer.has_value();
      swarm_role_ = read_swarm_role(answer);
      swarm_node_ = read_swarm_node(answer);
      turn(Look::Leader).due = now;
      break;
    case Look::Leader:
      leader_ = read_swarm_leader(answer);
      break;
    case Look::Disk:
      // A look that a busy disk held up does not say that there is room again.
      if (Disks disks = read_disks(answer); !disks.percent.empty()) disks_ = std::move(disks);
      break;
    case Look::DataFolder:
      data_folder_answered(answer, now);
      break;
    case Look::Programs:
      transfer_runs_ = read_transfer_runs(answer);
      break;
    case Look::Sentinel:
      sentinel_answered(answer, now);
      break;
  }
  turn(look).due = now + pace(look, now);
}

void Pulse::container_event(const std::string& action, Tick now) {
  if (action == "start") {
    running_ = false;  // another life, whatever was known of the former one
    runs(true, now);
  } else if (action == "die" || action == "destroy") {
    runs(false, now);
  } else if (action == "pause") {
    // A look says so only at its deadline; until then another node could be given a permit.
    member_answered(Error{Code::TimedOut, "its container is frozen"}, now);
  }
}

bool Pulse::log_line(const std::string& line, Tick now) {
  if (auto phase = read_phase(line)) phase_ = *std::move(phase);
  intake_.read(line);
  start_.log_line(line);
  if (!database::says_synced(line)) return false;
  may_have_served_ = true;
  turn(Look::Member).due = now;
  return true;
}

void Pulse::view_changed(Tick now) {
  view_changed_at_ = now;
  turn(Look::Member).due = now;
}

protocol::GaleraSample Pulse::member(Tick now) const {
  protocol::GaleraSample member = member_;
  member.container_running = running_.value_or(false);
  if (!member.container_running) return member;
  if (member_.state != "Synced") {
    member.phase = !refuses_.empty() ? refuses_ : phase_.empty() ? "starts" : phase_;
  }
  member.may_serve = !refuses_.empty() && !intake_.apart();
  member.fault = start_.fault();
  member.transfer = transfer_;
  member.transfer.under_way = !member_.answered && (transfer_marked_ || transfer_runs_);
  if (grown_at_) member.transfer.still = now - *grown_at_;
  member.sentinel = sentinel_;
  if (sentinel_) member.sentinel->age = now - sentinel_at_;
  return member;
}

std::string Pulse::engine_fault() const {
  if (!engine_answers_ || starts_in_vain_ < kStartsInVain) return {};
  return std::to_string(starts_in_vain_) + " starts in a row came to nothing: " + start_words_;
}

protocol::Health Pulse::sample(Tick now) const {
  protocol::Health health{.galera = member(now)};
  health.age = member_at_ ? now - *member_at_ : Duration(0);
  health.consul_role = consul_role_;
  health.swarm_role = swarm_role_;
  if (swarm_role_ == "manager" && leader_) health.swarm_role += ", leader";
  health.disk_percent = disks_.percent;
  health.volumes = disks_.volumes;
  health.engine_answers = engine_answers_;
  health.engine_fault = engine_fault();
  health.good_samples = good_;
  return health;
}

Serving Pulse::serving(Tick now, bool engine_hangs) const {
  if (!member_expected() && !running_.value_or(false)) return Serving::No;
  if (!running_) return Serving::Unknown;
  if (!*running_) return Serving::No;
  const bool apart = member_.answered && member_.cluster_status != "Primary";
  // It takes connections and answers none, and may have served for long.
  const bool may_serve = may_have_served_ && !refuses_.empty() && !intake_.apart();
  if (!apart && (synced_since_start_ || may_serve)) return Serving::Yes;
  // One whose appliers have ended never arrives, and its Primary goes on without it.
  // Nor does one that has left its group by itself (galera.md 2.8).
  const bool has_left = member_.cluster_status == "Disconnected";
  // Under an engine that hangs it may wait in vain: the others need that engine's Consul and swarm.
  const bool waits_for_group = apart && !has_left && !intake_.may_be_cut_off() && !engine_hangs;
  const bool stands_still =
      member_.answered && !waits_for_group && now - applied_at_ > kJoinerStands;
  if (stands_still) return Serving::No;
  return frozen_ ? Serving::Frozen : Serving::OnItsWay;
}

std::optional<Tick> Pulse::due() const {
  Wanted worth = wanted();
  Tick soonest = Tick::max();
  for (const Look look : kEvery) {
    const Turn& next = turns_[static_cast<std::size_t>(look)];
    if (worth[look] && !next.under_way) soonest = std::min(soonest, next.due);
  }
  return soonest == Tick::max() ? std::nullopt : std::optional(soonest);
}

bool Pulse::member_expected() const {
  const auto& spec = context_.spec;
  return spec.galera.run && !spec.galera.stopped && !spec.down && spec.until >= Stage::Serving;
}

bool Pulse::stands_by() const {
  const auto& spec = context_.spec;
  return !member_expected() && (stage_ >= Stage::Prepared || spec.down || spec.galera.stopped);
}

Pulse::Wanted Pulse::wanted() const {
  if (!aimed_) return {};
  const auto& spec = context_.spec;
  const bool expected = member_expected();
  const bool running = running_.value_or(false);
  const bool prepared = stage_ >= Stage::Prepared;
  const bool talks = expected && running && refuses_.empty();
  Wanted all;
  all[Look::Member] = expected || running;
  all[Look::Container] = container_wanted_ || (stands_by() && !running);
  all[Look::Process] = process_wanted_;
  // Like the member it runs on under an engine that hangs.
  all[Look::Consul] = !spec.down && spec.until >= Stage::Quorate && (prepared || running);
  all[Look::Engine] = !spec.down && spec.until >= Stage::Swarmed && prepared;
  all[Look::Leader] = std::string_view(swarm_role_) == "manager" && !swarm_node_.empty();
  all[Look::Disk] = prepared;
  all[Look::DataFolder] = talks;
  all[Look::Programs] = talks && !member_.answered;
  all[Look::Sentinel] = expected && good_ > 0;
  return all;
}

Effect Pulse::effect(Look look) const {
  switch (look) {
    case Look::Member:
      return RunSql{.socket = socket_,
                    .statements = {"SHOW GLOBAL STATUS LIKE 'wsrep_%'"},
                    .deadline = kSqlDeadline};
    case Look::Container:
      return CallDocker{.method = "GET", .path = "/containers/" + container() + "/json"};
    case Look::Process:
      return RunTool{.argv = {"pidof", "mariadbd"}, .deadline = kQuickDeadline};
    case Look::Consul:
      return CallConsul{.method = "GET", .path = "/v1/operator/raft/configuration?stale"};
    case Look::Engine:
      return CallDocker{.method = "GET", .path = "/info"};
    case Look::Leader:
      return CallDocker{.method = "GET", .path = "/nodes/" + swarm_node_};
    case Look::DataFolder:
      // Every entry one below, and the whole at the end.
      return RunTool{.argv = {"du", "-a", "-b", "-d", "1", database::data_folder(context_.spec)},
                     .deadline = kQuickDeadline};
    case Look::Programs:
      return CallDocker{.method = "GET", .path = "/containers/" + container() + "/top"};
    case Look::Sentinel:
      if (!context_.spec.galera.sentinel) return sentinel::position(socket_);
      return sentinel::effect(socket_, context_.spec.node.value, first_of_view_, sentinel_missing_);
    case Look::Disk:
      break;
  }
  const auto& disk = context_.spec.disk;
  return RunTool{.argv = {"df", "-B1", "--output=size,used,pcent", disk.docker_path,
                          disk.mysql_path, "/var/lib/skep"},
                 .deadline = kQuickDeadline};
}

Duration Pulse::pace(Look look, Tick now) const {
  switch (look) {
    case Look::Member:
      if (view_changed_at_ && now - *view_changed_at_ < kViewSettles) return kSqlWhileJoining;
      if (!running_.value_or(false) || member_.state == "Synced") return kHeartbeat;
      return now - running_since_ < kJoinLong ? kSqlWhileJoining : kSqlWhileJoiningLong;
    case Look::Container:
      return member_expected() ? kHeartbeat : kEngineLook;
    case Look::Process:
      return kHeartbeat;
    case Look::Consul:
      return kConsulLook;
    case Look::Engine:
    case Look::Leader:
      return kEngineLook;
    case Look::Disk:
      return kDiskLook;
    case Look::DataFolder:
      return member_.answered ? kDataLook : kTransferLook;
    case Look::Programs:
      return kTransferLook;
    case Look::Sentinel:
      return kSentinelEvery;
  }
  return kHeartbeat;
}

void Pulse::member_answered(const Answer& answer, Tick now) {
  const std::int64_t stood = member_.last_committed;
  member_ = read_member(answer);
  if (member_.answered && intake_.apart() && intake_.may_be_cut_off()) {
    member_.cluster_status = "non-Primary";
  }
  if (member_.last_committed != stood) applied_at_ = now;
  nobody_listens_ = !answer && answer.error().code == Code::NotFound;
  refuses_ = answer || nobody_listens_ ? "" : answer.error().message;
  member_at_ = now;
  first_of_view_ = read_first_of_view(answer);
  if (!member_.answered) {
    good_ = 0;
    container_wanted_ = true;
    return;
  }
  runs(true, now);
  frozen_ = false;
  if (member_.state == "Synced") phase_.clear();
  // Who gives a copy, or is desynced for a backup, was Synced before, also where an agent that has
  // just begun did not see it.
  const bool was_synced = member_.state == "Synced" || member_.state == "Donor/Desynced";
  // Told a minute later, a copy that it took would pass for the pace at which its volume fills.
  if (was_synced && !synced_since_start_) turn(Look::Disk).due = now;
  // Who was apart joins again, and may never arrive.
  synced_since_start_ = was_synced || (synced_since_start_ && member_.cluster_status == "Primary");
  const std::string& pinned = context_.kept.state_uuid;
  const bool pinned_one = !pinned.empty() && member_.state_uuid == pinned;
  const bool good = member_.state == "Synced" && member_.cluster_status == "Primary" &&
                    member_.ready && pinned_one;
  good_ = good ? good_ + 1 : 0;
  if (pinned_one) position_ = std::max(position_, member_.last_committed);
}

void Pulse::container_answered(const Answer& answer, Tick now) {
  const auto running = read_running(answer);
  if (running.value_or(false)) start_.container(answer);
  if (!member_.answered && running) {
    runs(*running, now);
    frozen_ = *running && read_frozen(answer);
  }
  // One that has yet to open its socket does not answer either, nor one that hangs.
  process_wanted_ = !running && (nobody_listens_ || !refuses_.empty());
  turn(Look::Container).due = now + (running ? pace(Look::Container, now) : kHeartbeat);
}

void Pulse::process_answered(const Answer& answer, Tick now) {
  const auto ended = as<ToolEnded>(answer);
  if (!ended || member_.answered) return;
  process_wanted_ = false;
  runs(ended->status == 0, now);
}

void Pulse::data_folder_answered(const Answer& answer, Tick now) {
  const auto found = read_data_folder(answer);
  if (!found) return;
  transfer_marked_ = found->unfinished;
  if (!grown_at_ || found->bytes != transfer_.bytes) grown_at_ = now;
  transfer_.bytes = found->bytes;
}

void Pulse::sentinel_answered(const Answer& answer, Tick now) {
  auto seen = sentinel::read(answer);
  sentinel_missing_ = sentinel::missing(answer);
  if (!seen) return;
  sentinel_ = std::move(seen);
  sentinel_at_ = now;
}

void Pulse::start_answered(const Answer& answer) {
  const auto* http = answer ? std::get_if<HttpEnded>(&*answer) : nullptr;
  // 304: it runs already.
  const bool started = http != nullptr && http->status < 400;
  starts_in_vain_ = started ? 0 : starts_in_vain_ + 1;
  if (started) return;
  start_words_ = http != nullptr ? http->body : answer ? std::string() : answer.error().message;
  start_words_.resize(std::min<std::size_t>(start_words_.size(), kWordsMax / 4));
}

void Pulse::runs(bool running, Tick now) {
  const bool was = running_.value_or(false);
  const bool known = running_.has_value();
  running_ = running;
  if (was == running) return;
  may_have_served_ = !known;
  phase_.clear();
  synced_since_start_ = frozen_ = false;
  intake_ = {};
  refuses_.clear();
  turn(Look::Member).due = now;
  if (running) {
    running_since_ = applied_at_ = now;
    started_ = true;
    start_.begin();
    transfer_ = {};
    grown_at_.reset();
    transfer_marked_ = transfer_runs_ = false;
    sentinel_.reset();
    container_wanted_ = true;
    turn(Look::Container).due = turn(Look::DataFolder).due = now;
  } else {
    member_ = {};
    good_ = 0;
  }
}

}  // namespace skep::agent
