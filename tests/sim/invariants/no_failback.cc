// The writer moves only on request, or if it has recently been unusable, corrupt or drained. In
// particular, it does not move back when a former writer returns.

#include <algorithm>
#include <utility>

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// A verdict can outlast its cause by a probe's timeout, its interval and the withdrawal of a vote.
constexpr Duration kMaxVerdictAge{15'000};

bool may_lose_writer_role(const WorldState& world, const NodeId& writer) {
  if (!world.is_writable(writer) || !world.galera.can_commit(writer)) return true;
  if (world.galera.is_donor(writer)) return true;
  return std::ranges::any_of(world.machines, [&](const auto& entry) {
    const auto& spec = entry.second->spec();
    if (spec && std::ranges::count(spec->endpoint.corrupt, writer) > 0)
      return world.recorder.corrupted.contains(writer);
    return spec && std::ranges::any_of(spec->peers, [&](const protocol::Peer& peer) {
             return peer.drained && peer.node == writer;
           });
  });
}

class NoFailback : public Checker {
 public:
  std::string_view name() const override { return "no-failback"; }

  std::string check(const WorldState& world) override {
    const bool unfit = may_lose_writer_role(world, record_.writer);
    if (std::exchange(was_unfit_, unfit) || unfit) unfit_at_ = world.now;
    const ReplicatedTables* tables = world.galera.primary_tables();
    // An agent that starts while the tables are damaged does not know the writer.
    if (tables != nullptr && (is_damaged(tables->routing) || tables->tampered_at > unfit_at_))
      unfit_at_ = world.now;
    if (tables == nullptr || tables->routing.record == record_) return "";
    if (tables->routing.record.version == 0) return "";  // It is about to be written back.
    const auto before = std::exchange(record_, tables->routing.record);
    ++check_count_;
    // The first record of restored data is not a move.
    if (record_.version <= 1) return "";
    if (record_.writer == before.writer) return "";
    if (record_.switchover > before.switchover || world.now - unfit_at_ <= kMaxVerdictAge)
      return "";
    return "the writer moved from " + before.writer.value + " to " + record_.writer.value +
           " without a reason";
  }

 private:
  agent::routing::WriterRecord record_;
  bool was_unfit_ = false;  // At the previous check.
  Tick unfit_at_{};
};

}  // namespace

std::unique_ptr<Checker> check_no_failback() {
  return std::make_unique<NoFailback>();
}

}  // namespace skep::sim
