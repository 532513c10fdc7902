#include "tests/sim/coordinator_process.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "common/check.h"
#include "coordinator/model/limits.h"
#include "coordinator/policy/lines.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/store/ledger_codec.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;

constexpr const char* kWho = "skep";
constexpr const char* kWrongName = "sw99";
// A goal, a call and a few entries and events for each of nine nodes.
constexpr std::size_t kActsMost = 256;

std::string_view name_of(Aim aim) {
  if (aim == Aim::Look) return "status";
  if (aim == Aim::Watch) return "serve";
  if (aim == Aim::Pause) return "pause";
  if (aim == Aim::Recover) return "recover";
  return aim == Aim::Up ? "up" : "down";
}

void begin_ledger(LedgerHome& home, const std::string& cluster, const std::string& instance) {
  const auto ledger = home.open();
  CHECK(ledger && (*ledger)->put({{fact::kClusterId, ClusterId(cluster)},
                                  {fact::kTerm, 2U},
                                  {fact::kInstanceId, InstanceId(instance)}}),
        "nothing strikes before a ledger is begun");
}

std::unique_ptr<LedgerHome> copy_of(const Ledger& ledger, Random& random) {
  auto home = make_memory_home(random);
  const auto copy = home->open();
  CHECK(copy && (*copy)->put(ledger.facts().to_updates()), "nothing strikes a copy");
  for (const Intent& one : ledger.intents()) {
    const auto id = (*copy)->begin(one);
    CHECK(id.has_value(), "nothing strikes a copy");
    if (one.state == IntentState::Open) continue;
    CHECK((*copy)->end(*id, one.state, one.outcome).has_value(), "nothing strikes a copy");
  }
  return home;
}

/// A recovery is under way that goes on without somebody.
bool leaves_out(const Ledger& ledger) {
  return std::ranges::any_of(ledger.intents(IntentKind::Recovery), [](const Intent& one) {
    return one.state == IntentState::Open && !one.as<RecoveryIntent>().excluded.empty();
  });
}

/// Whether a failed command tells the operator that it may have used the wrong copy of the ledger.
bool suggests_wrong_ledger(const View& view) {
  switch (view.failed->reason) {
    case Reason::LedgerOutdated:
    case Reason::WrongCluster:
    case Reason::TermConflict:
    case Reason::UnknownData:
    case Reason::UnknownPrimary:
    case Reason::SwarmConflict:
    case Reason::NodeNotInConfig:
      return true;
    case Reason::MemberUuidMismatch:
      // Without a node, this is the cluster-wide split-brain alarm.
      return !view.failed_node.empty();
    default:
      return false;
  }
}

}  // namespace

CoordinatorLife::CoordinatorLife(Setting& setting, Network& network, Supplier& supplier,
                                 Config config)
    : setting_(setting),
      network_(network),
      supplier_(supplier),
      config_(std::move(config)),
      as_read_(config_),
      applied_(config_),
      home_(setting.chance.percent(10) ? make_sqlite_home(setting.chance)
                                       : make_memory_home(setting.chance)) {
  begin_ledger(*home_, "00000000000c1a57", "0000000000000001");
}

void CoordinatorLife::run(const Request& request) {
  if (runs()) return;
  const Aim aim = request.aim;
  ++life_;
  collected_.clear();
  ended_.reset();
  aim_ = aim;
  wipes_ = request.wipe_data;
  lose_after_ = request.lose_after;
  began_ = setting_.queue.now();
  if (setting_.trace.on()) {
    setting_.trace.say(kWho, std::string(name_of(aim)) + " starts, run " + std::to_string(++runs_));
  }
  auto opened = home_->open();
  if (!opened) {
    if (setting_.trace.on()) setting_.trace.say(kWho, "ends: " + opened.error().message);
    return;
  }
  ledger_ = std::move(*opened);
  as_read_ = aim == Aim::Watch ? applied_ : config_;
  if (aim == Aim::Up) applied_ = config_;
  build_ = setting_.version;
  core_ = std::make_unique<coordinator::Core>(
      as_read_, request, read_record(*ledger_),
      Keys{.ca_certificate = "CA",
           .gossip_key = Secret("gossip-" + std::string(kSecretMark)),
           .root_password = Secret("root-" + std::string(kSecretMark)),
           .coordinator_key = "coordinator"},
      build_, now());
  feed(coordinator::Started{});
  if (runs()) tock();
}

void CoordinatorLife::change_settings() {
  const std::uint64_t other = 1 + setting_.chance.below(3);
  const std::string image = "skep/mariadb:10.11." + std::to_string(other);
  switch (setting_.chance.below(5)) {
    case 0:
      config_.galera.buffer_pool = mib(128 * other);
      break;
    case 1:
      config_.engine.log_max_size = std::to_string(10 * other) + "m";
      break;
    case 2:
      config_.galera.image = image;
      break;
    case 3:
      config_.engine.insecure_registries = {"10.77.0.1:" + std::to_string(5000 + other)};
      break;
    default:
      // A typing mistake, until it is seen.
      config_.galera.image = kImageOfNobody;
      setting_.queue.after(setting_.chance.between(5s, 120s), [this, image] {
        if (config_.galera.image == kImageOfNobody) config_.galera.image = image;
      });
  }
}

void CoordinatorLife::name_wrongly(const NodeId& node) {
  const auto named = [this](const NodeId& name) {
    return std::ranges::find(config_.nodes, name, &NodeConfig::name) != config_.nodes.end();
  };
  if (runs() || named(NodeId(kWrongName)) || !named(node)) return;
  for (NodeConfig& one : config_.nodes) {
    if (one.name == node) one.name = NodeId(kWrongName);
  }
  // Seen and mended once a command, or a look at it, has gone wrong.
  setting_.queue.after(setting_.chance.between(5s, 60s), [this, node] {
    kill();
    for (NodeConfig& one : config_.nodes) {
      if (one.name.value == kWrongName) one.name = node;
    }
  });
}

void CoordinatorLife::take_out(const NodeId& node) {
  // A wrong name that is out of the file when it is mended would come back wrong, and stay so.
  if (node.value == kWrongName) return;
  const auto found = std::ranges::find(config_.nodes, node, &NodeConfig::name);
  if (taken_out_ || config_.nodes.size() < 3 || found == config_.nodes.end()) return;
  if (setting_.trace.on()) setting_.trace.say(kWho, node.value + " is taken out of skep.yaml");
  taken_out_ = *found;
  config_.nodes.erase(found);
  setting_.queue.after(setting_.chance.between(20s, 150s), [this] {
    if (setting_.trace.on()) setting_.trace.say(kWho, taken_out_->name.value + " is named again");
    config_.nodes.push_back(*std::exchange(taken_out_, std::nullopt));
  });
}

void CoordinatorLife::run_the_contrary() {
  interrupt();
  run({.aim = aim_ == Aim::Up ? Aim::Down : Aim::Up});
}

void CoordinatorLife::restore_backup() {
  if (runs() || aside_ != nullptr) return;
  auto old = std::exchange(backup_, copy_of(home_->truth(), setting_.chance));
  if (old != nullptr) take_ledger(std::move(old));
}

bool CoordinatorLife::forget(const NodeId& node) {
  const auto ledger = home_->open();
  if (!ledger) return false;
  auto gone = coordinator::without_machines(**ledger, std::array{node});
  // The others are told where it is once, not twice.
  if (!own_hosts()) gone.keep(fact::kPrivateAddress.of(node));
  return (*ledger)->put(gone).has_value();
}

bool CoordinatorLife::give_disk(const NodeId& node, const agent::Disk& disk) {
  if (runs()) return false;
  auto opened = home_->open();
  if (!opened) return false;
  ledger_ = std::move(*opened);
  const std::string& known = agent::known_by(disk);
  const Utc at = now().utc;
  const bool kept =
      keep([&] { return coordinator::give_disk(*ledger_, node, known, at); }) && keep([&] {
        return ledger_->record(
            {.at = at, .node = node, .kind = EventKind::DiskGranted, .words = agent::words(disk)});
      });
  ledger_.reset();
  return kept;
}

void CoordinatorLife::name_disk(const NodeId& node, const std::string& device) {
  // In its lines, also where they are taken out or misspelled for now.
  if (taken_out_ && taken_out_->name == node) {
    taken_out_->disk = device;
    return;
  }
  auto& nodes = config_.nodes;
  auto own = std::ranges::find(nodes, node, &NodeConfig::name);
  if (own == nodes.end()) own = std::ranges::find(nodes, NodeId(kWrongName), &NodeConfig::name);
  if (own != nodes.end()) own->disk = device;
}

void CoordinatorLife::lose_ledger() {
  // Before anybody was seeded there is nothing to lose.
  const bool seeded = home_->truth().has(fact::kBootstrapGate);
  if (runs() || aside_ != nullptr || !seeded) return;
  auto other = make_memory_home(setting_.chance);
  begin_ledger(*other, "00000000000c1a58", "0000000000000002");
  take_ledger(std::move(other));
}

void CoordinatorLife::take_ledger(std::unique_ptr<LedgerHome> other) {
  if (setting_.trace.on()) setting_.trace.say(kWho, "works with another ledger");
  aside_ = std::exchange(home_, std::move(other));
  strayed_ = true;
}

/// A command that is refused for the ledger's sake has its operator try the other copy; an `up`
/// that ended well makes it the one, where it went the whole way and looked at every node.  `down`
/// ends well by a new one, too, which knows of nothing to take off.
void CoordinatorLife::judge_ledger() {
  if (ended_->interrupted) return;
  if (ended_->failed) {
    if (aside_ == nullptr || !suggests_wrong_ledger(*ended_)) return;
    std::swap(home_, aside_);
    if (!setting_.storms()) ++swaps_;
    return;
  }
  // `down` ends well by either: each takes off what it knows.
  if (aim_ == Aim::Up) swaps_ = 0;
  const bool names_all = !taken_out_ && as_read_.nodes.size() == config_.nodes.size();
  if (aim_ == Aim::Up && names_all && ended_->until == protocol::Stage::Serving &&
      std::ranges::find(ended_->nodes, Beside::Paused, &NodeView::beside) == ended_->nodes.end()) {
    aside_.reset();
    strayed_ = false;
  }
}

void CoordinatorLife::interrupt() {
  if (runs()) feed(Stopped{});
}

void CoordinatorLife::kill() {
  if (!runs()) return;
  if (setting_.trace.on()) setting_.trace.say(kWho, "killed");
  home_->kill();
  end();
}

void CoordinatorLife::cut_power() {
  if (setting_.trace.on()) setting_.trace.say(kWho, "its machine lost its power");
  home_->lose_power();
  end();
}

void CoordinatorLife::end() {
  ++life_;
  core_.reset();
  ledger_.reset();
  network_.forget_coordinator();
}

View CoordinatorLife::view() const {
  CHECK(runs(), "nobody to ask");
  return core_->view(now());
}

Now CoordinatorLife::now() const {
  Now now = setting_.queue.both();
  now.utc += clock_offset_;
  return now;
}

void CoordinatorLife::tock() {
  setting_.queue.after(kLoopWait, [this, life = life_] {
    if (life != life_) return;
    feed(Tock{});
    if (life == life_) tock();
  });
}

void CoordinatorLife::collect(coordinator::Heard&& heard) {
  collected_.emplace_back(std::move(heard));
  if (collected_.size() > 1) return;
  // A turn of its loop, most with a write that is synced.
  setting_.queue.after(setting_.chance.between(0ms, 8ms), [this, life = life_] {
    if (life != life_) return;
    feed(collected_);
    collected_.clear();
  });
}

void CoordinatorLife::feed(std::span<const coordinator::Event> events) {
  const auto life = life_;
  const auto acts = core_->on(events, now());
  setting_.witness.looked_at_size({}, "acts at once", acts.size(), kActsMost);
  for (const coordinator::Act& one : acts) {
    const bool dies = setting_.strikes(Fault::CoordinatorDiesAtAct);
    const bool after = dies && setting_.chance.percent(50);
    if (dies && !after) return kill();
    if (!act(one)) return;
    if (after) return kill();
    if (life != life_) return;
  }
}

void CoordinatorLife::answer(Duration least, Duration most,
                             std::function<coordinator::Event()> work) {
  // The work strikes somewhere on the way; who asked may be dead by then, or when it ends.
  const Duration takes = setting_.chance.between(least, most);
  const Duration strikes = setting_.chance.between(0ms, takes);
  setting_.queue.after(strikes,
                       [this, work = std::move(work), rest = takes - strikes, life = life_] {
                         if (life != life_) return;
                         setting_.queue.after(rest, [this, event = work(), life] {
                           if (life == life_) feed(event);
                         });
                       });
}

bool CoordinatorLife::act(const coordinator::Act& act) {
  struct Carry {
    CoordinatorLife& life;
    bool operator()(const Prepare&) const {
      life.answer(20ms, 2s,
                  [&s = life.supplier_]() -> coordinator::Event { return Prepared{s.prepare()}; });
      return true;
    }
    bool operator()(const Listen&) const {
      const auto number = life.life_;
      life.network_.listen({.build = life.build_,
                            .heard = [&one = life, number](const NodeId& from, std::uint64_t,
                                                           protocol::Message&& message) {
                              if (number == one.life_) one.collect({from, std::move(message)});
                            }});
      life.answer(0ms, 0ms,
                  []() -> coordinator::Event { return Listening{"tcp://10.77.0.1:7411"}; });
      return true;
    }
    bool operator()(const Describe&) const {
      life.answer(5ms, 300ms, [&s = life.supplier_]() -> coordinator::Event {
        return Described{s.describe()};
      });
      return true;
    }
    bool operator()(const Order& one) const {
      life.answer(500ms, 4s, [&s = life.supplier_, node = one.node]() -> coordinator::Event {
        return Ordered{node, s.order(node)};
      });
      return true;
    }
    bool operator()(const Reach& one) const {
      life.answer(50ms, 1s, [&s = life.supplier_, node = one.machine.node]() -> coordinator::Event {
        return Reached{node, s.reachable(node)};
      });
      return true;
    }
    bool operator()(const Install& one) const {
      life.answer(
          1s, 5s,
          [&s = life.supplier_, node = one.machine.node, home = one.home]() -> coordinator::Event {
            return Installed{node, s.install(node, home)};
          });
      return true;
    }
    bool operator()(const Admit& one) const {
      life.network_.admit(one.node, one.key);
      return true;
    }
    // Agents of the simulation can always dial.
    bool operator()(const Bridge&) const { return true; }
    bool operator()(const Sign& one) const {
      life.answer(0ms, 5ms, [one]() -> coordinator::Event {
        return Signed{one.node, one.request, "certificate of " + one.request, Utc{}};
      });
      return true;
    }
    bool operator()(const coordinator::Send& one) const {
      life.witness(one.message);
      life.network_.to_agent(one.node, one.message);
      return true;
    }
    bool operator()(const Save& one) const {
      return life.keep([&] { return life.save(one.entries); });
    }
    bool operator()(const Tell& one) const {
      const std::string kind(protocol::to_string(one.event.kind));
      ++life.setting_.tally.gates[kind];
      if (one.event.kind == EventKind::RecoveryStarted) life.applied_ = life.as_read_;
      life.setting_.witness.looked_for_secrets({}, "an event", one.event.words);
      if (life.setting_.trace.on()) {
        life.setting_.trace.say(
            kWho, kind + " " + one.event.node.value + " " + one.event.room + " " + one.event.words);
      }
      return life.keep([&] { return life.ledger_->record(one.event); });
    }
    bool operator()(const Finish&) const {
      life.ended_ = life.view();
      // `skep plan` adds what was changed in skep.yaml.
      if (life.aim_ == Aim::Look) add_settings(life.applied_, life.as_read_, life.ended_->plan);
      if (life.setting_.trace.on()) {
        const auto& failed = life.ended_->failed;
        life.setting_.trace.say(kWho, failed ? "ends: " + failed->message : "ends well");
      }
      life.end();
      life.judge_ledger();
      return false;
    }
  };
  return std::visit(Carry{*this}, act);
}

/// Which gate holds a goal back, in its own words.
void CoordinatorLife::witness(const protocol::Message& message) {
  const auto* assign = std::get_if<protocol::Assign>(&message);
  // An older copy of the ledger may know of the wish already, and is not told it again.
  if (assign != nullptr && assign->spec.wipe_data && wipes_) data_is_given_up(true);
  if (assign == nullptr || assign->spec.down) return;
  // A member that is to stop is held back, too, however far its node may go.
  const bool open = assign->spec.until == protocol::Stage::Serving && !assign->spec.galera.stopped;
  if (open) return;
  const std::string& words = assign->spec.waits_for;
  const Reason reason = assign->spec.wait_reason;
  ++setting_.tally.held[std::string(to_string(reason))];
  setting_.witness.waits.push_back({assign->spec.node, "a goal is held back", words, reason});
  ++setting_.witness.seen;
}

/// False: the power failed, or the command ends, as whatever follows a failed write must not
/// happen.
bool CoordinatorLife::keep(const std::function<Result<void>()>& write) {
  if (setting_.strikes(Fault::LedgerStruck)) {
    using Strike = LedgerHome::Strike;
    home_->arm(
        std::array{Strike::PowerFails, Strike::Fails, Strike::IsFull}[setting_.chance.below(3)]);
  }
  const auto done = write();
  if (!home_->has_power()) {
    cut_power();
    return false;
  }
  if (done) return true;
  if (setting_.trace.on()) setting_.trace.say(kWho, "ends: " + done.error().message);
  end();
  return false;
}

Result<void> CoordinatorLife::save(std::vector<Entry> entries) {
  for (const Entry& entry : entries) witness(entry);
  if (setting_.planted == Planted::BeginIsDropped) {
    std::erase_if(entries, [](const Entry& one) { return !std::holds_alternative<Put>(one); });
  }
  return write(*ledger_, entries);
}

void CoordinatorLife::witness(const Entry& entry) {
  if (const auto* put = std::get_if<Put>(&entry)) {
    if (const FactUpdate* wipes = put->facts.find(fact::kDownWipesData)) {
      data_is_given_up(wipes->value.has_value());
    }
    const bool lowers = put->facts.find(fact::kSeqnoLoweredEpoch) != nullptr &&
                        put->facts.find(fact::kHighestSeqno) != nullptr;
    if (lose_after_ && lowers) settled_for(*lose_after_);
    for (const FactUpdate& update : put->facts) {
      const FactRow row = encode_fact(update);
      setting_.witness.looked_for_secrets({}, "the ledger's " + row.name, row.value);
    }
  } else if (const auto* begin = std::get_if<Begin>(&entry)) {
    if (setting_.trace.on()) {
      const IntentRow row = encode_intent(begin->intent);
      setting_.trace.say(kWho, "intent " + row.kind + " " + row.node + " " + row.params);
    }
    if (begin->intent.kind() == IntentKind::Permit) {
      setting_.witness.permits.push_back(begin->intent.node);
      ++setting_.witness.seen;
    }
    // Who comes back before that is asked where it stands, and nothing that it has is given up.
    if (begin->intent.kind() == IntentKind::Bootstrap && leaves_out(ledger())) {
      settled_for(ledger_->facts().find(fact::kHighestSeqno).value_or(0));
    }
  }
}

}  // namespace skep::sim
