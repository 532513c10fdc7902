// A member whose schemas are known to differ from the majority's does not become the writer while
// another member can, unless the operator asks for it.

#include <algorithm>
#include <map>
#include <utility>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// The time in which every agent has read the tables, and has a verdict on every member.
constexpr Duration kTimeToKnowMember{15'000};

enum class WriterFitness : std::uint8_t { Fit, Odd, Neither };

WriterFitness writer_fitness(const WorldState& world, const fakes::FakeRoutingTables& tables,
                             const NodeId& node) {
  const auto own = tables.catalogs.find(node.value);
  if (own == tables.catalogs.end() || is_damaged(tables)) return WriterFitness::Neither;
  for (const auto& [name, machine] : world.machines) {
    if (!machine->spec()) continue;
    std::size_t members = 0;
    std::size_t usual = 0;
    bool in_service = false;
    for (const protocol::Peer& peer : machine->spec()->peers) {
      if (peer.arbitrator || peer.excluded) continue;
      const auto row = tables.catalogs.find(peer.node.value);
      ++members;
      if (row != tables.catalogs.end() && row->second.schemas == 0) ++usual;
      in_service = in_service || (peer.node == node && !peer.drained);
    }
    if (!in_service || 2 * usual <= members) return WriterFitness::Neither;
  }
  if (own->second.schemas != 0) return WriterFitness::Odd;
  const bool fit = world.is_writable(node) && !world.galera.is_donor(node);
  return fit ? WriterFitness::Fit : WriterFitness::Neither;
}

class NoOddWriter : public Checker {
 public:
  std::string_view name() const override { return "no-odd-writer"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const ReplicatedTables* tables = world.galera.primary_tables();
    const auto differs = [](const auto& row) { return row.second.schemas != 0; };
    if (tables == nullptr || std::ranges::none_of(tables->routing.catalogs, differs)) {
      members_.clear();
      return "";
    }
    for (const auto& [node, machine] : world.machines) {
      const WriterFitness fitness = writer_fitness(world, tables->routing, node);
      if (members_[node].first != fitness || members_[node].second == Tick{})
        members_[node] = {fitness, world.now};
    }
    const auto before = std::exchange(record_, tables->routing.record);
    if (record_.writer == before.writer || record_.version <= before.version ||
        record_.switchover != before.switchover || before.version == 0)
      return "";
    ++check_count_;
    const auto has_been = [&](const NodeId& node, WriterFitness fitness) {
      const auto member = members_.find(node);
      return member != members_.end() && member->second.first == fitness &&
             world.now - member->second.second > kTimeToKnowMember;
    };
    if (!has_been(record_.writer, WriterFitness::Odd)) return "";
    for (const auto& [node, member] : members_) {
      if (node != before.writer && has_been(node, WriterFitness::Fit))
        return record_.writer.value + " became the writer instead of " + node.value;
    }
    return "";
  }

 private:
  std::map<NodeId, std::pair<WriterFitness, Tick>> members_;  // With the time of the last change.
  agent::routing::WriterRecord record_;
};

}  // namespace

std::unique_ptr<Checker> check_no_odd_writer() {
  return std::make_unique<NoOddWriter>();
}

}  // namespace skep::sim
