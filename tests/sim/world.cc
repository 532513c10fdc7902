#include "tests/sim/world.h"

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// From healing to the end.  A seed whose member died waits for minutes at each of several gates;
// a `down` that finds a member in such a state, and the `up` after it, each take some more.
constexpr Duration kConverges{20 * 60'000};
constexpr Duration kDownAndUp{10 * 60'000};
constexpr std::uint64_t kDeedsMost = 3'000'000;

}  // namespace

World::World(const Options& options)
    : setting_(options.seed, options.tracing, options.planted, options.climate),
      network_(setting_) {
  const std::size_t width = options.nodes_most - options.nodes_least + 1;
  make_nodes(options.nodes_least + setting_.chance.below(width));
  if (!options.unchecked) checkers_ = all_checkers();
}

World::~World() = default;

void World::make_nodes(std::size_t count) {
  const std::size_t servers = std::min<std::size_t>(count % 2 == 1 ? count : count - 1, 5);
  cluster_ = std::make_unique<Cluster>(setting_, servers);
  const Kind kind = setting_.chance.percent(50) ? Kind::Vm : Kind::Container;
  Spare used = Spare::HoldsFileSystem;
  if (setting_.chance.percent(10)) {
    refused_ = NodeId("sw" + std::to_string(1 + setting_.chance.below(count)));
    if (setting_.chance.percent(50)) used = Spare::UsedOnceClaimed;
  }
  // On some hosts of one history in four.
  const std::uint64_t burdened = setting_.chance.percent(25) ? 40 : 0;
  std::vector<NodeId> nodes;
  for (std::size_t i = 0; i < count; ++i) {
    const NodeId node("sw" + std::to_string(i + 1));
    nodes.push_back(node);
    const Spare spare = node == refused_ ? used : Spare::Empty;
    const Legacy* legacy = node != refused_ && setting_.chance.percent(burdened)
                               ? &legacies()[setting_.chance.below(legacies().size())]
                               : nullptr;
    auto& site = sites_[node] = std::make_unique<Site>(setting_, *cluster_,
                                                       Site::Make{.node = node,
                                                                  .address = address_of(i),
                                                                  .server = i < servers,
                                                                  .kind = kind,
                                                                  .spare = spare,
                                                                  .legacy = legacy});
    agents_[node] =
        std::make_unique<AgentLife>(setting_, network_, *site, [this, node] { cut_power(node); });
    site->on_power_failure([this, node] { cut_power(node); });
    site->listen([&agent = *agents_[node]](const agent::Event& event) { agent.tell(event); });
  }
  cluster_->dial = [this](const NodeId& from, const std::string& address, std::uint16_t port) {
    for (const auto& [node, site] : sites_) {
      if (site->address() != address) continue;
      return cluster_->links.joined(from, node) ? site->hears(port) : agent::Way::Silent;
    }
    return agent::Way::Silent;
  };
  cluster_->swarm_turned = [this] {
    for (const auto& [node, site] : sites_) site->hear_of_swarm();
  };
  playground_ = std::make_unique<Playground>(
      setting_, sites_,
      Playground::Told{
          .switch_on = [this](const NodeId& node) { switch_on(node); },
          .installed = [this](const NodeId& node) { agents_.at(node)->installed(); },
          .config = [this]() -> const coordinator::Config& { return coordinator_->as_read(); }});
  coordinator_ = std::make_unique<CoordinatorLife>(setting_, network_, *playground_,
                                                   draw_config(setting_.chance, nodes));
  coordinator_->data_is_given_up = [this](bool begins) {
    cluster_->galera.give_up_rows(begins);
    if (!begins) return;
    for (const auto& [node, site] : sites_) site->give_up_data();
  };
  faults_ = std::make_unique<Faults>(
      setting_, Faults::World{.network = network_,
                              .cluster = *cluster_,
                              .sites = sites_,
                              .agents = agents_,
                              .coordinator = *coordinator_,
                              .cut_power = [this](const NodeId& node) { cut_power(node); },
                              .switch_on = [this](const NodeId& node) { switch_on(node); }});
  coordinator_->settled_for = [this](std::int64_t seqno) { cluster_->galera.settle_for(seqno); };
  operator_ = std::make_unique<Operator>(
      setting_, *coordinator_,
      Operator::Eyes{
          .switch_on =
              [this] {
                for (const auto& [node, site] : sites_) switch_on(node);
              },
          // Where a disk keeps a node out no rescue helps.
          .stranded = [this] { return refused_.empty() && cluster_->galera.stranded(); },
          .serves = [this] { return !cluster_->galera.primaries().empty(); },
          .off =
              [this] {
                std::vector<NodeId> off;
                for (const auto& [node, site] : sites_) {
                  if (!site->on()) off.push_back(node);
                }
                return off;
              },
          .cut_off = [this]() -> const std::set<NodeId>& { return faults_->cut_off(); },
          .switch_off =
              [this](const NodeId& node) {
                setting_.gone.insert(node);
                cut_power(node);
              },
          .set_aside = [this](const NodeId& node) { sites_.at(node)->set_data_aside(); },
          .set_another_aside =
              [this](const NodeId& node) {
                if (!sites_.contains(node)) return;
                if (cluster_->galera.data(node).innodb().uuid != kAnotherUuid) return;
                sites_.at(node)->set_data_aside();
              },
          .set_unused_aside =
              [this](const NodeId& node) {
                if (!sites_.contains(node) || !cluster_->galera.told().empty()) return;
                if (cluster_->galera.data(node).innodb().usable())
                  sites_.at(node)->set_data_aside();
              },
          .shut_down = [this](const NodeId& node) { sites_.at(node)->shut_member_down(); },
          .kill_frozen = [this](const NodeId& node) { sites_.at(node)->kill_frozen_member(); },
          .spared = [this](const NodeId& node) { return cluster_->galera.spares(node); },
          .burdened =
              [this] {
                return std::ranges::any_of(
                    sites_, [](const auto& one) { return one.second->is_burdened(); });
              },
          .clear_away =
              [this](const NodeId& node, Reason reason) {
                // Somebody may have called it otherwise in skep.yaml.
                if (!sites_.contains(node)) return;
                sites_.at(node)->clear_away(reason);
                const std::string& disk = sites_.at(node)->host().named_disk;
                if (!disk.empty()) coordinator_->name_disk(node, disk);
              },
          .give_disks = [this] { give_disks(); },
          .end_machine =
              [this](const NodeId& node) {
                // Somebody may have called it otherwise in skep.yaml.
                if (!sites_.contains(node)) return;
                agents_.at(node)->power_off();
                // Where skep.yaml named a disk of the old machine, the new one may have none there.
                if (!sites_.at(node)->host().named_disk.empty()) coordinator_->name_disk(node, "");
                sites_.at(node)->renew();
                if (coordinator_->own_hosts()) press_button(node);
              }});
}

void World::switch_on(const NodeId& node) {
  Site& site = *sites_.at(node);
  if (site.on() || setting_.gone.contains(node) || setting_.vouched.contains(node)) return;
  site.power_on();
  setting_.queue.after(setting_.chance.between(500ms, 6s), [this, node, boot = site.boots()] {
    if (sites_.at(node)->boots() == boot) agents_.at(node)->start();
  });
}

void World::give_disks() {
  for (const auto& [node, site] : sites_) {
    const auto disk = site->host().offered_disk();
    if (!disk || !site->on()) continue;
    if (setting_.trace.on())
      setting_.trace.say("skep", "disk give " + node.value + " " + words(*disk));
    // He has typed the sentence, whatever comes of it.
    site->host().give_disk(*disk);
    if (!coordinator_->give_disk(node, *disk)) site->host().offer_disk(disk->device);
  }
}

void World::cut_power(const NodeId& node) {
  if (!sites_.at(node)->on()) return;
  agents_.at(node)->power_off();
  sites_.at(node)->power_off();
  // Some machines come back by themselves, others wait for the provider to be asked.
  if (coordinator_->own_hosts() || setting_.chance.percent(50)) press_button(node);
}

void World::press_button(const NodeId& node) {
  setting_.queue.after(setting_.chance.between(1s, 40s), [this, node] { switch_on(node); });
}

bool World::has_changed() {
  const std::uint64_t changes = cluster_->galera.changes() + setting_.witness.seen;
  if (changes == seen_changes_ && coordinator_->runs() == ran_) return false;
  seen_changes_ = changes;
  ran_ = coordinator_->runs();
  return true;
}

std::optional<Violation> World::check() {
  const Truth truth{.now = setting_.queue.now(),
                    .heals = setting_.weather.heals,
                    .galera = cluster_->galera,
                    .consul = cluster_->consul,
                    .swarm = cluster_->swarm,
                    .sites = sites_,
                    .agents = agents_,
                    .coordinator = *coordinator_,
                    .witness = setting_.witness};
  for (const auto& one : checkers_) {
    if (std::string words = one->look(truth); !words.empty()) {
      return Violation{std::string(one->name()), std::move(words)};
    }
  }
  return {};
}

std::string World::ending() const {
  if (coordinator_->neither_ledger_knows_all()) return "refused with words, by both ledgers";
  if (!operator_->is_through()) return {};
  const auto& failed = coordinator_->ended()->failed;
  if (!refused_.empty()) {
    const bool said = failed && failed->code == Code::Refused &&
                      coordinator_->ended()->failed_node == refused_.value;
    return said ? "refused with words" : "";
  }
  if (failed) return {};
  const bool all = std::ranges::all_of(
      sites_, [this](const auto& one) { return cluster_->galera.synced(one.first); });
  if (!all || cluster_->galera.primaries().size() != 1) return {};
  const std::string& rescued = operator_->rescued();
  return rescued.empty() ? "serving" : "serving, " + rescued;
}

std::string World::why_not() const {
  std::string words = "no convergence within " +
                      minutes(setting_.queue.now() - setting_.weather.heals) + " of healing";
  if (coordinator_->runs()) {
    const coordinator::View view = coordinator_->view();
    if (coordinator_->aim() == coordinator::Aim::Watch)
      words += ", by the service: " + view.verdict.words;
    for (const auto& node : view.nodes) {
      words += "\n    " + node.name.value + " " + std::string(protocol::to_string(node.stage)) +
               " " + node.doing + " " + node.beside_words;
    }
  } else if (coordinator_->ended() && coordinator_->ended()->failed) {
    words +=
        ": " + coordinator_->ended()->failed_node + " " + coordinator_->ended()->failed->message;
  }
  return words;
}

RunResult World::run() {
  RunResult result;
  faults_->plan();
  if (coordinator_->own_hosts()) {
    for (const auto& [node, site] : sites_) switch_on(node);
  }
  // Some begin with fewer nodes than they will have.
  if (setting_.weather.rate(Fault::NodeTakenOut) > 0 && setting_.chance.percent(30)) {
    coordinator_->take_out(sites_.rbegin()->first);
  }
  operator_->begin();
  const Weather& weather = setting_.weather;
  const Tick limit = weather.heals + kConverges + weather.downs_at_the_end * kDownAndUp;
  std::string end;
  while (!result.violation && end.empty()) {
    if (setting_.queue.deeds() > kDeedsMost) {
      result.violation = {"no-livelock", "more than " + plural(kDeedsMost, "event")};
    } else if (!setting_.queue.step(limit)) {
      end = "timed out";
      // --no-checks does not require convergence either.
      if (!checkers_.empty()) result.violation = {"convergence", why_not()};
    } else {
      if (has_changed()) result.violation = check();
      if (!coordinator_->runs() || coordinator_->neither_ledger_knows_all()) end = ending();
    }
  }
  Tally& tally = setting_.tally;
  ++tally.histories;
  tally.deeds = setting_.queue.deeds();
  tally.simulated = setting_.queue.now() - Tick{};
  if (!result.violation) {
    ++tally.ends[end];
    tally.converged_most = setting_.queue.now() - setting_.weather.heals;
  }
  for (const auto& one : checkers_) tally.looked_at[std::string(one->name())] = one->looked_at();
  result.tally = tally;
  result.last = setting_.trace.last();
  return result;
}

}  // namespace skep::sim
